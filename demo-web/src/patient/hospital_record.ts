// A hospital's record of a saved pack. It answers "did you get this around that day?" for the patient.

/** The part of a hospital's record that is saved with a pack. It does not name the patient. */
export interface HospitalRecord {
  /** The medicine's name, for packs without a proved one. */
  name: string;
  /** The day on which the hospital dispensed the pack, or null if the record has none. */
  day: number | null;
  /** True once the register has shown the pack as partly dispensed. Each later part moves the register's day. */
  isSplit: boolean;
}

/** Returns true if the record explains the register's dispensing day. Time zones allow one day of difference. */
export function coversDay(record: Omit<HospitalRecord, "name"> | undefined, dispensedDay: number | null): boolean {
  if (!record || record.day === null || dispensedDay === null) return false;
  return dispensedDay >= record.day - 1 && (record.isSplit || dispensedDay <= record.day + 1);
}

/** Returns true if a verdict's reasons say that only a part of the pack was dispensed. */
export const isPartlyDispensed = (reasons: string[]): boolean => reasons.includes("state.partly-dispensed-pack");

/** Returns the record, updated with what a new verdict's reasons show. */
export const withReasons = (record: HospitalRecord, reasons: string[]): HospitalRecord => ({
  ...record,
  isSplit: record.isSplit || isPartlyDispensed(reasons),
});
