// The changes to a whole letter: extending, raising, closing and lifting.

import { Alert, Button, Flex, Form, Input, Radio } from "antd";
import { type ReactNode, useState } from "react";
import { api } from "../../../api/client.js";
import { useUser } from "../../../auth/user.js";
import { FormDialog } from "../../../components/form_dialog.js";
import { COMMON } from "../../../i18n/common.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { useClassOptions } from "../labels.js";
import { MESSAGES as RECALLS } from "../messages.js";
import { amendLetter, type Letter, type LetterDetails, mayChange } from "./api.js";
import { joinList, medicineNames, PatientNumbers } from "./labels.js";
import { LetterDialog } from "./letter_dialog.js";
import { MESSAGES } from "./messages.js";
import { OpenQuestions } from "./open_questions.js";

type Action = "extend" | "raise" | "close" | "lift";

/** The buttons for the changes that the user may make. */
export function LetterActions({ details }: { details: LetterDetails }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [action, setAction] = useState<Action>();
  const { letter } = details;
  if (!mayChange(user, letter)) return null;
  const button = (name: Action): ReactNode =>
    (!letter.is_received || name === "close" || name === "lift") && (
      <Button danger={name === "lift"} onClick={() => setAction(name)}>
        {t(name)}
      </Button>
    );
  const close = (): void => setAction(undefined);
  return (
    <>
      {button("extend")}
      {letter.severity !== 1 && button("raise")}
      {letter.status === "open" && button("close")}
      {user.may("post /v1/recalls/letters/{id}/lift") && button("lift")}
      {action === "extend" && <LetterDialog letter={letter} onClose={close} />}
      {action === "raise" && <RaiseDialog letter={letter} onClose={close} />}
      {(action === "close" || action === "lift") && <EndDialog details={details} ending={action} onClose={close} />}
    </>
  );
}

function RaiseDialog({ letter, onClose }: { letter: Letter; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const label = useMessages(RECALLS)("class");
  const options = useClassOptions().filter(({ value }) => letter.severity === 0 || value < letter.severity);
  return (
    <FormDialog<{ severity: number }>
      title={t("raise")}
      submitLabel={t("raise")}
      onSubmit={(values) => amendLetter(letter, values)}
      onClose={onClose}
    >
      <Form.Item name="severity" label={label} extra={t("raise.effect")} rules={[{ required: true }]}>
        <Radio.Group vertical aria-label={label} options={options} />
      </Form.Item>
    </FormDialog>
  );
}

function EndDialog({
  details,
  ending,
  onClose,
}: {
  details: LetterDetails;
  ending: "close" | "lift";
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const { letter, matches, patients } = details;
  const isLift = ending === "lift";
  const hasStock = matches.some(({ batches }) => batches.some(({ on_hand }) => on_hand.value > 0));
  const end = (values: { reason: string }): Promise<unknown> =>
    api.POST(`/v1/recalls/letters/{id}/${ending}`, { params: { path: { id: letter.id } }, body: values });
  return (
    <FormDialog title={t(ending)} submitLabel={t(ending)} isDangerous={isLift} onSubmit={end} onClose={onClose}>
      <Flex vertical gap="small" className="spaced">
        <strong>{joinList(medicineNames(details, language), language)}</strong>
        <Alert type={isLift ? "error" : "info"} showIcon title={t(`${ending}.effect`)} />
        {isLift && t(letter.kind === "notice" ? "lift.notice" : "lift.ledger")}
        {!isLift && <OpenQuestions details={details} />}
        {!isLift && hasStock && <Alert type="warning" showIcon title={t("stockLeft")} />}
        {!isLift && patients && <PatientNumbers totals={patients} />}
      </Flex>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true, whitespace: true }]}>
        <Input maxLength={200} />
      </Form.Item>
    </FormDialog>
  );
}
