import { PlusOutlined } from "@ant-design/icons";
import { useQuery } from "@tanstack/react-query";
import { Button, Form, Input, Radio } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { API_KEYS } from "./queries.js";
import { hasPatients, roleNames, RolesField } from "./roles.js";
import { useShowSecret } from "./secret.js";

/** The API keys of connected programs. */
export function ApiKeys(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [user, language] = [useUser(), useLanguage()];
  const keys = useQuery(API_KEYS);
  const [revoking, setRevoking] = useState<string>();
  return (
    <>
      <Loaded query={keys}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ name, created }) => `${name} ${created.time_ms}`}
            empty={t("noKeys")}
            toolbar={<span className="secondary">{t("keysHint")}</span>}
            columns={[
              { title: t("program"), value: ({ name }) => name },
              { title: t("roles"), value: ({ staff }) => roleNames(staff, language) },
              hasPatients(user) && { title: t("patientAccess"), value: ({ purpose }) => t(accessOf(purpose)) },
              { title: t("created"), value: ({ created }) => describeChange(created) },
              {
                title: common("status"),
                value: ({ revoked }) => t(revoked ? "revoked" : "valid"),
                render: ({ revoked }) =>
                  revoked ? (
                    <>
                      <StatusTag tone="neutral">{t("revoked")}</StatusTag> {describeChange(revoked)}
                    </>
                  ) : (
                    <StatusTag tone="success">{t("valid")}</StatusTag>
                  ),
              },
              {
                title: common("actions"),
                render: ({ name, revoked }) =>
                  !revoked && (
                    <Button type="link" size="small" danger onClick={() => setRevoking(name)}>
                      {t("revoke")}
                    </Button>
                  ),
              },
            ]}
          />
        )}
      </Loaded>
      {revoking !== undefined && (
        <FormDialog
          title={t("revokeTitle", { name: printable(revoking) })}
          submitLabel={t("revoke")}
          success={t("revokeDone")}
          isDangerous
          onClose={() => setRevoking(undefined)}
          onSubmit={() => api.POST("/v1/api-keys/{name}/revoke", { params: { path: { name: revoking } }, body: {} })}
        >
          <p>{t("revokeHint")}</p>
        </FormDialog>
      )}
    </>
  );
}

/** The button that creates an API key. */
export function AddKeyButton(): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, showSecret] = [useUser(), useShowSecret()];
  const [isOpen, setOpen] = useState(false);
  const submit = async ({ name, staff, purpose }: Schema<"NewApiKey">): Promise<void> => {
    const created = await body(
      api.POST("/v1/api-keys", { body: { name: name.trim(), staff, purpose: purpose || null } }),
    );
    showSecret({ kind: "key", name: created.name, value: created.secret });
  };
  return (
    <>
      <Button type="primary" icon={<PlusOutlined aria-hidden />} onClick={() => setOpen(true)}>
        {t("addKey")}
      </Button>
      {isOpen && (
        <FormDialog
          title={t("addKey")}
          submitLabel={t("addKey")}
          initialValues={{ staff: ["machine"], purpose: "" }}
          onSubmit={submit}
          onClose={() => setOpen(false)}
        >
          <Form.Item
            name="name"
            label={t("program")}
            extra={t("programHint")}
            rules={[{ required: true, whitespace: true }]}
          >
            <Input autoFocus autoComplete="off" />
          </Form.Item>
          <RolesField without="admin" />
          {hasPatients(user) && (
            <Form.Item name="purpose" label={t("patientAccess")}>
              <Radio.Group
                aria-label={t("patientAccess")}
                options={["", "HOPERAT", "TREAT"].map((value) => ({ value, label: t(accessOf(value)) }))}
              />
            </Form.Item>
          )}
        </FormDialog>
      )}
    </>
  );
}

function accessOf(purpose: string | null): keyof typeof MESSAGES {
  if (!purpose) return "noPatientAccess";
  return purpose === "TREAT" || purpose === "ETREAT" ? "dispenses" : "keepsRecords";
}

const describeChange = ({ by, time_ms: timeMs }: Schema<"ApiKeyChange">): string =>
  `${formatTime(timeMs)} · ${printable(by)}`;
