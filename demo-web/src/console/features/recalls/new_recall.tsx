// The form that holds, recalls or withdraws one batch or medicine on the ledger.

import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Flex, Form, Radio, Select } from "antd";
import { type ReactNode, useState } from "react";
import { Navigate, useSearchParams } from "react-router";
import { type User, useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { LeaveGuard } from "../../components/leave_guard.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { DECIDE_REPORTS, isAbsent, loadRecall, type Recall } from "./api.js";
import { type Choice, CHOICE_LABELS, ConfirmMeasure, type Draft } from "./confirm_measure.js";
import { useCauseNames, useCauseOptions, useClassOptions } from "./labels.js";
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
      title={words("newRecall")}
      parent={{ path: "/recalls", label: words("recalls") }}
      actions={
        scope &&
        user.may("post /v1/recalls/notices") && (
          <LinkButton to={paths.newLetter(scope.product, scope.lot)}>{words("enterNotice")}</LinkButton>
        )
      }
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
                description={choices.length > 0 ? t("recallAnyway") : undefined}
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
  if (isAbsent(error)) return null;
  throw error;
}

function choicesFor(recall: Recall | null, user: User): Choice[] {
  if (!recall) return user.may(DECIDE_REPORTS) ? ["recall", "withdraw"] : [];
  const { measures } = recall;
  const hold = measures.includes("lock") ? "lock" : "quarantine";
  return (["recall", "withdraw", hold] as const).filter((measure) => measures.includes(measure));
}

function MeasureFields({ choice }: { choice: Choice }): ReactNode {
  const words = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const causeOf = useCauseNames();
  const classes = useClassOptions();
  const causes = useCauseOptions();
  if (choice === "lock" || choice === "quarantine") {
    const options = [1, 2, 3, 4].map((reason) => ({ value: reason, label: causeOf({ cause: 0, reason }) }));
    return (
      <Form.Item name="reason" label={common("reason")} rules={REQUIRED}>
        <Select options={options} />
      </Form.Item>
    );
  }
  return (
    <>
      <Form.Item name="severity" label={words("class")} rules={REQUIRED}>
        <Radio.Group vertical aria-label={words("class")} options={classes} />
      </Form.Item>
      {choice !== "withdraw" && (
        <Form.Item name="cause" label={words("cause")} rules={REQUIRED}>
          <Select options={causes} />
        </Form.Item>
      )}
    </>
  );
}
