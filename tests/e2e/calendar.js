// Dates that meet the real clock. They follow today, so that no test expires.

/** Returns the UTC date `days` before today, as YYYY-MM-DD. */
export const daysAgo = (days) => new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);

/** A future expiry date that no sample batch has, as GS1's YYMMDD. */
export const DISTANT_EXPIRY = `${String(new Date().getUTCFullYear() + 20).slice(2)}1231`;
