import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useUser } from "../../auth/user.js";
import { Figure } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { productionQuery } from "./production.js";

/** The numbers of a manufacturer's medicines and batches. Its stock is often zero, because packs leave at once. */
export function ProductionFigures(): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useQuery(productionQuery(useUser().member));
  return (
    <Loaded query={query}>
      {(rows) => {
        const medicines = new Set(rows.map(({ medicine }) => medicine.product));
        const batches = rows.filter(({ lot }) => lot !== undefined);
        return (
          <>
            <Figure label={t("medicinesRegistered")} value={medicines.size} to="/production" />
            <Figure label={t("batchesReleased")} value={batches.length} to="/production" />
          </>
        );
      }}
    </Loaded>
  );
}
