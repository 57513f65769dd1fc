// The form that starts a recall, a withdrawal or a hold, or enters a recall notice.

import { sentence } from "@medproof/verify/explain";
import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Flex, Form, Input, Radio, Select } from "antd";
import { type ReactNode, useState } from "react";
import { Navigate, useSearchParams } from "react-router";
import { useCatalogue } from "../../api/catalogue.js";
import { Refusal } from "../../api/client.js";
import { type User, useUser } from "../../auth/user.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { LeaveGuard } from "../../components/leave_guard.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { DECIDE_REPORTS, loadRecall, type Recall } from "./api.js";
import { type Choice, CHOICE_LABELS, ConfirmMeasure, type Draft } from "./confirm_measure.js";
import { className, useCauseNames } from "./labels.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";
import { chosenScope, initialScope, ScopeFields, type ScopeValues } from "./scope_fields.js";

interface Values extends Omit<Draft, "scope" | "isOnLedger">, ScopeValues {}

const REQUIRED = [{ required: true }];

/** Asks for the goods first, and then offers the measures that the node allows for them. */
export function NewRecall(): ReactNode {
  const [t, words] = [useMessages(FORM_MESSAGES), useMessages(MESSAGES)];
  const [user, [params], [form]] = [useUser(), useSearchParams(), Form.useForm<Values>()];
  const [draft, setDraft] = useState<Draft>();
  const [donePath, setDonePath] = useState<string>();
  const values: Partial<Values> = Form.useWatch([], form) ?? {};
  const scope = chosenScope(values);
  const target = useQuery({
    queryKey: ["recall-target", scope],
    queryFn: () => (scope ? loadRecall(scope).catch(nullIfAbsent) : null),
    enabled: scope !== undefined,
  });
  const choices = target.isSuccess ? choicesFor(target.data, user) : [];

  if (donePath) return <Navigate to={donePath} replace />;
  const choice = choices.find((allowed) => allowed === values.choice);
  const review = (filled: Values): void =>
    setDraft(scope && { ...filled, scope: target.data?.scope ?? scope, isOnLedger: target.data !== null });
  return (
    <Page
      title={words(user.may("post /v1/recalls") ? "newRecall" : "enterNotice")}
      parent={{ path: "/recalls", label: words("recalls") }}
    >
      <Card style={{ maxWidth: 720 }}>
        <Form
          form={form}
          name="recall"
          layout="vertical"
          onFinish={review}
          initialValues={{
            ...initialScope(params),
            choice: params.get("choice"),
            severity: Number(params.get("severity")) || undefined,
            cause: Number(params.get("cause")) || undefined,
          }}
        >
          <ScopeFields />
          <Flex vertical gap="small" className="spaced">
            {!scope && <span className="secondary">{t("chooseFirst")}</span>}
            <ErrorAlert error={target.error} onRetry={() => void target.refetch()} />
            {target.data === null && (
              <Alert
                type="warning"
                showIcon
                title={t("notOnLedger")}
                description={
                  choices.length > 0 ? t(choices.includes("recall") ? "recallAnyway" : "noticeAnyway") : undefined
                }
              />
            )}
            {target.isSuccess && target.data && choices.length === 0 && (
              <Alert type="info" showIcon title={t("nothingAllowed")} />
            )}
          </Flex>
          {choices.length > 0 && (
            <Form.Item name="choice" label={t("measure")} rules={REQUIRED}>
              <Radio.Group
                vertical
                aria-label={t("measure")}
                options={choices.map((value) => ({
                  value,
                  label: (
                    <>
                      {t(CHOICE_LABELS[value])} <span className="secondary">· {t(`${CHOICE_LABELS[value]}Hint`)}</span>
                    </>
                  ),
                }))}
              />
            </Form.Item>
          )}
          {choice && <MeasureFields choice={choice} />}
          <Button type="primary" htmlType="submit" disabled={!choice}>
            {t("review")}
          </Button>
        </Form>
      </Card>
      {choice && <LeaveGuard />}
      {draft && <ConfirmMeasure draft={draft} onDone={setDonePath} onClose={() => setDraft(undefined)} />}
    </Page>
  );
}

function nullIfAbsent(error: unknown): null {
  if (error instanceof Refusal && ["rules.product.absent", "rules.lot.absent"].includes(error.told.code)) return null;
  throw error;
}

function choicesFor(recall: Recall | null, user: User): Choice[] {
  if (!recall) {
    const unseen: Choice[] = user.may(DECIDE_REPORTS) ? ["recall", "withdraw"] : [];
    return user.may("post /v1/recalls/notices") ? [...unseen, "notice"] : unseen;
  }
  const { measures, actions } = recall.batch ?? recall.medicine;
  const hold = measures.includes("lock") ? "lock" : "quarantine";
  const onLedger = (["recall", "withdraw", hold] as const).filter((measure) => measures.includes(measure));
  return actions.includes("enter-notice") ? [...onLedger, "notice"] : onLedger;
}

function MeasureFields({ choice }: { choice: Choice }): ReactNode {
  const [t, words, common] = [useMessages(FORM_MESSAGES), useMessages(MESSAGES), useMessages(COMMON)];
  const [catalogue, causeOf] = [useCatalogue(), useCauseNames()];
  if (choice === "lock" || choice === "quarantine") {
    const options = [1, 2, 3, 4].map((reason) => ({ value: reason, label: causeOf({ cause: 0, reason }) }));
    return (
      <Form.Item name="reason" label={common("reason")} rules={REQUIRED}>
        <Select options={options} />
      </Form.Item>
    );
  }
  const classes = [1, 2, 3].map((value) => ({
    value,
    label: `${className(words, value)} · ${catalogue ? sentence(catalogue, `recall.severity.${value}`).title : ""}`,
  }));
  const causes = [1, 2, 3, 4, 5, 6, 7, 8].map((cause) => ({ value: cause, label: causeOf({ cause }) }));
  // A letter does not always state a class or a cause.
  const rules = [{ required: choice !== "notice" }];
  return (
    <>
      <Form.Item name="severity" label={words("class")} rules={rules}>
        <Radio.Group vertical aria-label={words("class")} options={classes} />
      </Form.Item>
      {choice !== "withdraw" && (
        <Form.Item name="cause" label={words("cause")} rules={rules}>
          <Select options={causes} />
        </Form.Item>
      )}
      {choice === "notice" && (
        <Form.Item name="issuer" label={words("issuer")} rules={[{ required: true, whitespace: true }]}>
          <Input maxLength={200} />
        </Form.Item>
      )}
      {choice === "notice" && (
        <Form.Item name="reference" label={t("reference")}>
          <Input maxLength={200} />
        </Form.Item>
      )}
    </>
  );
}
