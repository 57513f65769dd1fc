// Questions about a scan. They are not dialogs, so the scanner keeps working while one is open.

import { Alert, Button, Flex, Form, Input, Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "../../../shared/printable.js";
import type { Schema } from "../../api/client.js";
import { useWards } from "../../api/queries.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { patientName } from "../patients/api.js";
import { parseQuantity } from "./api.js";
import type { Line, Question } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { useDesk, useDeskState } from "./provider.js";
import { useLineWords } from "./wording.js";

/** Shows every open question. */
export function Questions(): ReactNode {
  return useDeskState().lines.map(
    (line) =>
      line.outcome.state === "question" && <QuestionForm key={line.id} line={line} question={line.outcome.question} />,
  );
}

interface Answer {
  quantity?: string;
  /** The index of the chosen balance. */
  balance?: number;
}

function QuestionForm({ line, question }: { line: Line; question: Question }): ReactNode {
  const [t, common, words, desk] = [useMessages(MESSAGES), useMessages(COMMON), useLineWords(), useDesk()];
  const name = line.round ? patientName(line.round.patient) : "";
  const max = question.about === "quantity" ? question.left : MAX_PACKS;
  const balances = question.about === "batch" ? question.stock.balances : [];
  const submit = ({ quantity, balance: index }: Answer): void => {
    const balance = balances[index ?? -1];
    desk.answer(line.id, {
      ...(quantity !== undefined && { amount: parseQuantity(quantity, max) }),
      ...(balance && { balance }),
    });
  };
  const validator = (_: unknown, text = ""): Promise<void> =>
    parseQuantity(text, max) ? Promise.resolve() : Promise.reject(new Error(t("badQuantity", { max })));
  // A product's barcode does not name the batch, so the user must read it from the pack.
  const initial: Answer =
    question.about === "batch"
      ? { quantity: String(line.amount ?? 1), ...(balances.length === 1 && line.check?.reading?.lot && { balance: 0 }) }
      : {};
  const { check } = line;
  const reported = check ? words.hospitalWarnings(check) : [];
  const warnings = question.about !== "batch" && check ? words.objections(check) : reported;
  const form = (
    <Form<Answer>
      name={`question-${line.id}`}
      layout="vertical"
      requiredMark={false}
      validateTrigger="onSubmit"
      initialValues={initial}
      onFinish={submit}
    >
      <p>{[words.summary(line), ...warnings, t("notYet")].join(" · ")}</p>
      <Flex gap="small" align="start" wrap>
        {question.about === "batch" && <BalanceField stock={question.stock} />}
        {question.about !== "warning" && (
          <Form.Item name="quantity" label={common("quantity")} rules={[{ validator }]}>
            <Input autoFocus inputMode="numeric" autoComplete="off" />
          </Form.Item>
        )}
      </Flex>
      <Flex gap="small">
        <Button type="primary" htmlType="submit">
          {t(question.about === "warning" || reported.length > 0 ? "dispenseAnyway" : "dispense")}
        </Button>
        <Button onClick={() => desk.cancel(line.id)}>{common("cancel")}</Button>
      </Flex>
    </Form>
  );
  return (
    <Alert
      className="dispense-alert"
      type="warning"
      showIcon
      title={t(TITLES[question.about], { name, left: max })}
      description={form}
    />
  );
}

function BalanceField({ stock: { store, balances } }: { stock: Schema<"CountedBalances"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const wards = useWards().data;
  const locationOf = (site: number): string =>
    site === store ? t("store") : printable(wards?.find((ward) => ward.site === site)?.name ?? t("otherLocation"));
  const options = balances.map(({ lot, site, quantity }, value) => ({
    value,
    label: t("balance", { lot: printable(lot), location: locationOf(site), count: quantity }),
  }));
  return (
    <Form.Item
      className="dispense-balance"
      name="balance"
      label={t("batchAndLocation")}
      rules={[{ required: true, message: t("chooseBatch") }]}
    >
      <Select options={options} />
    </Form.Item>
  );
}

const TITLES = { quantity: "askQuantity", warning: "askWarning", batch: "askBatch" } as const;
/** Keeps a patient number that a slow scanner typed into the field from being taken as a quantity. */
const MAX_PACKS = 99;
