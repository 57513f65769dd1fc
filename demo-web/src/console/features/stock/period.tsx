// The days of a report, which are kept in the address.

import { DatePicker } from "antd";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The first and the last day, as `YYYY-MM-DD`. */
export type Period = Partial<Record<"from" | "to", string>>;

/** Returns the days that the address names. */
export function useChosenPeriod(): Period {
  const [params] = useSearchParams();
  const dayIn = (name: string): string | undefined =>
    dayjs(params.get(name)).isValid() ? dayjs(params.get(name)).format(DAY) : undefined;
  const from = dayIn("from");
  const to = dayIn("to");
  return { ...(from && { from }), ...(to && { to }) };
}

/** Returns the days that the address names, by default the current month in the device's time zone. */
export function usePeriod(): Required<Period> {
  const { to = dayjs().format(DAY), from = dayjs(to).startOf("month").format(DAY) } = useChosenPeriod();
  return { from, to };
}

/** The fields that change the period in the address. */
export function PeriodPicker({ period }: { period: Period }): ReactNode {
  const t = useMessages(MESSAGES);
  const [params, setParams] = useSearchParams();
  return (["from", "to"] as const).map((end) => (
    <label key={end}>
      {t(end)}{" "}
      <DatePicker
        allowClear={false}
        value={period[end] ? dayjs(period[end]) : null}
        onChange={(day) => day && setParams({ ...Object.fromEntries(params), ...period, [end]: day.format(DAY) })}
      />
    </label>
  ));
}

const DAY = "YYYY-MM-DD";
