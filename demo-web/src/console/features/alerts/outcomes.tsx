// Showing and recording the outcome of an alert.

import { Card, Flex, Form, Radio } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { StatusTag, type Tone } from "../../components/display.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatTime } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import type { Alert } from "./api.js";
import { outcomesOf, PACK_OUTCOMES } from "./kinds.js";
import { MESSAGES } from "./messages.js";

type Outcome = Schema<"What">;

const TONES: Record<Outcome, Tone> = {
  "under-investigation": "warning",
  procedural: "neutral",
  technical: "neutral",
  confirmed: "error",
};

/** Names an outcome of an alert, or the lack of one. */
export function statusName(alert: Alert, what: Outcome | undefined, language: Language): string {
  return translate(what ? (outcomesOf(alert)[what] ?? PACK_OUTCOMES[what]).label : MESSAGES.new, language);
}

/** An outcome in words and colour. */
export function OutcomeTag({ alert, what }: { alert: Alert; what: Outcome | undefined }): ReactNode {
  return <StatusTag tone={what ? TONES[what] : "info"}>{statusName(alert, what, useLanguage())}</StatusTag>;
}

/** The recorded outcomes, newest first. */
export function OutcomeHistory({ alert }: { alert: Alert }): ReactNode {
  const [t, memberOf] = [useMessages(MESSAGES), useMemberNames()];
  if (!alert.outcome) return null;
  // The node replaces the names of other members' staff with `@` and the member's number.
  const author = (by: string): string =>
    /^@\d+$/.test(by) ? memberOf(Number(by.slice(1))) : by === "@?" ? t("anotherMember") : printable(by);
  return (
    <Card size="small" title={<h2>{t("history")}</h2>}>
      <Flex vertical gap="small">
        {[...(alert.earlier ?? []), alert.outcome].toReversed().map(({ what, by, time_ms: time }, index) => (
          <div key={index}>
            <OutcomeTag alert={alert} what={what} /> {author(by)} · {formatTime(time)}
          </div>
        ))}
      </Flex>
    </Card>
  );
}

/** Asks for an alert's outcome and records it. */
export function OutcomeDialog({ alert, onClose }: { alert: Alert; onClose: () => void }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const record = (values: { outcome: Outcome }): Promise<unknown> =>
    body(api.POST("/v1/alerts/{id}", { params: { path: { id: alert.id } }, body: values }));
  const options = Object.entries(outcomesOf(alert)).map(([value, { label, hint }]) => ({
    value,
    label: (
      <>
        {translate(label, language)} <span className="secondary">· {translate(hint, language)}</span>
      </>
    ),
  }));
  return (
    <FormDialog title={t("recordOutcome")} success={t("saved")} onSubmit={record} onClose={onClose}>
      <Form.Item name="outcome" label={t("outcome")} rules={[{ required: true }]}>
        <Radio.Group vertical aria-label={t("outcome")} options={options} />
      </Form.Item>
    </FormDialog>
  );
}
