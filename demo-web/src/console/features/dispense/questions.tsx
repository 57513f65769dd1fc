// Questions about a scan. They are not dialogs, so the scanner keeps working while one is open.

import { useMutation } from "@tanstack/react-query";
import { Form, Input } from "antd";
import type { ReactNode } from "react";
import { api } from "../../api/client.js";
import { loadMedicineDetails } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { ErrorAlert, InputError } from "../../components/error_alert.js";
import { formatUnits, unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { BatchQuestion } from "./batch_question.js";
import { type Line, ONE_PACK, type Question } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { ChoiceQuestion, OverrideQuestion } from "./prescriptions.js";
import { useDesk, useDeskState } from "./provider.js";
import { QuantityField, toQuantity } from "./quantity_field.js";
import { QuestionForm } from "./question_form.js";

/** Shows every open question. */
export function Questions(): ReactNode {
  return useDeskState().lines.map(
    (line) =>
      line.outcome.state === "question" && <OpenQuestion key={line.id} line={line} question={line.outcome.question} />,
  );
}

function OpenQuestion({ line, question }: { line: Line; question: Question }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const desk = useDesk();
  switch (question.about) {
    case "batch":
      return <BatchQuestion line={line} shelves={question.shelves} />;
    case "packSize":
      return <PackSizeQuestion line={line} product={question.product} />;
    case "prescription":
      return <ChoiceQuestion line={line} ids={question.ids} />;
    case "override":
      return <OverrideQuestion line={line} objection={question.objection} />;
    case "reported":
    case "warning":
      return (
        <QuestionForm
          line={line}
          title={question.about === "reported" ? "askReported" : "askWarning"}
          submitLabel={t("dispenseAnyway")}
          onFinish={() => desk.answer(line.id, {})}
        />
      );
    case "shortfall": {
      const { contents, units } = question.shelf;
      const { value, unit } = line.quantity ?? ONE_PACK;
      const wanted = formatUnits(unit === "pack" ? value * (contents.per_pack ?? 1) : value, contents, language);
      return (
        <QuestionForm
          line={line}
          title="askShortfall"
          submitLabel={t("confirmShortfall")}
          onFinish={() => desk.answer(line.id, { allowsShortfall: true })}
        >
          <p>
            <strong>{t("shortfallDetail", { wanted, booked: formatUnits(units, contents, language) })}</strong>{" "}
            {t("shortfallHint")}
          </p>
        </QuestionForm>
      );
    }
    case "quantity": {
      const { left, contents } = question;
      return (
        <QuestionForm<{ quantity: string }>
          line={line}
          title="askQuantity"
          values={{ left: `${left} ${unitName(contents.unit, language, left)}` }}
          onFinish={({ quantity }) => desk.answer(line.id, { quantity: toQuantity(quantity, contents.unit) })}
        >
          <QuantityField label={common("quantity")} unit={unitName(contents.unit, language)} max={left} />
        </QuestionForm>
      );
    }
  }
}

/** Asks for the pack size before a pack is split, and saves it with the medicine. */
function PackSizeQuestion({ line, product }: { line: Line; product: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const desk = useDesk();
  const save = useMutation({
    mutationFn: async ({ size }: { size: string }) => {
      const { info } = await loadMedicineDetails(product);
      if (info) await api.POST("/v1/medicines/change", { body: { ...info, product, pack_size: size.trim() } });
      if ((await loadMedicineDetails(product)).contents.per_pack === null) throw new InputError(t("packSizeRequired"));
    },
    onSuccess: () => desk.recheck(line.id),
  });
  if (!useUser().may("post /v1/medicines/change"))
    return (
      <QuestionForm line={line} title="askPackSize">
        <p>{t("askPharmacist")}</p>
      </QuestionForm>
    );
  return (
    <QuestionForm<{ size: string }>
      line={line}
      title="askPackSize"
      submitLabel={t("savePackSize")}
      disabled={save.isPending}
      onFinish={(values) => save.mutate(values)}
    >
      <Form.Item
        name="size"
        label={t("packSize")}
        extra={t("packSizeHint")}
        rules={[{ required: true, pattern: /[1-9１-９]/, message: t("packSizeRequired") }]}
      >
        <Input className="dispense-quantity" maxLength={66} autoComplete="off" />
      </Form.Item>
      <ErrorAlert error={save.error} />
    </QuestionForm>
  );
}
