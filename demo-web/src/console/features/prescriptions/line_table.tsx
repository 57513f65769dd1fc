import { Button, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "../../../shared/printable.js";
import { useMedicineNames, useMedicines } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { formatRecorded } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MAP_CODES, type PrescriptionLine } from "./api.js";
import { MappingDialog } from "./mappings.js";
import { MESSAGES, STATES } from "./messages.js";

/** Functions that put a line into words. */
export type LineTexts = Record<"medicine" | "prescribed" | "remaining", (line: PrescriptionLine) => string>;

/** Returns the texts for these lines. A mapped line is named after the medicines that fill it. */
export function useLineTexts(lines: PrescriptionLine[]): LineTexts {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const nameOf = useMedicineNames(lines.flatMap(({ products }) => products));
  const amount = (value: number, unit: PrescriptionLine["unit"]): string =>
    unit === "pack"
      ? t("packs", { count: Number(value.toFixed(2)) })
      : printable(formatRecorded(Number(value.toFixed(3)), unit ?? undefined, language));
  return {
    medicine: ({ products, name, codes }) =>
      [...new Set(products.map(nameOf))].join(" / ") || printable(name ?? codes[0]?.code ?? ""),
    prescribed: ({ quantity, unit }) => (typeof quantity === "number" ? amount(quantity, unit) : t("notStated")),
    remaining: ({ remaining, unit }) => (typeof remaining === "number" ? amount(remaining, unit) : t("notCompared")),
  };
}

/** A table of prescription lines. With `onStop` it has all details and actions. */
export function PrescriptionTable({
  lines,
  toolbar,
  onStop,
}: {
  lines: PrescriptionLine[];
  toolbar?: ReactNode;
  onStop?: (line: PrescriptionLine) => void;
}): ReactNode {
  const [t, common, states] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(STATES)];
  const mayMap = useUser().may(MAP_CODES);
  const texts = useLineTexts(lines);
  const [mapped, setMapped] = useState<PrescriptionLine>();
  const medicines = useMedicines(lines.flatMap(({ products }) => products));
  const packSizes = ({ products }: PrescriptionLine): string =>
    printable(
      [...new Set(products.flatMap((product) => medicines?.get(product)?.info?.pack_size || []))]
        .map((size) => t("packOf", { size }))
        .join(" / "),
    );
  const isFull = onStop !== undefined;
  const medicine = (line: PrescriptionLine): ReactNode => (
    <>
      {texts.medicine(line)} <span className="secondary">{packSizes(line)}</span>{" "}
      {line.products.length === 0 && <StatusTag tone="warning">{t("unmapped")}</StatusTag>}
      {isFull && (
        <div className="secondary">{printable([line.number, line.prescriber].filter(Boolean).join(" · "))}</div>
      )}
    </>
  );
  const actions = (line: PrescriptionLine): ReactNode => (
    <Flex wrap>
      {mayMap && mappableCode(line) && (
        <Button type="link" size="small" onClick={() => setMapped(line)}>
          {t("map")}
        </Button>
      )}
      {["open", "not-started"].includes(line.state) && (
        <Button type="link" size="small" onClick={() => onStop?.(line)}>
          {t("stop")}
        </Button>
      )}
    </Flex>
  );
  return (
    <>
      <DataTable
        rows={lines}
        rowKey={({ id }) => id}
        empty={t(isFull ? "none" : "noneOpen")}
        toolbar={toolbar}
        hasCard={false}
        hasFilter={false}
        tableProps={{ size: "small" }}
        columns={[
          { title: common("medicine"), render: medicine },
          { title: t("dosage"), render: ({ dosage }) => printable(dosage ?? "") },
          { title: t("prescribed"), align: "right", render: texts.prescribed },
          { title: t("remaining"), align: "right", render: (line) => <strong>{texts.remaining(line)}</strong> },
          isFull && { title: t("validUntil"), width: 120, value: (line) => line.valid_until },
          isFull && {
            title: common("status"),
            render: ({ state }) => <StatusTag tone={state === "open" ? "info" : "neutral"}>{states(state)}</StatusTag>,
          },
          isFull && { title: common("actions"), render: actions },
        ]}
      />
      {mapped && <MappingDialog code={mappableCode(mapped)} name={mapped.name} onClose={() => setMapped(undefined)} />}
    </>
  );
}

/** Returns the line's first code that names neither a product itself nor a whole class of medicines. */
const mappableCode = ({ codes }: PrescriptionLine): PrescriptionLine["codes"][number] | undefined =>
  codes.find(({ system }) => !/whocc\.no\/atc$|^https:\/\/id\.gs1\.org|^urn:medproof:/.test(system));
