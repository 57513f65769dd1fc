import { Button } from "antd";
import { type ReactNode, useState } from "react";
import type { Objection, Override } from "../api/override.js";
import { useMessages } from "../i18n/messages.js";
import { FormDialog } from "./form_dialog.js";
import { MESSAGES } from "./messages.js";
import { ObjectionAlert, OverrideReasonField, type OverrideValues } from "./override_fields.js";

interface OverrideOfferProps {
  objections: Objection[];
  /** Says exactly what the override will send. */
  scope: string;
  /** The reason of an earlier override of the same request. */
  reason?: string | undefined;
  /** Says where the reason is kept, if that is not always the ledger. */
  hint?: string;
  onOverride: (override: Override) => void;
}

/** Shows why contracts refused a request, and offers to send that same request again with a reason. */
export function OverrideOffer({ objections, scope, reason = "", hint, onOverride }: OverrideOfferProps): ReactNode {
  const t = useMessages(MESSAGES);
  const [isAsking, setAsking] = useState(false);
  const submit = ({ overrideReason = "" }: OverrideValues): Promise<void> =>
    Promise.resolve(onOverride({ objections, reason: overrideReason.trim() }));
  return (
    <>
      <ObjectionAlert
        objections={objections}
        action={
          <Button danger onClick={() => setAsking(true)}>
            {t("override")}
          </Button>
        }
      />
      {isAsking && (
        <FormDialog<OverrideValues>
          title={t("overrideTitle")}
          submitLabel={t("override")}
          isDangerous
          initialValues={{ overrideReason: reason }}
          onSubmit={submit}
          onClose={() => setAsking(false)}
        >
          <ObjectionAlert objections={objections} />
          <p>
            <strong>{scope}</strong>
          </p>
          <OverrideReasonField hint={hint} />
        </FormDialog>
      )}
    </>
  );
}
