import { Button, Form, Input, InputNumber } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import { localName, useMembers } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { ChangeResult, InfoFields, type InfoValues, roleNames, RolesField, sendChange, toInfo } from "./changes.js";
import { MESSAGES } from "./messages.js";

/** The organisations that keep the ledger. */
export function MemberList(): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [user, query] = [useUser(), useMembers()];
  const [isAdmitting, setAdmitting] = useState(false);
  const [result, setResult] = useState<Schema<"Changed">>();
  const actions = (
    <>
      {user.may("post /v1/approvals") && <LinkButton to="/approvals">{t("approvals")}</LinkButton>}
      {user.may("post /v1/members") && user.member_roles.includes("regulator") && (
        <Button type="primary" onClick={() => setAdmitting(true)}>
          {t("admit")}
        </Button>
      )}
    </>
  );
  return (
    <Page title={t("members")} actions={actions}>
      <ChangeResult result={result} />
      <Loaded query={query}>
        {(members) => (
          <DataTable
            rows={members}
            rowKey={({ member }) => member}
            empty=""
            columns={[
              {
                title: t("member"),
                value: (member) => `${localName(member, language)} ${member.name_zh} ${member.name_en}`,
                render: (member) => <Link to={paths.member(member.member)}>{localName(member, language)}</Link>,
              },
              { title: t("roles"), value: ({ roles }) => roleNames(roles, language) },
              { title: t("number"), value: ({ member }) => String(member) },
              { title: t("gln"), value: ({ gln }) => gln },
              {
                title: common("status"),
                value: ({ state }) => t(stateKey(state)),
                render: ({ state }) => <MemberState state={state} />,
              },
            ]}
          />
        )}
      </Loaded>
      {isAdmitting && <AdmitDialog onSent={setResult} onClose={() => setAdmitting(false)} />}
    </Page>
  );
}

const stateKey = (state: string): "admitted" | "suspended" | "excluded" =>
  state === "admitted" || state === "suspended" ? state : "excluded";

/** A member's standing. */
export function MemberState({ state }: { state: string }): ReactNode {
  const key = stateKey(state);
  return (
    <StatusTag tone={({ admitted: "success", suspended: "warning", excluded: "error" } as const)[key]}>
      {useMessages(MESSAGES)(key)}
    </StatusTag>
  );
}

interface Application extends InfoValues {
  member: number;
  roles: Schema<"Role">[];
  application: string;
}

const APPLICATION = /--key\s+([\da-f]{64})\b[^]*--signature\s+([\da-f]{128})\b/i;

function AdmitDialog({
  onSent,
  onClose,
}: {
  onSent: (result: Schema<"Changed">) => void;
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const admit = async (values: Application): Promise<void> => {
    const [, key = "", signature = ""] = APPLICATION.exec(values.application) ?? [];
    const member = { ...toInfo(values), member: values.member, roles: values.roles, key, signature };
    onSent(await sendChange((query) => body(api.POST("/v1/members", { params: { query }, body: member }))));
  };
  return (
    <FormDialog title={t("admit")} submitLabel={t("admit")} width={600} onSubmit={admit} onClose={onClose}>
      <Form.Item name="member" label={t("number")} rules={[{ required: true, type: "integer", min: 1 }]}>
        <InputNumber />
      </Form.Item>
      <RolesField />
      <InfoFields />
      <Form.Item
        name="application"
        label={t("application")}
        extra={t("applicationHint")}
        rules={[{ required: true, pattern: APPLICATION, message: t("applicationInvalid") }]}
      >
        <Input.TextArea rows={4} />
      </Form.Item>
    </FormDialog>
  );
}
