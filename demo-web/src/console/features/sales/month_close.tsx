import { Alert, Button } from "antd";
import dayjs from "dayjs";
import { type ReactNode, useState } from "react";
import { useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { StatusTag } from "../../components/display.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Steps back to the month before the report, and closes a month while its whole report is on screen. */
export function MonthClose({ report: { from, to, closed, sum } }: { report: Schema<"StockValue"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const [params, setParams] = useSearchParams();
  const [isOpen, setOpen] = useState(false);
  const month = dayjs(from).format("YYYY-MM");
  const whole = daysOf(dayjs(from));
  const mayClose = useUser().may("post /v1/stock/value/close") && !closed && whole.from === from && whole.to === to;
  const hasMissing = Object.values(sum).some(({ missing }) => missing > 0);
  const stepBack = (): void =>
    setParams({ ...Object.fromEntries(params), ...daysOf(dayjs(from).subtract(1, "month")) });
  return (
    <>
      <Button onClick={stepBack}>{t("previousMonth")}</Button>
      {closed && (
        <StatusTag tone="success">
          {t("closedBy", { name: printable(closed.staff), time: formatTime(closed.time_ms) })}
        </StatusTag>
      )}
      {mayClose && (
        <Button type="primary" onClick={() => setOpen(true)}>
          {t("close", { month })}
        </Button>
      )}
      {isOpen && (
        <FormDialog
          title={t("close", { month })}
          submitLabel={t("closeForGood")}
          isDangerous
          onSubmit={() => api.POST("/v1/stock/value/close", { body: { month, confirmed: hasMissing } })}
          onClose={() => setOpen(false)}
        >
          {hasMissing && <Alert type="warning" showIcon title={t("closeMissing")} />}
          <p>{t("closeHint")}</p>
        </FormDialog>
      )}
    </>
  );
}

const daysOf = (day: dayjs.Dayjs): Record<"from" | "to", string> => ({
  from: day.format("YYYY-MM-01"),
  to: day.endOf("month").format("YYYY-MM-DD"),
});
