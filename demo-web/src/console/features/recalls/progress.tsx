import { useQuery } from "@tanstack/react-query";
import { Card, Flex, Progress, Statistic, Typography } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import type { Schema } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { hasLot } from "../../api/stock.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { quantityText } from "../../components/quantity.js";
import { formatNumber, formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { linesQuery, type StockLine } from "../stock/lines.js";
import { useLocationNames } from "../stock/queries.js";
import type { Recall } from "./api.js";
import { distinctStages, hasUnlisted, isAffected, STAGES, summarise, summariseOwn, type Summary } from "./counts.js";
import { FlowDiagram } from "./flow_diagram.js";
import { MESSAGES } from "./messages.js";

/** The share of packs that are collected, and of patients who are reached. */
export function ProgressBars({ summary }: { summary: Summary }): ReactNode {
  const t = useMessages(MESSAGES);
  const { collected, missing, unconfirmed, patients, counts, unreported, silent, outdated, awaited } = summary;
  const onRecord = patients?.affected ?? 0;
  const unknown = patients?.unknown ?? 0;
  const withoutPatient = patients?.without_patient ?? 0;
  const unidentified = patients?.unidentified ?? 0;
  const bars = [
    { text: "collectedOf", done: collected, total: summary.total },
    { text: "reachedOf", done: patients?.reached ?? 0, total: patients?.affected ?? 0 },
  ] as const;
  const warnings = [
    silent > 0 && t("silent", { count: silent }),
    outdated > 0 && t("outdated", { count: outdated }),
    awaited > 0 && t("awaited"),
    missing > 0 && t("missingPacks", { count: missing }),
    unconfirmed > 0 && t("unconfirmed", { count: unconfirmed }),
    unknown > 0 && t("patientUnknown", { count: unknown }),
    withoutPatient > 0 && t("withoutPatient", { count: withoutPatient }),
    unidentified > 0 && t("unidentified", { count: unidentified }),
    unreported > 0 && t("untraced", { count: counts.dispensed, patients: onRecord }),
  ].filter((text) => text !== false);
  return (
    <Flex gap="0 32px" wrap>
      {bars
        .filter(({ total }) => total > 0)
        .map(({ text, done, total }) => {
          const label = t(text, { done: formatNumber(done), total: formatNumber(total) });
          const gap = findGap(summary, text === "reachedOf", done === total);
          return (
            <div key={text} style={{ flex: "1 1 280px" }}>
              {label}
              {gap ? (
                <div>
                  <StatusTag tone="warning">{t(gap)}</StatusTag>
                </div>
              ) : (
                <Share label={label} done={done} total={total} />
              )}
            </div>
          );
        })}
      {warnings.map((text) => (
        <Typography.Text key={text} type="warning" style={{ flexBasis: "100%" }}>
          {text}
        </Typography.Text>
      ))}
    </Flex>
  );
}

/** Returns the warning that replaces a bar which would promise too much. */
function findGap(
  summary: Summary,
  isOfPatients: boolean,
  isFull: boolean,
): "listIncomplete" | "returnsUnknown" | "otherBatch" | null {
  if ((isOfPatients || isFull) && hasUnlisted(summary)) return "listIncomplete";
  if (isOfPatients || !isFull) return null;
  if (summary.awaited > 0) return "returnsUnknown";
  return summary.disputed > 0 ? "otherBatch" : null;
}

/** A bar that rounds down, so that it shows 100% only when nothing is left. */
export function Share({ label, done, total }: { label: string; done: number; total: number }): ReactNode {
  return (
    <Progress aria-label={label} percent={Math.floor((100 * done) / total)} status="normal" strokeColor="#0b6e5f" />
  );
}

/** The user's own progress and, for a regulator or the issuer, that of all holders. */
export function ProgressCards({ recall, progress }: { recall: Recall; progress: Schema<"RecallProgress"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const own = summariseOwn(progress, user.member);

  return (
    <>
      {(isAffected(own) || !progress.sees_all) && (
        <Card size="small" title={<h2>{t("ourProgress")}</h2>}>
          <Flex vertical gap="small">
            {isAffected(own) ? <OwnFigures summary={own} /> : t("notAffected")}
            {isAffected(own) && user.may("get /v1/stock/lines") && <Locations recall={recall} />}
          </Flex>
        </Card>
      )}
      {progress.sees_all && <AllHolders holders={progress.holders} />}
    </>
  );
}

function OwnFigures({ summary }: { summary: Summary }): ReactNode {
  const t = useMessages(MESSAGES);
  const figures = { ...summary.counts, ...summary };
  return (
    <>
      <Flex gap="8px 40px" wrap>
        {(["open", "setAside", "returned", "destroyed", "missing", "dispensed"] as const).map((name) => (
          <Statistic key={name} title={t(name)} value={figures[name]} />
        ))}
      </Flex>
      <span className="secondary">{t("inPacks")}</span>
      <ProgressBars summary={summary} />
    </>
  );
}

/** The recalled stock at each location, whether it is collected or not. */
function Locations({ recall }: { recall: Recall }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const locationOf = useLocationNames();
  const describe = (lines: StockLine[]): ReactNode => {
    const places = lines
      .filter((line) => hasLot(line, recall.scope.lot))
      .map(({ ward, on_hand }) => `${locationOf(ward)} ${quantityText(on_hand, language)}`);
    return places.length > 0 && <span>{t("locations", { places: places.join(" · ") })}</span>;
  };
  return <Loaded query={useQuery(linesQuery(language, recall.scope.product))}>{describe}</Loaded>;
}

function Figures({ summary, isOverall = false }: { summary: Summary; isOverall?: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const { returned } = summary.counts;
  return (
    <Flex vertical gap="middle">
      <Flex gap="8px 40px" wrap>
        {distinctStages(isOverall).map((stage) => (
          <Statistic key={stage} title={t(stage)} value={summary.counts[stage]} />
        ))}
      </Flex>
      {isOverall && returned > 0 && <span className="secondary">{t("returnsOverall", { count: returned })}</span>}
      <ProgressBars summary={summary} />
    </Flex>
  );
}

function AllHolders({ holders }: { holders: Schema<"HolderProgress">[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const nameOf = useMemberNames();
  const rows = holders
    .map((holder) => ({ member: holder.member, holder, ...summarise([holder]) }))
    .toSorted((a, b) => b.open - a.open);
  if (rows.length === 0) return <Card size="small">{t("nobodyAffected")}</Card>;
  return (
    <>
      <Card size="small" title={<h2>{t("allProgress")}</h2>}>
        <Figures summary={summarise(holders)} isOverall={holders.length > 1} />
      </Card>
      <Card size="small" title={<h2>{t("holders")}</h2>}>
        <FlowDiagram holders={rows.filter(isAffected).map(({ holder }) => holder)} />
        <p className="secondary">{t("returnsInTable")}</p>
        <DataTable
          rows={rows}
          rowKey={({ member }) => member}
          empty=""
          hasCard={false}
          hasFilter={rows.length > 10}
          columns={[
            {
              title: t("holder"),
              value: ({ member }) => nameOf(member),
              render: ({ member }) => <Link to={paths.member(member)}>{nameOf(member)}</Link>,
            },
            { title: t("response"), render: ({ holder }) => <Response holder={holder} /> },
            {
              title: t("collected"),
              align: "right",
              render: ({ collected, total, silent }) => (silent ? "?" : `${collected} / ${total}`),
            },
            {
              title: t("patientsReached"),
              align: "right",
              render: (row) => <ReachedPatients summary={row} />,
            },
            ...STAGES.map((stage) => ({
              title: t(stage),
              align: "right" as const,
              value: ({ counts }: Summary) => counts[stage],
              render: ({ counts, silent }: Summary) => (silent && !counts[stage] ? "?" : formatNumber(counts[stage])),
            })),
          ]}
        />
      </Card>
    </>
  );
}

function Response({ holder }: { holder: Schema<"HolderProgress"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const { collection, completed_ms: completed, reported_ms: reported } = holder;
  if (!collection) return <StatusTag tone="warning">{t("notReported")}</StatusTag>;
  return (
    <>
      {holder.is_outdated ? (
        <StatusTag tone="warning">{t("noAnswerNow")}</StatusTag>
      ) : (
        <StatusTag tone={completed ? "success" : "neutral"}>{t(completed ? "completed" : "working")}</StatusTag>
      )}
      {reported && <div className="secondary">{t("asOf", { time: formatTime(reported) })}</div>}
    </>
  );
}

function ReachedPatients({ summary }: { summary: Summary }): ReactNode {
  const t = useMessages(MESSAGES);
  const { patients, counts } = summary;
  if (!patients && !summary.silent && counts.dispensed === 0) return "–";
  if (!patients || (patients.affected === 0 && counts.dispensed > 0))
    return <span className="secondary">{t("notReported")}</span>;
  return (
    <>
      {patients.reached} / {patients.affected}{" "}
      {hasUnlisted(summary) && <StatusTag tone="warning">{t("listIncomplete")}</StatusTag>}
    </>
  );
}
