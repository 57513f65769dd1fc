// The places from which a quantity can be taken.

import { printable } from "@medproof/verify/ui/printable.js";
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { api, body, type Schema } from "../../../api/client.js";
import { queryClient } from "../../../api/queries.js";
import { useUser } from "../../../auth/user.js";
import { useMessages } from "../../../i18n/messages.js";
import { REASONS } from "../../quarantine/messages.js";
import { countedStockQuery, useSiteNames } from "../queries.js";
import { MESSAGES } from "./messages.js";

/** A batch at a location: its free units, or those under one hold. */
export interface Source extends Schema<"BatchReference"> {
  key: string;
  site: number;
  /** The medicine's names in both languages, for searching. */
  names: string;
  contents: Schema<"PackContents">;
  /** The number of base units. */
  available: number;
  hold?: Schema<"StockHold">;
}

/** The treatment of units on hold: a source for each hold, a part of their batch's source, or none once they are set aside. */
export type HeldUnits = "separate" | "included" | "excluded";

/** Queries the sources. */
export function useSources(heldUnits: HeldUnits): UseQueryResult<Source[]> {
  const hasHolds = useUser().may("get /v1/stock/quarantine") && heldUnits === "separate";
  const load = async (): Promise<Source[]> => {
    const [{ balances }, quarantine] = await Promise.all([
      queryClient.fetchQuery(countedStockQuery),
      hasHolds ? body(api.GET("/v1/stock/quarantine", { params: { query: { most: "1" } } })) : undefined,
    ]);
    return balances.flatMap((balance) => split(balance, quarantine?.holds ?? [], heldUnits));
  };
  return useQuery({ queryKey: ["stock", "sources", heldUnits], queryFn: load });
}

function split(balance: Schema<"CountedBalance">, holds: Schema<"StockHold">[], heldUnits: HeldUnits): Source[] {
  const { product, lot, site, on_hand: contents } = balance;
  const shared = { product, lot, site, contents, names: `${balance.name_en} ${balance.name_zh}` };
  const own = holds.filter((hold) => hold.product === product && hold.lot === lot && hold.site === site);
  const held = { separate: balance.held.value, included: 0, excluded: balance.set_aside.value }[heldUnits];
  return [
    { ...shared, key: [product, lot, site].join(" "), available: contents.value - held },
    ...own.map((hold) => ({
      ...shared,
      key: hold.id,
      available: hold.quantity?.value ?? 0,
      hold,
    })),
  ].filter(({ available }) => available > 0);
}

/** Returns a function that names a source's location, and its hold and box if it has them. */
export function usePlaceNames(): (source: Source) => string {
  const t = useMessages(MESSAGES);
  const reasonOf = useMessages(REASONS);
  const siteName = useSiteNames();
  return ({ site, hold }) => {
    const place = hold ? t("heldAt", { location: siteName(site), reason: reasonOf(hold.reason) }) : siteName(site);
    return hold?.serial ? `${place} · ${printable(hold.serial)}` : place;
  };
}
