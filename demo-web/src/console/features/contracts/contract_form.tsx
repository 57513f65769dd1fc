// The form that switches a contract on or changes it, with a trial on the member's last 30 days.

import { useMutation, useQuery } from "@tanstack/react-query";
import { Alert, App, Button, Card, Flex, Form, InputNumber, Radio } from "antd";
import { type ReactNode, useRef } from "react";
import { useNavigate, useParams, useSearchParams } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import { localText } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { ActivityTable } from "./activity.js";
import { type Code, type Contract, loadContract, loadContracts, type Manifest, titleOf } from "./api.js";
import { MESSAGES } from "./messages.js";
import { initialParameters, ParameterFields, type ParameterValues, toParameters } from "./parameters.js";

interface Values extends ParameterValues {
  isAutomatic?: boolean;
  dailyLimit?: number;
}

async function loadPage(
  hash: string,
  replaces: string | null,
): Promise<{ code: Code | undefined; current: Contract | undefined }> {
  const [{ available }, current] = await Promise.all([
    loadContracts(),
    replaces === null ? undefined : loadContract(replaces),
  ]);
  return { code: available.find((code) => code.hash === hash), current };
}

/** Sets up the code in the address. With `replaces`, the new contract takes the place of that one. */
export function ContractFormPage(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const [{ hash = "" }, replaces] = [useParams(), useSearchParams()[0].get("replaces")];
  const query = useQuery({
    queryKey: ["contract-form", hash, replaces],
    queryFn: () => loadPage(hash, replaces),
    staleTime: "static",
    gcTime: 0,
  });
  const parent =
    replaces === null
      ? { path: "/contracts", label: t("contracts") }
      : { path: paths.contract(replaces), label: t("numbered", { id: replaces }) };
  return (
    <Page title={query.data?.code ? titleOf(query.data.code, language) : t("contract")} parent={parent}>
      <Loaded query={query}>
        {({ code, current }) =>
          code?.manifest ? (
            <ContractForm key={`${hash} ${replaces}`} hash={hash} manifest={code.manifest} current={current} />
          ) : (
            <Alert type="error" showIcon title={t("unknownCode")} />
          )
        }
      </Loaded>
    </Page>
  );
}

function ContractForm({
  hash,
  manifest,
  current,
}: {
  hash: string;
  manifest: Manifest;
  current: Contract | undefined;
}): ReactNode {
  const [t, language, user] = [useMessages(MESSAGES), useLanguage(), useUser()];
  const [navigate, { message }, [form]] = [useNavigate(), App.useApp(), Form.useForm<Values>()];
  const maySave = user.may("post /v1/contracts");
  const isSending = useRef(false);
  const trial = useMutation({
    mutationFn: (values: Values) =>
      body(
        api.POST("/v1/contract-trials", {
          body: { code: hash, parameters: toParameters(manifest.parameters, values) },
        }),
      ),
    meta: { skipReload: true },
  });
  const save = useMutation({
    mutationFn: (values: Values) => {
      const settings = manifest.node && {
        is_automatic: values.isAutomatic ?? false,
        daily_limit: values.dailyLimit ?? null,
      };
      return body(
        api.POST("/v1/contracts", {
          body: {
            code: hash,
            parameters: toParameters(manifest.parameters, values),
            replaces: current?.id ?? null,
            ...settings,
          },
        }),
      );
    },
    onSuccess: ({ id }) => {
      void message.success(t(current ? "changed" : "switchedOn"));
      void navigate(paths.contract(id), { replace: true });
    },
    onError: () => (isSending.current = false),
  });
  const submit = (values: Values): void => {
    if (!isSending.current) save.mutate(values);
    isSending.current = true;
  };
  // The form shows its own errors.
  const validated = (send: (values: Values) => void) => (): void =>
    void form.validateFields().then(send, () => undefined);
  const initialValues = {
    parameters: initialParameters(manifest.parameters, current?.parameters),
    isAutomatic: current?.node?.is_automatic ?? false,
    dailyLimit: current?.node?.daily_limit ?? DEFAULT_DAILY_LIMIT,
  };
  const isShared = current !== undefined && !current.node && current.followers.some((member) => member !== user.member);
  return (
    <>
      <Card size="small">
        <Form
          className="contract-form"
          form={form}
          name="contract"
          layout="vertical"
          initialValues={initialValues}
          onValuesChange={(changed: Values) => changed.parameters && trial.reset()}
        >
          <p>{localText(manifest.description, language)}</p>
          <ParameterFields form={manifest.parameters} />
          {manifest.node && maySave && <NodeFields />}
          <Flex vertical gap="middle">
            <span className="secondary">
              {t(!maySave ? "onlyAdministrators" : manifest.node ? "nodeHint" : "ledgerHint")}{" "}
              {isShared && t("othersKeep")}
            </span>
            <ErrorAlert error={save.error ?? trial.error} />
            <Flex gap="small" wrap>
              <Button
                type={maySave ? "default" : "primary"}
                loading={trial.isPending}
                onClick={validated((values) => (save.reset(), trial.mutate(values)))}
                disabled={save.isPending}
              >
                {t("try")}
              </Button>
              {maySave && (
                <Button type="primary" loading={save.isPending} onClick={validated(submit)}>
                  {t(current ? "saveChanges" : "switchOn")}
                </Button>
              )}
            </Flex>
          </Flex>
        </Form>
      </Card>
      {trial.data && <TrialResult trial={trial.data} />}
    </>
  );
}

function NodeFields(): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <>
      <Form.Item name="isAutomatic" label={t("mode")}>
        <Radio.Group
          vertical
          options={[
            { value: false, label: t("askFirst") },
            { value: true, label: t("actAlone") },
          ]}
        />
      </Form.Item>
      <Form.Item
        name="dailyLimit"
        label={t("dailyLimit")}
        extra={t("dailyLimitHint")}
        rules={[{ required: true, type: "integer", min: 0, message: t("integer.atLeast", { min: 0 }) }]}
      >
        <InputNumber style={{ width: 160 }} />
      </Form.Item>
    </>
  );
}

function TrialResult({
  trial: { runs, entries, is_truncated: isTruncated },
}: {
  trial: Schema<"ContractTrial">;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const counts = [...new Set(entries.map(({ kind }) => kind))].map((kind) =>
    t("labelled", {
      label: t(`kind.${kind}`),
      value: formatNumber(entries.filter((entry) => entry.kind === kind).length),
    }),
  );
  return (
    <Card size="small" title={<h2>{t("trial")}</h2>}>
      <Flex vertical gap="small">
        <Alert
          role="status"
          type="info"
          showIcon
          title={[t("trialRuns", { count: runs }), ...counts].join(" · ")}
          description={t("trialChangedNothing")}
        />
        {isTruncated && <Alert type="warning" showIcon title={t("trialTruncated")} />}
        <ActivityTable entries={entries} empty={t(runs > 0 ? "trialQuiet" : "trialNoEvents")} />
      </Flex>
    </Card>
  );
}

const DEFAULT_DAILY_LIMIT = 20;
