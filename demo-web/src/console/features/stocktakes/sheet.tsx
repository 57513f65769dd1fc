// A stocktake on paper: the list to count with while it is open, and its differences afterwards.

import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { Loaded } from "../../components/error_alert.js";
import { Sheet } from "../../components/printout.js";
import { quantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { linesQuery } from "../stock/lines.js";
import { loadAllPages } from "../stock/queries.js";
import { amountText, changeOf, signOffText } from "./differences.js";
import { DIFFERENCES, MESSAGES, OUTCOMES } from "./messages.js";
import { locationOf } from "./stocktake_list.js";

type Report = Schema<"StocktakeReport">;

/** The paper that suits the stocktake's state. */
export function StocktakeSheet({ report }: { report: Report }): ReactNode {
  return report.status === "open" ? <CountSheet report={report} /> : <ResultSheet report={report} />;
}

function useFacts(report: Report): [string, string][] {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const { products = [] } = report;
  const nameOf = useMedicineNames(products);
  return [
    [t("sheetNumber"), String(report.number)],
    [common("location"), locationOf(report, useLanguage())],
    [t("scope"), [...new Set(products.map(nameOf))].join(" · ") || t("everything")],
    [t("started"), signOffText(report.started)],
    [t("countedBy"), report.counted_by.join(", ")],
    [t("approval"), signOffText(report.approved)],
    [t("writtenOff"), signOffText(report.written_off)],
  ];
}

function CountSheet({ report }: { report: Report }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const language = useLanguage();
  const facts = useFacts(report);
  const { products = [], ward = null } = report;
  const query = useQuery({
    ...linesQuery(language),
    select: (lines) =>
      lines.filter(
        (line) =>
          line.ward === ward &&
          (products.length === 0 || products.includes(line.product) || products.includes(line.medicine)),
      ),
  });
  const nameOf = useMedicineNames(query.data?.map(({ medicine }) => medicine) ?? []);
  return (
    <Loaded query={query}>
      {(lines) => (
        <Sheet
          title={t("countSheet")}
          facts={facts}
          rows={lines}
          columns={[
            { title: common("medicine"), text: ({ medicine }) => nameOf(medicine) },
            { title: common("batch"), kind: "whole", text: ({ lot }) => lot },
            { title: common("expiry"), kind: "whole", text: ({ expiry }) => expiry },
            { title: t("booked"), kind: "number", text: (line) => quantityText(line.on_hand, language) },
            { title: t("found") },
            { title: common("note") },
          ]}
          signatures={[t("signCounted"), t("signChecked")]}
        />
      )}
    </Loaded>
  );
}

function ResultSheet({ report }: { report: Report }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [kinds, outcomes] = [useMessages(DIFFERENCES), useMessages(OUTCOMES)];
  const language = useLanguage();
  const facts = useFacts(report);
  const path = { number: String(report.number) };
  const query = useQuery({
    queryKey: ["stocktakes", path.number, "all"],
    queryFn: () =>
      loadAllPages(async (paging) => {
        const page = await body(api.GET("/v1/stocktakes/{number}", { params: { path, query: paging } }));
        return { rows: page.differences, total: page.total };
      }),
  });
  const nameOf = useMedicineNames(query.data?.map(({ product }) => product) ?? []);
  return (
    <Loaded query={query}>
      {(differences) => (
        <Sheet
          title={t("resultSheet")}
          isLandscape
          facts={[
            ...facts,
            [t("packsScanned"), String(report.packs_scanned)],
            [t("batchesCounted"), String(report.batches_counted)],
          ]}
          rows={differences}
          columns={[
            { title: common("medicine"), text: ({ product }) => nameOf(product) },
            { title: common("batch"), kind: "whole", text: ({ lot }) => lot },
            { title: common("serial"), kind: "whole", text: ({ serial }) => serial },
            { title: t("difference"), text: ({ kind }) => kinds(kind) },
            {
              title: t("booked"),
              kind: "number",
              text: (row) => amountText(row.booked, row.booked_quantity, language),
            },
            {
              title: t("found"),
              kind: "number",
              text: (row) => (row.kind === "not-counted" ? "" : amountText(row.found, row.found_quantity, language)),
            },
            { title: t("change"), kind: "number", text: (row) => changeOf(row, language) },
            { title: t("outcome"), text: ({ outcome }) => outcome && outcomes(outcome) },
          ]}
          notes={[differences.length === 0 && t("noDifferences"), report.status === "booking" && t("stillBooking")]}
          signatures={[t("signCounted"), t("signChecked"), t("signApproved")]}
        />
      )}
    </Loaded>
  );
}
