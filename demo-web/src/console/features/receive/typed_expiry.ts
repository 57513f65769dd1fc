// Expiry dates as staff type them. The node reads those in lists, and both are tested with one table.

/** Parses a date as packs print it, year first, into ISO 8601. A month alone means its last day. */
export function parseExpiry(input: string): string | undefined {
  const text = input.normalize("NFKC").trim();
  const [, year, month, day] =
    /^(\d{4})(\d{2})(\d{2})?$/.exec(text) ?? /^(\d{4})\D(\d{1,2})(?:\D(\d{1,2}))?\D?$/.exec(text) ?? [];
  // Six digits may also be a barcode's YYMMDD, which must not become a year such as 2701.
  if (!year || !month || Number(year) < 1970 || Number(year) >= 2170) return undefined;
  const date = new Date(day ? Date.UTC(+year, +month - 1, +day) : Date.UTC(+year, +month, 0));
  return date.getUTCMonth() + 1 === Number(month) ? date.toISOString().slice(0, 10) : undefined;
}
