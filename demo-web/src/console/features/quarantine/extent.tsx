import type { ReactNode } from "react";
import { Link } from "react-router";
import { Code } from "../../components/display.js";
import { QuantityText } from "../../components/quantity.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useLocationNames, useSiteNames } from "../stock/queries.js";
import { type HeldItem, heldNumber } from "./api.js";
import { MESSAGES } from "./messages.js";

/** The stock that an item stands for: its quantity or code, and its location. */
export function HeldExtent({ item }: { item: HeldItem }): ReactNode {
  const t = useMessages(MESSAGES);
  const location = useHeldLocations()(item);
  const { hold, code, sscc, lot, packs } = item;
  const number = <Code>{heldNumber(item)}</Code>;
  return (
    <>
      {hold && (hold.quantity ? <QuantityText quantity={hold.quantity} /> : t(lot ? "wholeBatch" : "allBatches"))}
      {!hold &&
        (code ? (
          <Link className="inline-link" to={paths.item(code)}>
            {number}
          </Link>
        ) : (
          number
        ))}
      <div className="secondary">
        {location}
        {hold?.serial && (
          <>
            {" "}
            · <Code>{hold.serial}</Code>
          </>
        )}
        {sscc && ` · ${t("case", { count: packs })}`}
      </div>
    </>
  );
}

/** Returns a function that says where an item is. */
export function useHeldLocations(): (item: HeldItem) => string {
  const t = useMessages(MESSAGES);
  const locationOf = useLocationNames();
  const siteName = useSiteNames();
  return ({ hold, standing, ward }) => {
    if (hold) return hold.site === null ? t("everywhere") : siteName(hold.site);
    return standing === "in-transit" ? t("inTransit") : locationOf(ward);
  };
}
