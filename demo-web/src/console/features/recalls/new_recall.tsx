// The form that starts a recall, a withdrawal or a hold, or enters a recall notice.

import { sentence } from "@medproof/verify/explain";
import { useMutation, useQuery } from "@tanstack/react-query";
import { Alert, AutoComplete, Button, Card, Flex, Form, Input, Radio, Select } from "antd";
import { type ReactNode, useState } from "react";
import { Navigate, useSearchParams } from "react-router";
import { useCatalogue } from "../../api/catalogue.js";
import { api, body, Refusal } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { ErrorAlert, InputError } from "../../components/error_alert.js";
import { CodeInput, MedicineSelect } from "../../components/fields.js";
import { LeaveGuard } from "../../components/leave_guard.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import { useScanner } from "../../scanner/scanner.js";
import { loadLots, loadRecall, type Recall, type Scope, scopeOf } from "./api.js";
import { type Choice, CHOICE_LABELS, ConfirmMeasure, type Draft } from "./confirm_measure.js";
import { className, useCauseNames } from "./labels.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";

interface Values extends Omit<Draft, "scope" | "isOnLedger"> {
  product: string;
  isWhole: boolean;
  lot?: string;
}

const REQUIRED = [{ required: true }];
const MAX_SEARCH_LENGTH = 200;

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
  const choices = target.isSuccess ? choicesFor(target.data, user.may("post /v1/recalls/notices")) : [];
  const fill = useMutation({
    mutationFn: (code: string) => readScope(code, t),
    meta: { skipReload: true },
    onSuccess: ({ product, lot = "" }) => form.setFieldsValue({ product, lot, isWhole: false }),
  });
  useScanner(fill.mutate);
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
        <Flex vertical gap="small" className="spaced">
          <CodeInput label={t("scanToFill")} submitLabel={t("fillIn")} onCode={fill.mutate} />
          <ErrorAlert error={fill.error} />
        </Flex>
        <Form
          form={form}
          name="recall"
          layout="vertical"
          onFinish={review}
          initialValues={{
            product: params.get("product") ?? undefined,
            lot: params.get("lot") ?? "",
            isWhole: params.has("product") && !params.has("lot"),
          }}
        >
          <ScopeFields product={values.product} isWhole={values.isWhole ?? false} />
          <Flex vertical gap="small" className="spaced">
            {!scope && <span className="secondary">{t("chooseFirst")}</span>}
            <ErrorAlert error={target.error} onRetry={() => void target.refetch()} />
            {target.data === null && (
              <Alert
                type="warning"
                showIcon
                title={t("notOnLedger")}
                description={choices.length > 0 ? t("noticeAnyway") : undefined}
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

/** An empty batch number never means the whole medicine: the user has to choose that. */
function chosenScope({ product, isWhole, lot = "" }: Partial<Values>): Scope | undefined {
  if (!product || !(isWhole || lot.trim())) return undefined;
  return scopeOf(product, isWhole ? null : lot.trim());
}

function nullIfAbsent(error: unknown): null {
  if (error instanceof Refusal && ["rules.product.absent", "rules.lot.absent"].includes(error.told.code)) return null;
  throw error;
}

function choicesFor(recall: Recall | null, mayEnterNotice: boolean): Choice[] {
  if (!recall) return mayEnterNotice ? ["notice"] : [];
  const { measures, actions } = recall.batch ?? recall.medicine;
  const hold = measures.includes("lock") ? "lock" : "quarantine";
  const onLedger = (["recall", "withdraw", hold] as const).filter((measure) => measures.includes(measure));
  return actions.includes("enter-notice") ? [...onLedger, "notice"] : onLedger;
}

async function readScope(input: string, t: Translate<keyof typeof FORM_MESSAGES>): Promise<Scope> {
  const [reading, another] = (await parseCode(await normaliseCode(input))).readings;
  const product = reading?.products[0];
  if (!product || another) return findBatch(input, t);
  if (reading.lot !== null || reading.serial === null) return scopeOf(product, reading.lot);
  // A Chinese trace code states no batch. If the ledger cannot name it, the user types it.
  const item = await body(api.GET("/v1/items", { params: { query: { code: input } } })).catch(() => undefined);
  return scopeOf(product, item?.batch?.lot);
}

/** Finds the one batch whose number is `text`, in any case. */
async function findBatch(text: string, t: Translate<keyof typeof FORM_MESSAGES>): Promise<Scope> {
  const { batches } = await body(api.POST("/v1/search", { body: { text: text.slice(0, MAX_SEARCH_LENGTH) } }));
  const [batch, another] = batches.filter(({ lot }) => lot.toUpperCase() === text.normalize("NFKC").toUpperCase());
  if (!batch || another) throw new InputError(t(another ? "sharedBatch" : "unreadable"));
  return scopeOf(batch.product, batch.lot);
}

function ScopeFields({ product, isWhole }: { product: string | undefined; isWhole: boolean }): ReactNode {
  const [t, words, common] = [useMessages(FORM_MESSAGES), useMessages(MESSAGES), useMessages(COMMON)];
  const batches = useQuery({
    queryKey: ["batch-options", product],
    queryFn: () => loadLots(product ?? ""),
    enabled: Boolean(product),
  });
  return (
    <>
      <Form.Item name="product" label={common("medicine")} rules={REQUIRED}>
        <MedicineSelect />
      </Form.Item>
      <Form.Item name="isWhole" label={t("scope")}>
        <Radio.Group
          aria-label={t("scope")}
          options={[
            { value: false, label: t("oneBatch") },
            { value: true, label: words("allBatches") },
          ]}
        />
      </Form.Item>
      {!isWhole && (
        <Form.Item name="lot" label={common("batch")} rules={REQUIRED}>
          <AutoComplete
            options={batches.data?.map((lot) => ({ value: lot })) ?? []}
            showSearch={{ filterOption: true }}
          />
        </Form.Item>
      )}
    </>
  );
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
