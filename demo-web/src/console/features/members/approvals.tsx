import { useQuery } from "@tanstack/react-query";
import { Button, Card, Descriptions, Form, InputNumber } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { useMessages } from "../../i18n/messages.js";
import { ChangeResult } from "./changes.js";
import { MESSAGES } from "./messages.js";
import { SubmitDialog } from "./signed_requests.js";

type Parameter = "undo_days" | "rules_version";

/** Creates requests to change the ledger's settings, and submits requests that the validators have signed. */
export function Approvals(): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useQuery({ queryKey: ["parameters"], queryFn: () => body(api.GET("/v1/parameters")) });
  const [dialog, setDialog] = useState<"submit" | Parameter>();
  const [result, setResult] = useState<Schema<"Changed">>();
  const close = (): void => setDialog(undefined);
  const propose = async (values: Schema<"NewParameters">): Promise<void> =>
    setResult(await body(api.POST("/v1/parameters", { body: values })));
  const setting = (value: number, parameter: Parameter, label: string): ReactNode => (
    <>
      {value}
      <Button type="link" size="small" onClick={() => setDialog(parameter)}>
        {label}
      </Button>
    </>
  );
  return (
    <Page
      title={t("approvals")}
      parent={{ path: "/members", label: t("members") }}
      actions={
        <Button type="primary" onClick={() => setDialog("submit")}>
          {t("submitSigned")}
        </Button>
      }
    >
      <span className="secondary">{t("approvalSteps")}</span>
      <ChangeResult result={result} />
      <Loaded query={query}>
        {(current) => (
          <Card size="small" title={<h2>{t("parameters")}</h2>}>
            <Descriptions
              column={1}
              items={[
                { label: t("undoDays"), children: setting(current.undo_days, "undo_days", t("proposeUndo")) },
                {
                  label: t("rulesVersion"),
                  children: setting(current.rules_version, "rules_version", t("proposeRules")),
                },
              ]}
            />
          </Card>
        )}
      </Loaded>
      {dialog === "submit" && <SubmitDialog onResult={setResult} onClose={close} />}
      {dialog && dialog !== "submit" && (
        <FormDialog
          title={t(dialog === "undo_days" ? "proposeUndo" : "proposeRules")}
          submitLabel={t("createRequest")}
          onSubmit={propose}
          onClose={close}
        >
          <Form.Item
            name={dialog}
            label={t(dialog === "undo_days" ? "undoDays" : "rulesVersion")}
            extra={dialog === "rules_version" && t("rulesHint")}
            rules={[{ required: true, type: "integer", min: 0 }]}
          >
            <InputNumber />
          </Form.Item>
        </FormDialog>
      )}
    </Page>
  );
}
