import { useMutation, useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Checkbox, Flex, Form, Input } from "antd";
import { type ReactNode, useEffect } from "react";
import { useLocation, useNavigate } from "react-router";
import { api, body } from "../../api/client.js";
import { NewPasswordFields } from "../../auth/password.js";
import { session } from "../../auth/session.js";
import { LinkButton } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { STAFF_ROLES } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Creates the node's first administrator, with the code from the set-up link. */
export function SetupPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const code = useCode();
  const status = useQuery({ queryKey: ["setup"], queryFn: () => body(api.GET("/v1/setup")) });
  const content = ({ is_open: isOpen }: { is_open: boolean }): ReactNode => {
    if (!isOpen)
      return (
        <Alert
          type="info"
          showIcon
          title={t("closed")}
          description={t("closedDetail")}
          action={<LinkButton to="/">{t("login")}</LinkButton>}
        />
      );
    return code ? (
      <SetupForm code={code} />
    ) : (
      <Alert type="warning" showIcon title={t("noCode")} description={t("noCodeDetail")} />
    );
  };
  return (
    <div className="narrow">
      <Page title={t("setup")}>
        <Loaded query={status}>{content}</Loaded>
      </Page>
    </div>
  );
}

/** Moves the code from the address, where others could read it, into the history entry's state. */
function useCode(): string | undefined {
  const [location, navigate] = [useLocation(), useNavigate()];
  const code = new URLSearchParams(location.search).get("code");
  useEffect(() => {
    if (code) void navigate("/setup", { replace: true, state: { code } });
  }, [code, navigate]);
  return code ?? (location.state as { code?: string } | null)?.code;
}

function SetupForm({ code }: { code: string }): ReactNode {
  const [t, language, navigate] = [useMessages(MESSAGES), useLanguage(), useNavigate()];
  const create = useMutation({
    mutationFn: ({ name, chosen, staff }: { name: string; chosen: string; staff: string[] }) =>
      body(api.POST("/v1/setup", { body: { code, name: name.trim(), password: chosen, staff } })),
    onSuccess: async (created) => {
      await navigate("/", { replace: true });
      session.adopt(created);
    },
    gcTime: 0,
    meta: { skipReload: true },
  });
  const roles = EXTRA_ROLES.map((value) => ({
    value,
    label: translate(STAFF_ROLES[value] ?? [value, value], language),
  }));
  return (
    <Card>
      <p>{t("intro")}</p>
      <Form name="setup" layout="vertical" requiredMark={false} initialValues={{ staff: [] }} onFinish={create.mutate}>
        <Form.Item name="name" label={t("name")} extra={t("nameHint")} rules={[{ required: true, whitespace: true }]}>
          <Input autoFocus autoComplete="username" autoCapitalize="off" />
        </Form.Item>
        <NewPasswordFields />
        <Form.Item name="staff" label={t("roles")} extra={t("rolesHint")}>
          <Checkbox.Group options={roles} />
        </Form.Item>
        <Flex vertical gap="middle">
          <ErrorAlert error={create.error} />
          <Button type="primary" htmlType="submit" loading={create.isPending}>
            {t("create")}
          </Button>
        </Flex>
      </Form>
    </Card>
  );
}

const EXTRA_ROLES = ["pharmacist", "goods-in", "qa", "nurse", "records"];
