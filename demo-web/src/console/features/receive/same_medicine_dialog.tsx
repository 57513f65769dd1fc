import { Form, Radio } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { medicineName, productCode } from "../../api/queries.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { type Order, useLineNames } from "../orders/api.js";
import type { CheckedLine } from "./check.js";
import { productOf, useDraft } from "./draft.js";
import { MESSAGES } from "./messages.js";

/** The node's question, with the medicine that a code looks like. */
interface Lookalike {
  same_as?: string;
  medicine?: Schema<"MedicineInfo">;
}

/** Asks whether a code is the medicine that it looks like, or one on the order. No answer is preselected. */
export function SameMedicineDialog({
  checked,
  order,
  onClose,
}: {
  checked: CheckedLine;
  order: Order | undefined;
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const [, update] = useDraft();
  const ordered = order?.lines.filter(({ outstanding }) => outstanding) ?? [];
  const lineName = useLineNames(ordered);
  const product = productOf(checked.line);
  const { same_as: known, medicine } = (checked.problem ?? {}) as Lookalike;
  const describe = (code: string, info: Schema<"MedicineInfo"> | null = null): string =>
    printable(
      [
        medicineName({ product: code, info }, language),
        info?.pack_size,
        info?.holder,
        info?.approval_number,
        productCode(code),
      ]
        .filter(Boolean)
        .join(" · "),
    );
  const candidates = known
    ? [{ value: known, name: describe(known, medicine) }]
    : ordered.map((line) => ({ value: line.product, name: `${lineName(line)} · ${productCode(line.product)}` }));
  const options = [
    ...candidates.map(({ value, name }) => ({ value, label: t("sameAs", { name }) })),
    { value: product, label: t("otherMedicine") },
  ];
  const save = ({ other }: { other: string }): Promise<void> =>
    Promise.resolve(
      update((draft) => ({ ...draft, sameAs: { ...draft.sameAs, [product]: other === product ? null : other } })),
    );
  return (
    <FormDialog title={t("sameTitle")} width={640} onSubmit={save} onClose={onClose}>
      <p>
        <strong>{t("scannedMedicine", { name: describe(product, checked.preview?.medicine) })}</strong>
      </p>
      <p className="secondary">{t("sameHint")}</p>
      <Form.Item name="other" rules={[{ required: true, message: t("answerRequired") }]}>
        <Radio.Group vertical aria-label={t("sameTitle")} options={options} />
      </Form.Item>
    </FormDialog>
  );
}
