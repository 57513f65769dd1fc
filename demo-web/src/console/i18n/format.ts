// Dates are written year first in both languages, because 03/04 can be misread.

import dayjs from "dayjs";

/** Formats Unix milliseconds or an ISO time as a date in the device's time zone. */
export const formatDate = (time: number | string): string => dayjs(time).format("YYYY-MM-DD");

/** Formats Unix milliseconds or an ISO time to the minute, in the device's time zone. */
export const formatTime = (time: number | string): string => dayjs(time).format("YYYY-MM-DD HH:mm");

/** Formats a number with thousands separators. */
export const formatNumber = (value: number): string => value.toLocaleString("en");
