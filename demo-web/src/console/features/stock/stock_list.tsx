import { useQuery } from "@tanstack/react-query";
import { Flex, Segmented } from "antd";
import type { ReactNode } from "react";
import { Link, useSearchParams } from "react-router";
import { daysTo } from "../../../shared/hospital/days.js";
import type { Schema } from "../../api/client.js";
import { useInTransit } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag, type Tone } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { batchColumn, quantityColumn, useBatchColumns } from "./columns.js";
import { countBatches, lineName, linesQuery, reasonLabel, type StockLine, VIEWS } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { isLow, levelsQuery, useLocationNames } from "./queries.js";

/** The stock by batch and location. Unusable stock comes first, then the earliest expiry date. */
export function StockList(): ReactNode {
  return <Loaded query={useQuery(linesQuery(useLanguage()))}>{(lines) => <Lines lines={lines} />}</Loaded>;
}

function Lines({ lines }: { lines: StockLine[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const locationOf = useLocationNames();
  const low = new Set(
    useQuery(levelsQuery)
      .data?.filter(isLow)
      .map(({ product }) => product),
  );
  const [params, setParams] = useSearchParams();
  const views = Object.keys(VIEWS) as (keyof typeof VIEWS)[];
  const view = [...views, "inTransit" as const].find((name) => name === params.get("view")) ?? "onHand";
  const options = views.map((value) => ({
    value,
    label: t("viewOption", { view: t(value), count: countBatches(lines.filter(VIEWS[value])) }),
  }));
  const toolbar = (
    <Segmented
      aria-label={t("view")}
      value={view}
      options={[...options, { value: "inTransit", label: t("inTransit") }]}
      onChange={(value) => setParams({ view: value })}
    />
  );
  if (view === "inTransit") return <InTransit toolbar={toolbar} />;

  const rows = lines
    .filter(VIEWS[view])
    .toSorted((a, b) => Math.sign(b.unusable.length) - Math.sign(a.unusable.length) || a.expiry.localeCompare(b.expiry))
    .map((line, key) => ({ ...line, key, status: statusOf(line, low.has(line.medicine) || low.has(line.product), t) }));
  return (
    <DataTable<(typeof rows)[number]>
      rows={rows}
      rowKey={({ key }) => key}
      empty={t(lines.length === 0 ? "noStock" : "noneInView")}
      toolbar={toolbar}
      columns={[
        {
          title: common("medicine"),
          value: (line) => lineName(line, language),
          render: (line) => <Link to={paths.medicine(line.medicine)}>{lineName(line, language)}</Link>,
        },
        batchColumn(common),
        { title: common("expiry"), width: 125, value: ({ expiry }) => expiry },
        { title: common("location"), value: ({ ward }) => locationOf(ward) },
        quantityColumn(t("onHand"), (line) => line.on_hand),
        quantityColumn(t("usable"), (line) => line.usable),
        {
          title: common("status"),
          value: ({ status: [, text] }) => text,
          render: ({ status: [tone, text] }) => <StatusTag tone={tone}>{text}</StatusTag>,
        },
        { title: common("actions"), render: (line) => <LineActions line={line} /> },
      ]}
    />
  );
}

function LineActions({ line }: { line: StockLine }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const { product, lot } = line;
  return (
    <Flex gap="0 12px" wrap className="row-links">
      <Link to={paths.stockCard(line.medicine)}>{t("card")}</Link>
      {line.usable.value > 0 && user.may("post /v1/stock/holds") && (
        <Link to={paths.newHold(product, lot)}>{t("holdLine")}</Link>
      )}
      {VIEWS.expired(line) && user.may("post /v1/stock/write-off") && (
        <Link to={`/stock/write-off?${new URLSearchParams({ product, lot })}`}>{t("writeOff")}</Link>
      )}
    </Flex>
  );
}

/** Goods on their way, which are in nobody's stock yet. */
function InTransit({ toolbar }: { toolbar: ReactNode }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const query = useInTransit();
  const { medicine, batch } = useBatchColumns(query.data ?? []);
  return (
    <Loaded query={query}>
      {(rows) => (
        <DataTable<Schema<"OwnStockRow">>
          rows={rows}
          rowKey={({ product, lot }) => `${product} ${lot}`}
          empty={t("noneInView")}
          toolbar={toolbar}
          columns={[
            medicine,
            batch,
            { title: common("expiry"), value: ({ expiry }) => expiry },
            { title: t("packs"), align: "right", value: ({ packs }) => packs },
            {
              title: common("status"),
              render: ({ state }) =>
                state === "active" ? (
                  <StatusTag tone="info">{t("inTransit")}</StatusTag>
                ) : (
                  <StatusTag tone="error">
                    {t(state === "recalled" || state === "withdrawn" ? state : "blocked")}
                  </StatusTag>
                ),
            },
          ]}
        />
      )}
    </Loaded>
  );
}

/** Returns the reasons why a line is unusable, or else the most useful thing to say about it. */
function statusOf(line: StockLine, isBelowLevel: boolean, t: Translate<keyof typeof MESSAGES>): [Tone, string] {
  const reasons = line.unusable.map((reason) => {
    const label = reasonLabel(reason);
    if (label === "quarantined" && line.usable.value > 0) return t("partlyQuarantined");
    return label ? t(label) : reason.title;
  });
  if (reasons.length > 0)
    return [VIEWS.recalled(line) || VIEWS.expired(line) ? "error" : "warning", [...new Set(reasons)].join(" · ")];
  const count = daysTo(line.expiry);
  if (VIEWS.nearExpiry(line)) return ["warning", count > 0 ? t("expiresIn", { count }) : t("expiresToday")];
  return isBelowLevel ? ["info", t("belowLevel")] : ["success", t("available")];
}
