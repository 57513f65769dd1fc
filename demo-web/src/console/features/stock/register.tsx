import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { productCode, useMedicineNames } from "../../api/queries.js";
import { Loaded } from "../../components/error_alert.js";
import { Sheet } from "../../components/printout.js";
import { quantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { type Patient, patientName, patientNumber } from "../patients/api.js";
import { documentOf, kindOf } from "./card.js";
import { MESSAGES } from "./messages.js";
import type { Period } from "./period.js";
import { useLocationNames } from "./queries.js";

type Entry = Schema<"RegisterEntry">;

interface RegisterProps {
  product: string;
  period: Required<Period>;
  hasPatients?: boolean;
}

/** One medicine's movements in a period, oldest first, with the running balance. */
export function Register({ product, period: { from, to }, hasPatients = false }: RegisterProps): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const language = useLanguage();
  const locationOf = useLocationNames();
  const nameOf = useMedicineNames([product]);
  const path = hasPatients ? "/v1/stock/register/patients" : "/v1/stock/register";
  const query = useQuery({
    queryKey: ["stock", path, product, from, to],
    queryFn: () => body(api.GET(path, { params: { query: { product, from, to } } })),
    gcTime: 0,
  });
  const text = (quantity: Schema<"Quantity"> | null | undefined): string =>
    quantity ? quantityText(quantity, language) : "–";
  const rest = ({ amount, is_replaced, staff, countersigner }: Schema<"DiscardedRest">): string =>
    t(is_replaced ? "discardedBefore" : "discarded", { amount, staff: join([staff, countersigner]) });
  return (
    <Loaded query={query}>
      {({ entries, opening }) => (
        <Sheet
          title={t(hasPatients ? "patientRegisterTitle" : "registerTitle")}
          isLandscape
          facts={[
            [common("medicine"), nameOf(product)],
            [common("productCode"), productCode(product)],
            [common("manufacturer"), join([...new Set(entries.map(({ manufacturer }) => manufacturer))])],
            [t("period"), `${from} – ${to}`],
            [t("opening"), text(opening)],
          ]}
          rows={entries}
          columns={[
            { title: common("time"), text: (entry) => entry.local_time },
            { title: t("entryKind"), text: ({ movement }) => t(kindOf(movement)) },
            ...(hasPatients ? [{ title: t("recipient"), text: recipientsOf }] : []),
            {
              title: t("document"),
              text: ({ movement, discarded }) => join([documentOf(movement), ...discarded.map(rest)]),
            },
            { title: common("batch"), kind: "whole", text: ({ movement }) => movement.lot },
            { title: common("expiry"), kind: "whole", text: ({ expiry }) => expiry },
            { title: common("location"), text: ({ movement }) => locationOf(movement.ward) },
            { title: common("quantity"), kind: "number", text: ({ movement }) => text(movement.change) },
            { title: t("lineBalance"), kind: "number", text: ({ movement }) => text(movement.line_balance) },
            { title: t("remaining"), kind: "number", text: ({ movement }) => text(movement.balance) },
            { title: t("staff"), text: ({ movement }) => movement.staff },
            { title: t("countersigner"), text: ({ movement }) => movement.countersigner },
          ]}
          signatures={[t("signKeeper"), t("signHead")]}
        />
      )}
    </Loaded>
  );
}

const recipientsOf = ({ recipients }: Entry): string =>
  join(
    recipients.flatMap(({ patient, prescription, prescriber }) => [
      patientName(patient as Patient),
      patientNumber(patient as Patient),
      prescription,
      prescriber,
    ]),
  );

const join = (parts: (string | null | undefined)[]): string => parts.filter(Boolean).join(" · ");
