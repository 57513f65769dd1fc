import { Alert, Form, Input } from "antd";
import type { ReactNode } from "react";
import { FormDialog } from "../components/form_dialog.js";
import { useMessages } from "../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { session } from "./session.js";
import { useUser } from "./user.js";

/** The fields `chosen` and `repeated`, for a new password. */
export function NewPasswordFields(): ReactNode {
  const t = useMessages(MESSAGES);
  const form = Form.useFormInstance();
  const validator = (_: unknown, repeated: unknown): Promise<void> =>
    repeated === form.getFieldValue("chosen") ? Promise.resolve() : Promise.reject(new Error(t("passwordsDiffer")));
  return (
    <>
      <Form.Item name="chosen" label={t("newPassword")} extra={t("newPasswordHint")} rules={[{ required: true }]}>
        <Input type="password" autoComplete="new-password" />
      </Form.Item>
      <Form.Item name="repeated" label={t("repeatPassword")} dependencies={["chosen"]} required rules={[{ validator }]}>
        <Input type="password" autoComplete="new-password" />
      </Form.Item>
    </>
  );
}

/** The dialog that changes the user's password. A user who keeps the first password is logged out. */
export function PasswordDialog({ onClose }: { onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const { subject } = useUser();
  const change = ({ password, chosen }: { password: string; chosen: string }): Promise<void> =>
    session.changePassword(subject, password, chosen);
  const close = (): void => (session.state().hasInitialPassword ? session.logout() : onClose());
  const isRequired = session.state().hasInitialPassword;
  return (
    <FormDialog
      title={t("changePassword")}
      submitLabel={t("changePassword")}
      {...(isRequired && { cancelLabel: t("logout") })}
      success={t("passwordChanged")}
      onSubmit={change}
      onClose={close}
    >
      {isRequired && <Alert className="spaced" type="warning" showIcon title={t("initialPassword")} />}
      <Form.Item name="password" label={t("oldPassword")} rules={[{ required: true }]}>
        <Input type="password" autoComplete="current-password" />
      </Form.Item>
      <NewPasswordFields />
    </FormDialog>
  );
}
