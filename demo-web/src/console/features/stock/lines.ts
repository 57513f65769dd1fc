// The member's stock lines, and the views that group them by the node's reasons.

import { queryOptions } from "@tanstack/react-query";
import { printable } from "@medproof/verify/ui/printable.js";
import { daysTo } from "../../../shared/hospital/days.js";
import { api, body, type Schema } from "../../api/client.js";
import { localName, productCode } from "../../api/queries.js";
import { lotKey } from "../../api/stock.js";
import type { Language } from "../../i18n/language.js";
import { loadAllPages } from "./queries.js";

export type StockLine = Schema<"StockLine">;

export const NEAR_EXPIRY_DAYS = 90;

/** Builds the query for all stock lines, or for those of one medicine under any of its codes. */
export const linesQuery = (language: Language, product?: string) =>
  queryOptions({
    queryKey: ["stock", "lines", language, product],
    queryFn: () =>
      loadAllPages(async (paging) => {
        const query = { ...paging, ...(product && { product }) };
        const { lines, total } = await body(api.GET("/v1/stock/lines", { params: { query } }));
        return { rows: lines, total };
      }),
  });

/** Returns the short name of a reason why stock is unusable, if it has one. */
export const reasonLabel = ({ code }: Schema<"UnusableReason">): ReasonLabel | undefined =>
  REASON_LABELS[code.replace(/^(rules\.state\.\w+)-\w+$/, "$1")];

const hasReason = (line: StockLine, ...labels: ReasonLabel[]): boolean =>
  labels.some((label) => line.unusable.map(reasonLabel).includes(label));

/** The views of the stock list, each with its condition. */
export const VIEWS = {
  onHand: () => true,
  nearExpiry: (line) => !hasReason(line, "expired") && daysTo(line.expiry) <= NEAR_EXPIRY_DAYS,
  expired: (line) => hasReason(line, "expired"),
  quarantined: (line) => hasReason(line, "quarantined", "blocked", "similarBatch", "similarMedicine"),
  recalled: (line) => hasReason(line, "recalled", "withdrawn"),
} satisfies Record<string, (line: StockLine) => boolean>;

/** Returns a key that the lines of one batch share. */
export const batchOf = ({ medicine, lot }: StockLine): string => `${medicine} ${lotKey(lot)}`;

/** Counts the different batches among some lines. */
export const countBatches = (lines: StockLine[]): number => new Set(lines.map(batchOf)).size;

/** Returns the name and strength of a line's medicine. */
export const lineName = ({ names, strength, medicine }: StockLine, language: Language): string =>
  printable(`${localName(names ?? {}, language) || productCode(medicine)} ${strength}`.trim());

type ReasonLabel =
  "recalled" | "withdrawn" | "expired" | "quarantined" | "blocked" | "similarBatch" | "similarMedicine";

const REASON_LABELS: Record<string, ReasonLabel> = {
  "rules.state.recalled": "recalled",
  "node.notice.recalled": "recalled",
  "rules.state.withdrawn": "withdrawn",
  "rules.expired": "expired",
  "rules.state.quarantined": "quarantined",
  "node.stock.held": "quarantined",
  "rules.state.locked": "blocked",
  "node.stock.suspect": "blocked",
  "node.stock.similar-medicine": "similarMedicine",
  "node.stock.similar-lot": "similarBatch",
};
