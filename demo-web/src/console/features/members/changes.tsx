// Changes to members and to the ledger. Some take effect at once; others become a request that validators sign.

import { Alert, Button, Checkbox, Form, Input } from "antd";
import type { ReactNode } from "react";
import { download } from "../../../shared/download.js";
import { Refusal, type Schema } from "../../api/client.js";
import { MEMBER_ROLES } from "../../i18n/common.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Sends a change. If the node says that it needs approval, asks for an approval request instead. */
export async function sendChange(
  send: (query: { approval?: string }) => Promise<Schema<"Changed">>,
): Promise<Schema<"Changed">> {
  try {
    return await send({});
  } catch (error) {
    if (error instanceof Refusal && error.told.code === NEEDS_APPROVAL) return send({ approval: "request" });
    throw error;
  }
}

const NEEDS_APPROVAL = "rules.governance.approval";

/** Confirms a recorded change, or offers the file of one that still needs approval. */
export function ChangeResult({ result }: { result: Schema<"Changed"> | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  if (!result) return null;
  if (!("signatures" in result)) return <Alert type="success" showIcon title={t("recorded")} />;
  const save = (): void => download("approval-request.json", "application/json", JSON.stringify(result, null, 2));
  return (
    <Alert
      type="warning"
      showIcon
      title={t("needsApproval")}
      description={t("approvalSteps")}
      action={
        <Button type="primary" onClick={save}>
          {t("downloadRequest")}
        </Button>
      }
    />
  );
}

/** Names a member's roles. */
export const roleNames = (roles: string[], language: Language): string =>
  roles.map((role) => translate(MEMBER_ROLES[role] ?? [role, role], language)).join(" · ");

/** The values of `InfoFields`. */
export interface InfoValues {
  name_zh: string;
  name_en: string;
  gln?: string;
  domains?: string;
}

/** Converts the values of `InfoFields` for the node. */
export function toInfo({
  name_zh: chinese,
  name_en: english,
  gln = "",
  domains = "",
}: InfoValues): Required<Pick<Schema<"NewMember">, "name_zh" | "name_en" | "gln" | "domains">> {
  return {
    name_zh: chinese.trim(),
    name_en: english.trim(),
    gln: gln.trim(),
    domains: domains.split(/[\s,;，；]+/).filter(Boolean),
  };
}

/** A member's names, GLN and domains. */
export function InfoFields(): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <>
      <Form.Item name="name_zh" label={t("nameZh")} rules={[{ required: true, whitespace: true }]}>
        <Input />
      </Form.Item>
      <Form.Item name="name_en" label={t("nameEn")} rules={[{ required: true, whitespace: true }]}>
        <Input />
      </Form.Item>
      <Form.Item name="gln" label={t("gln")}>
        <Input />
      </Form.Item>
      <Form.Item name="domains" label={t("domains")} extra={t("domainsHint")}>
        <Input />
      </Form.Item>
    </>
  );
}

/** The field `roles`. */
export function RolesField(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const options = Object.entries(MEMBER_ROLES).map(([value, label]) => ({ value, label: translate(label, language) }));
  return (
    <Form.Item name="roles" label={t("roles")} required rules={[{ required: true, type: "array" }]}>
      <Checkbox.Group options={options} />
    </Form.Item>
  );
}
