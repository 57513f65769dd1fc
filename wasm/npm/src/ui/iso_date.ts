import { day } from "../explain.js";

/** Writes out an ISO 8601 date in the reader's language. */
export const formatDate = (language: string, date: string | null | undefined): string | null =>
  date ? day(language, Date.parse(date) / DAY_MS) : null;

/** Converts days since 1970 to an ISO 8601 date. */
export const isoDate = (days: number | null | undefined): string | null =>
  typeof days === "number" ? new Date(days * DAY_MS).toISOString().slice(0, 10) : null;

/** Writes out a time of day, with its date unless that is today. */
export function formatTime(language: string, time: string): string {
  const moment = new Date(time);
  const isToday = moment.toDateString() === new Date().toDateString();
  return new Intl.DateTimeFormat(language, {
    timeStyle: "short",
    numberingSystem: "latn",
    calendar: "gregory",
    ...(!isToday && { dateStyle: "medium" }),
  }).format(moment);
}

const DAY_MS = 86_400_000;
