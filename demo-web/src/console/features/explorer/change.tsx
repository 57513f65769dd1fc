import { Fragment, type ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { localName, productCode } from "../../api/queries.js";
import { Code } from "../../components/display.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { kindLabel } from "./kinds.js";
import { MESSAGES } from "./messages.js";

/** A change in words, such as "Dispensed Amoxicillin 500 mg, 1 pack". `kind` overrides the kind in `change`. */
export function Change({ kind, change }: { kind?: number; change: Schema<"ChangeSummary"> | undefined }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const label = translate(kindLabel(kind ?? change?.kind ?? ""), language);
  const parts = [
    ...(change?.medicines ?? []).map((medicine, index) => <Medicine key={index} medicine={medicine} />),
    change?.has_more && t("moreMedicines"),
    change?.units && t("units", { count: change.units }),
    change?.member && localName(change.member, language),
  ].filter(Boolean);
  return (
    <span>
      {label}
      {parts.map((part, index) => (
        <Fragment key={index}>
          {index > 0 ? " · " : language === "en" ? ": " : "："}
          {part}
        </Fragment>
      ))}
    </span>
  );
}

function Medicine({ medicine }: { medicine: Schema<"ChangedMedicine"> }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const { product, lot, packs, amount, strength } = medicine;
  const comma = language === "en" ? ", " : "，";
  return (
    <>
      <Link className="inline-link" to={lot ? paths.batch(product, lot) : paths.medicine(product)}>
        {printable(`${localName(medicine, language) || productCode(product)} ${strength}`.trim())}
      </Link>
      {lot && (
        <>
          {comma}
          {t("batch")} <Code>{lot}</Code>
        </>
      )}
      {(packs !== 0 || amount > 0) &&
        comma + (amount > 0 ? t("amount", { count: amount }) : t("packs", { count: packs }))}
    </>
  );
}
