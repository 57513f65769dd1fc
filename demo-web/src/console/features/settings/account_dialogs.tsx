import { Form, Input } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { RolesField } from "./roles.js";
import { type Secret, useShowSecret } from "./secret.js";

type Key = keyof typeof MESSAGES;

/** A change to an account. */
export type AccountAction = "editRoles" | "resetPassword" | "newBadge" | "close" | "reopen" | "unlink";

const ACTIONS: Record<
  AccountAction,
  { update?: Schema<"AccountUpdate">; hint?: Key; success?: Key; logsOut?: boolean }
> = {
  editRoles: { success: "rolesSaved", logsOut: true },
  resetPassword: { update: { new_password: true }, hint: "resetPasswordHint", logsOut: true },
  newBadge: { update: { new_badge: true }, hint: "newBadgeHint", logsOut: true },
  close: { update: { closed: true }, hint: "closeHint", success: "closedDone", logsOut: true },
  reopen: { update: { closed: false }, hint: "reopenHint", success: "reopenDone" },
  unlink: { hint: "unlinkHint", success: "unlinkDone" },
};

/** Adds an account and shows its first password. */
export function NewAccountDialog({ onClose }: { onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const showSecret = useShowSecret();
  const submit = async ({ name, staff }: Schema<"NewAccount">): Promise<void> =>
    revealSecret(await body(api.POST("/v1/accounts", { body: { name: name.trim(), staff } })), showSecret);
  return (
    <FormDialog title={t("addAccount")} submitLabel={t("addAccount")} onSubmit={submit} onClose={onClose}>
      <Form.Item
        name="name"
        label={t("userName")}
        extra={t("userNameHint")}
        rules={[{ required: true, whitespace: true }]}
      >
        <Input autoFocus autoComplete="off" />
      </Form.Item>
      <RolesField without="machine" />
    </FormDialog>
  );
}

/** Confirms and makes a change to an account. */
export function AccountDialog({
  account,
  action,
  onClose,
}: {
  account: Schema<"Account">;
  action: AccountAction;
  onClose: () => void;
}): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const showSecret = useShowSecret();
  const isOwn = account.name === useUser().subject;
  const { update, hint, success, logsOut } = ACTIONS[action];
  const name = printable(account.name);
  const submit = async ({ staff }: { staff: string[] }): Promise<void> => {
    const params = { path: { name: account.name } };
    if (action === "unlink") await api.POST("/v1/accounts/{name}/unlink", { params, body: {} });
    else revealSecret(await body(api.POST("/v1/accounts/{name}", { params, body: update ?? { staff } })), showSecret);
  };
  return (
    <FormDialog
      title={`${t(action)} · ${name}`}
      submitLabel={action === "editRoles" ? common("save") : t(action)}
      {...(success && { success: t(success) })}
      isDangerous={action === "close"}
      initialValues={{ staff: account.staff }}
      onSubmit={submit}
      onClose={onClose}
    >
      {action === "editRoles" && (
        <RolesField without="machine" current={account.staff} fixed={isOwn ? "admin" : undefined} />
      )}
      {hint && <p>{t(hint)}</p>}
      {logsOut && (
        <p>
          {t("logsOut", { name })} {isOwn && action === "newBadge" && t("ownBadgeHint")}
        </p>
      )}
    </FormDialog>
  );
}

function revealSecret({ name, password, badge }: Schema<"MadeAccount">, show: (secret: Secret) => void): void {
  if (password) show({ kind: "password", name, value: password });
  if (badge) show({ kind: "badge", name, value: badge });
}
