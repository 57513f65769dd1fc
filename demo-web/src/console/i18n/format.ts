// Dates are written year first in both languages, because 03/04 can be misread.

import dayjs from "dayjs";
import { printable } from "@medproof/verify/ui/printable.js";

/** Formats Unix milliseconds or an ISO time as a date in the device's time zone. */
export const formatDate = (time: number | string): string => dayjs(time).format("YYYY-MM-DD");

/** Formats Unix milliseconds or an ISO time to the minute, in the device's time zone. */
export const formatTime = (time: number | string): string => dayjs(time).format("YYYY-MM-DD HH:mm");

/** Formats a number with thousands separators. */
export const formatNumber = (value: number): string => value.toLocaleString("en");

/** Formats a decimal amount with the decimals of its currency. */
export const formatAmount = (amount: string | null, currency: string | null | undefined): string =>
  formatDecimal(amount, currencyDecimals(currency), currencyDecimals(currency));

/** Formats a decimal unit price with the decimals of its currency, and up to four if it has them. */
export const formatPrice = (price: string | null, currency: string | null | undefined): string =>
  formatDecimal(price, currencyDecimals(currency), MAX_PRICE_DECIMALS);

/** Appends the currency's code to a formatted amount or price, unless that is empty. */
export const withCurrency = (money: string, currency: string | null | undefined): string =>
  money && currency ? `${money} ${printable(currency)}` : money;

function formatDecimal(value: string | null, minimumFractionDigits: number, maximumFractionDigits: number): string {
  // Another member's document can hold any text.
  if (value === null || !/^-?\d+(\.\d+)?$/.test(value)) return printable(value ?? "");
  const format = new Intl.NumberFormat("en", { minimumFractionDigits, maximumFractionDigits, useGrouping: false });
  // A string is formatted exactly, without a binary number in between.
  return format.format(value as `${number}`);
}

function currencyDecimals(currency: string | null | undefined): number {
  if (!currency || !/^[a-z]{3}$/i.test(currency)) return DEFAULT_DECIMALS;
  const format = new Intl.NumberFormat("en", { style: "currency", currency });
  return format.resolvedOptions().maximumFractionDigits ?? DEFAULT_DECIMALS;
}

const DEFAULT_DECIMALS = 2;
const MAX_PRICE_DECIMALS = 4;
