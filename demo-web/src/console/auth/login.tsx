import { useMutation, useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Collapse, Flex, Form, Input } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { trusted } from "../../shared/hospital/trust.js";
import { isLocal } from "../../shared/is_local.js";
import { answered } from "../../shared/pinned.js";
import { api, body, type Schema } from "../api/client.js";
import { ErrorAlert } from "../components/error_alert.js";
import { Page } from "../components/page.js";
import { useMessages } from "../i18n/messages.js";
import { useScanner } from "../scanner/scanner.js";
import { MESSAGES } from "./messages.js";
import { redirectToProvider } from "./openid.js";
import { session } from "./session.js";
import { parseToken } from "./token.js";

/** The login form: a password, a badge, single sign-on or a link. `error` is an earlier failure to show. */
export function Login({ isExpired, error }: { isExpired: boolean; error: unknown }): ReactNode {
  const t = useMessages(MESSAGES);
  const [form] = Form.useForm<{ name: string; password: string }>();
  const meta = { skipReload: true };
  const login = useMutation({
    mutationFn: (credentials: Schema<"Login">) => session.login(credentials),
    gcTime: 0,
    meta,
  });
  const provider = useMutation({ mutationFn: redirectToProvider, meta });
  const ways = useQuery({ queryKey: ["login-ways"], queryFn: () => body(api.GET("/v1/login/openid")) });
  const demo = useQuery({ queryKey: ["role-picker"], queryFn: hasRolePicker });
  useScanner((badge) => {
    form.resetFields();
    login.mutate({ badge });
  });
  return (
    <div className="narrow">
      <Page title={t("login")}>
        {isExpired && <Alert type="info" showIcon title={t("expired")} />}
        <ErrorAlert error={login.error ?? provider.error ?? (login.isIdle ? error : undefined)} />
        <Card>
          <Form
            form={form}
            name="login"
            layout="vertical"
            requiredMark={false}
            onFinish={({ name, password }) => login.mutate({ name: name.trim(), password })}
          >
            <Form.Item name="name" label={t("name")} rules={[{ required: true, whitespace: true }]}>
              <Input autoFocus autoComplete="username" autoCapitalize="off" />
            </Form.Item>
            <Form.Item name="password" label={t("password")} rules={[{ required: true }]}>
              <Input type="password" autoComplete="current-password" />
            </Form.Item>
            <Flex vertical gap="middle">
              <Button type="primary" htmlType="submit" loading={login.isPending}>
                {t("login")}
              </Button>
              {ways.data?.openid && <Button onClick={() => provider.mutate()}>{t("provider")}</Button>}
              <span className="secondary">{t("badge")}</span>
              {demo.data && <a href="/">{t("demo")}</a>}
            </Flex>
          </Form>
        </Card>
        <Collapse ghost items={[{ key: "link", label: t("noAccount"), children: <LinkForm /> }]} />
        <Link to="/ledger">{t("ledger")}</Link>
      </Page>
    </div>
  );
}

function LinkForm(): ReactNode {
  const t = useMessages(MESSAGES);
  const validator = (_: unknown, link = ""): Promise<void> =>
    parseToken(link) ? Promise.resolve() : Promise.reject(new Error(t("linkInvalid")));
  return (
    <Form
      name="link"
      layout="vertical"
      onFinish={({ link }: { link: string }) => session.loginWithToken(parseToken(link) ?? "")}
    >
      <p>{t("firstAccount")}</p>
      <Form.Item name="link" label={t("link")} extra={t("linkHint")} rules={[{ validator }]}>
        <Input autoComplete="off" />
      </Form.Item>
      <Button htmlType="submit">{t("useLink")}</Button>
    </Form>
  );
}

async function hasRolePicker(): Promise<boolean> {
  if (!isLocal() || !(await trusted()).demo) return false;
  // A demonstration's ledger can also be served by an ordinary node, which has no role picker.
  return (await (await answered("/")).text()).includes('name="medproof-demo"');
}
