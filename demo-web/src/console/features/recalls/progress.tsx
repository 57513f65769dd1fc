import { Card, Flex, Progress, Statistic, Typography } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "../../../shared/printable.js";
import type { Schema } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import type { Recall } from "./api.js";
import { distinctStages, isAffected, STAGES, summarise, summariseOwn, type Summary } from "./counts.js";
import { FlowDiagram } from "./flow_diagram.js";
import { MESSAGES } from "./messages.js";

/** The share of packs that are secured, and of patients who are reached. */
export function ProgressBars({ summary, isOverall = false }: { summary: Summary; isOverall?: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const {
    secured,
    open,
    patients,
    counts: { dispensed },
  } = summary;
  const onRecord = patients?.affected ?? 0;
  const bars = [
    { text: isOverall ? "securedOverall" : "secured", done: secured, total: secured + open },
    { text: "reachedOf", done: patients?.reached ?? 0, total: patients?.affected ?? 0 },
  ] as const;
  return (
    <Flex gap="0 32px" wrap>
      {bars
        .filter(({ total }) => total > 0)
        .map(({ text, done, total }) => {
          const label = t(text, { done: formatNumber(done), total: formatNumber(total) });
          return (
            <div key={text} style={{ flex: "1 1 280px" }}>
              {label}
              <Share label={label} done={done} total={total} />
            </div>
          );
        })}
      {dispensed > onRecord && (
        <Typography.Text type="warning" style={{ flexBasis: "100%" }}>
          {t("untraced", { count: dispensed, patients: onRecord })}
        </Typography.Text>
      )}
    </Flex>
  );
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
  const { member } = useUser();
  const own = summariseOwn(progress, member);
  const counted = progress.holders.find((holder) => holder.member === member)?.without_serials?.on_hand ?? 0;
  const places = (recall.batch?.stock ?? []).map(
    ({ ward, packs }) => `${ward ? printable(ward.name) || t("ward") : t("store")} ${formatNumber(packs)}`,
  );
  return (
    <>
      {(isAffected(own) || !progress.sees_all) && (
        <Card size="small" title={<h2>{t("ourProgress")}</h2>}>
          <Flex vertical gap="small">
            {isAffected(own) ? <Figures summary={own} /> : t("notAffected")}
            {places.length > 0 && <span>{t("locations", { places: places.join(" · ") })}</span>}
            {counted > 0 && <Link to="/stock">{t("withoutSerials", { count: counted })}</Link>}
          </Flex>
        </Card>
      )}
      {progress.sees_all && <AllHolders holders={progress.holders} />}
    </>
  );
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
      <ProgressBars summary={summary} isOverall={isOverall} />
    </Flex>
  );
}

function AllHolders({ holders }: { holders: Schema<"HolderProgress">[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const nameOf = useMemberNames();
  const rows = holders
    .map((holder) => ({ member: holder.member, ...summarise([holder]) }))
    .toSorted((a, b) => b.open - a.open);
  if (rows.length === 0) return <Card size="small">{t("nobodyAffected")}</Card>;
  return (
    <>
      <Card size="small" title={<h2>{t("allProgress")}</h2>}>
        <Figures summary={summarise(holders)} isOverall={holders.length > 1} />
      </Card>
      <Card size="small" title={<h2>{t("holders")}</h2>}>
        <FlowDiagram holders={holders} />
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
            ...STAGES.map((stage) => ({
              title: t(stage),
              align: "right" as const,
              value: ({ counts }: Summary) => counts[stage],
            })),
            {
              title: t("patientsReached"),
              align: "right",
              render: ({ patients, counts }) =>
                patients && (patients.affected > 0 || counts.dispensed === 0) ? (
                  `${patients.reached} / ${patients.affected}`
                ) : (
                  <span className="secondary">{t("notReported")}</span>
                ),
            },
          ]}
        />
      </Card>
    </>
  );
}
