import { Button, Card, Descriptions, Form, Select } from "antd";
import { type ReactNode, useState } from "react";
import { useParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { localName, useMembers } from "../../api/queries.js";
import { type User, useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { ChangeResult, InfoFields, type InfoValues, roleNames, RolesField, sendChange, toInfo } from "./changes.js";
import { MemberState } from "./member_list.js";
import { MESSAGES } from "./messages.js";

type Change = Schema<"MemberUpdate">["change"];

const LABELS = {
  info: "info",
  roles: "changeRoles",
  suspend: "suspend",
  resume: "resume",
  exclude: "exclude",
} as const;

/** One member with its keys, and the changes that the user may make. */
export function MemberPage(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const [user, query, params] = [useUser(), useMembers(), useParams()];
  const member = query.data?.find((one) => String(one.member) === params["member"]);
  const [change, setChange] = useState<Change>();
  const [result, setResult] = useState<Schema<"Changed">>();
  const actions =
    member &&
    offeredChanges(user, member).map((offered) => (
      <Button key={offered} danger={offered === "suspend" || offered === "exclude"} onClick={() => setChange(offered)}>
        {t(LABELS[offered])}
      </Button>
    ));
  return (
    <Page
      title={member ? localName(member, language) : t("member")}
      parent={{ path: "/members", label: t("members") }}
      actions={actions}
    >
      <ChangeResult result={result} />
      <Loaded query={query}>{() => (member ? <Details member={member} /> : <p>{t("unknown")}</p>)}</Loaded>
      {member && change && (
        <ChangeDialog member={member} change={change} onSent={setResult} onClose={() => setChange(undefined)} />
      )}
    </Page>
  );
}

function offeredChanges(user: User, { member, state }: Schema<"Member">): Change[] {
  if (!user.may("post /v1/members/{member}") || state === "excluded") return [];
  if (user.member_roles.includes("regulator"))
    return ["info", "roles", state === "suspended" ? "resume" : "suspend", "exclude"];
  return member === user.member ? ["info"] : [];
}

function Details({ member }: { member: Schema<"Member"> }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const keyStatus = ({ revoked_at_ms: revoked, compromised_since_ms: compromised }: Schema<"MemberKey">): ReactNode => {
    if (compromised !== null)
      return <StatusTag tone="error">{t("compromised", { date: formatDate(compromised) })}</StatusTag>;
    return revoked === null ? (
      <StatusTag tone="success">{t("valid")}</StatusTag>
    ) : (
      <StatusTag tone="neutral">{t("revoked", { date: formatDate(revoked) })}</StatusTag>
    );
  };
  return (
    <>
      <Card size="small">
        <Descriptions
          column={{ xs: 1, sm: 1, md: 2, lg: 2, xl: 3, xxl: 3 }}
          items={[
            { label: common("status"), children: <MemberState state={member.state} /> },
            { label: t("roles"), children: roleNames(member.roles, language) },
            { label: t("number"), children: member.member },
            {
              label: t(language === "en" ? "nameZh" : "nameEn"),
              children: printable(language === "en" ? member.name_zh : member.name_en),
            },
            { label: t("gln"), children: printable(member.gln) || "—" },
            { label: t("domains"), children: printable(member.domains.join(" ")) || "—" },
          ]}
        />
      </Card>
      <Card size="small" title={<h2>{t("keys")}</h2>}>
        <DataTable
          rows={member.keys}
          rowKey={({ number }) => number}
          empty=""
          hasFilter={false}
          hasCard={false}
          columns={[
            { title: t("keyNumber"), value: ({ number }) => number },
            { title: t("publicKey"), render: (key) => <Code>{key.public}</Code> },
            { title: t("validFrom"), value: (key) => formatDate(key.valid_from_ms) },
            { title: common("status"), render: keyStatus },
          ]}
        />
      </Card>
    </>
  );
}

interface ChangeDialogProps {
  member: Schema<"Member">;
  change: Change;
  onSent: (result: Schema<"Changed">) => void;
  onClose: () => void;
}

type ChangeValues = InfoValues & { roles: Schema<"Role">[]; reason: number };

function ChangeDialog({ member, change, onSent, onClose }: ChangeDialogProps): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const toUpdate = (values: ChangeValues): Schema<"MemberUpdate"> => {
    if (change === "info") return { change, ...toInfo(values) };
    if (change === "roles") return { change, roles: values.roles };
    return change === "resume" ? { change } : { change, reason: values.reason };
  };
  const send = async (values: ChangeValues): Promise<void> =>
    onSent(
      await sendChange((query) =>
        body(
          api.POST("/v1/members/{member}", {
            params: { path: { member: String(member.member) }, query },
            body: toUpdate(values),
          }),
        ),
      ),
    );
  const isSanction = change === "suspend" || change === "exclude";
  return (
    <FormDialog<ChangeValues>
      title={`${t(LABELS[change])} · ${localName(member, language)}`}
      submitLabel={change === "info" || change === "roles" ? common("save") : t(change)}
      isDangerous={isSanction}
      initialValues={{ ...member, domains: member.domains.join(" ") }}
      onSubmit={send}
      onClose={onClose}
    >
      {change === "info" && <InfoFields />}
      {change === "roles" && <RolesField />}
      {isSanction && (
        <Form.Item name="reason" label={common("reason")} extra={t(`${change}Hint`)} rules={[{ required: true }]}>
          <Select options={([1, 2, 3, 4] as const).map((value) => ({ value, label: t(`reason${value}`) }))} />
        </Form.Item>
      )}
    </FormDialog>
  );
}
