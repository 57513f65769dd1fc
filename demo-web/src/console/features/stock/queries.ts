import { printable } from "../../../shared/printable.js";
import { useWards } from "../../api/queries.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Returns a function that names a ward by its site number, or the store if there is none. */
export function useLocationNames(): (ward: number | null | undefined) => string {
  const t = useMessages(MESSAGES);
  const { data: wards } = useWards();
  return (ward) => {
    if (ward === undefined || ward === null) return t("store");
    return printable(wards?.find(({ site }) => site === ward)?.name ?? t(wards ? "unlistedWard" : "ward"));
  };
}

/** Loads every page of a list that the node pages by offset. */
export async function loadAllPages<Row>(
  load: (paging: { offset: string; most: string }) => Promise<{ rows: Row[]; total: number }>,
): Promise<Row[]> {
  const all: Row[] = [];
  for (;;) {
    const { rows, total } = await load({ offset: String(all.length), most: String(MAX_PAGE_SIZE) });
    all.push(...rows);
    if (rows.length === 0 || all.length >= total) return all;
  }
}

const MAX_PAGE_SIZE = 10_000;
