import { Alert } from "antd";
import type { ReactNode } from "react";
import { useMessages } from "../../../i18n/messages.js";
import { coveredBatch, hasOpenOffers, type LetterDetails } from "./api.js";
import { MESSAGES } from "./messages.js";

/** Warns about the batches and medicines that staff have neither included in a letter nor ruled out. */
export function OpenQuestions({ details }: { details: LetterDetails }): ReactNode {
  const t = useMessages(MESSAGES);
  const { matches } = details;
  const hasDoubt = matches.some(({ batches }) => batches.some((batch) => batch.doubt && !coveredBatch(details, batch)));
  return (
    <>
      {hasDoubt && <Alert type="warning" showIcon title={t("undecided")} />}
      {matches.some(hasOpenOffers) && <Alert type="warning" showIcon title={t("unmatched")} />}
    </>
  );
}
