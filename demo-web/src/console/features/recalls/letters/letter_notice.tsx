import { Alert } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { LinkButton } from "../../../components/display.js";
import { formatDate } from "../../../i18n/format.js";
import { useMessages } from "../../../i18n/messages.js";
import { paths } from "../../../paths.js";
import type { LetterDetails } from "./api.js";
import { Publication } from "./labels.js";
import { MESSAGES } from "./messages.js";

/** Points from a batch to the member's letter that covers it. */
export function LetterNotice({ details: { letter, publication } }: { details: LetterDetails }): ReactNode {
  const t = useMessages(MESSAGES);
  const origin = { issuer: letter.issuer, user: letter.entered_by, date: formatDate(letter.time_ms) };
  return (
    <Alert
      type="info"
      showIcon
      title={t("inForce")}
      description={
        <>
          {letter.kind === "notice" && <p>{printable(t("origin", origin))}</p>}
          <Publication state={publication} />
        </>
      }
      action={<LinkButton to={paths.letter(letter.id)}>{t("openLetter")}</LinkButton>}
    />
  );
}
