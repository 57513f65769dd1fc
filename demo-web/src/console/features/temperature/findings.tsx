// The findings of a temperature log, as the preview, the result and the alert show them.

import { Alert, Flex } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { localName } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag, type Tone } from "../../components/display.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useLocationNames } from "../stock/queries.js";
import { FINDINGS, MESSAGES } from "./messages.js";
import { formatPeriod, formatRange, isOffScale } from "./series.js";

type Stock = Schema<"AssessedStock">;
type Result = Schema<"ReadingsImportResult">;

/** The expected or the actual result of an import. It is green only if stock was checked and nothing is open. */
export function Findings({ result, isPreview = false }: { result: Result; isPreview?: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const { range, gaps, skipped, skipped_rows: rows, stock, unread_columns: unread, stated_zone: zone, alert } = result;
  const has = (finding: Stock["finding"], fate?: Stock["fate"]): boolean =>
    stock.some((line) => line.finding === finding && (!fate || line.fate === fate));
  const isHeld = stock.some((line) => line.is_put_on_hold);
  const isWithin = stock.length > 0 && stock.every(({ finding }) => finding === "within");
  const lines = [
    formatPeriod(t, range),
    !isPreview && t("imported", { count: result.recorded }),
    [range.min_decicelsius, range.max_decicelsius].some(isOffScale) && t("offScale"),
    result.ends_outside && t("endsOutside"),
    zone && t("statedZone", { zone }),
    unread.length > 0 && t("unread", { names: printable(unread.join(", ")) }),
    gaps > 0 && t("importedGaps", { count: gaps, minutes: result.gap_minutes }),
    skipped > 0 &&
      t("importedSkipped", { count: skipped, rows: `${rows.join(", ")}${skipped > rows.length ? " …" : ""}` }),
    stock.length === 0 && t("noStockAdvice"),
    has("no-limits") && t("noLimitsAdvice"),
    has("exceeded", "dispensed") && t("dispensedAdvice"),
    has("exceeded", "sent-on") && t("sentOnAdvice"),
  ].filter((line) => typeof line === "string");
  let title = t(isWithin ? "allWithin" : stock.length > 0 ? "nothingHeld" : "noStock");
  if (isHeld) title = t(isPreview ? "willHold" : "didHold");
  return (
    <Flex vertical gap="small">
      <Alert
        type={
          isHeld || has("exceeded")
            ? "error"
            : isWithin && gaps + skipped === 0 && !result.ends_outside
              ? "success"
              : "warning"
        }
        showIcon
        title={title}
        description={
          <>
            {lines.map((line) => (
              <div key={line}>{line}</div>
            ))}
            {alert && user.may("get /v1/alerts/{id}") && (
              <Link to={paths.alert(alert)}>
                <u>{t("openAlert")}</u>
              </Link>
            )}
          </>
        }
      />
      {stock.length > 0 && <StockTable stock={stock} isPreview={isPreview} />}
    </Flex>
  );
}

/** Lists the finding for each batch and place. */
export function StockTable({ stock, isPreview = false }: { stock: Stock[]; isPreview?: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const word = useMessages(FINDINGS);
  const language = useLanguage();
  const locationName = useLocationNames();
  return (
    <DataTable
      rows={stock.map((line, key) => ({ ...line, key }))}
      rowKey={({ key }) => key}
      empty=""
      hasCard={false}
      hasFilter={false}
      pageSize={10}
      columns={[
        { title: common("medicine"), render: (line) => (line.product ? localName(line, language) : t("case")) },
        { title: common("batch"), render: ({ number }) => <Code>{number}</Code> },
        {
          title: common("quantity"),
          align: "right",
          render: ({ quantity }) => quantity && <QuantityText quantity={quantity} />,
        },
        { title: t("whereNow"), render: ({ fate, ward }) => (fate === "on-hand" ? locationName(ward) : word(fate)) },
        { title: t("limits"), render: ({ limits }) => (limits ? formatRange(t, limits) : t("noLimits")) },
        {
          title: t("minutesOutside"),
          render: ({ limits, excursion_minutes: minutes }) =>
            limits && t("ofAllowed", { minutes, allowed: limits.cumulative_minutes }),
        },
        {
          title: t("finding"),
          render: ({ finding, is_put_on_hold: isHeld }) => (
            <>
              <StatusTag tone={TONES[finding]}>{word(finding)}</StatusTag>
              {isHeld && (
                <div>
                  <strong>{t(isPreview ? "lineWillHold" : "lineHeld")}</strong>
                </div>
              )}
            </>
          ),
        },
      ]}
    />
  );
}

const TONES: Record<Stock["finding"], Tone> = {
  exceeded: "error",
  unknown: "warning",
  "no-limits": "warning",
  "held-before": "neutral",
  tolerated: "info",
  within: "success",
};
