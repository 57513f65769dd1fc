import { Button, Flex, Typography } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { useMedicineNames, useMedicines } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { formatRecorded } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { changesOf, dosageOf, type LineChange, MAP_CODES, type PrescriptionLine } from "./api.js";
import { MappingDialog } from "./mappings.js";
import { MESSAGES, STATES } from "./messages.js";

/** Functions that put a line into words. */
export type LineTexts = Record<
  "medicine" | "prescribed" | "remaining" | "fill" | "dosage",
  (line: PrescriptionLine) => string
>;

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
    fill: ({ available, remaining, unit }) =>
      typeof available === "number" && available !== remaining
        ? t("thisFill", { quantity: amount(available, unit) })
        : "",
    dosage: (line) => dosageOf(line, language),
  };
}

/** A table of prescription lines. With `onChange` it has all details and actions. */
export function PrescriptionTable({
  lines,
  toolbar,
  onChange,
}: {
  lines: PrescriptionLine[];
  toolbar?: ReactNode;
  onChange?: (line: PrescriptionLine, change: LineChange) => void;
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
  const isFull = onChange !== undefined;
  const medicine = (line: PrescriptionLine): ReactNode => (
    <>
      {line.is_prohibition && <StatusTag tone="error">{t("forbidden")}</StatusTag>} {texts.medicine(line)}{" "}
      <span className="secondary">{packSizes(line)}</span>{" "}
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
      {changesOf(line).map((change) => (
        <ChangeButton key={change} change={change} onClick={() => onChange?.(line, change)} />
      ))}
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
          { title: t("dosage"), render: (line) => <Directions line={line} /> },
          { title: t("prescribed"), align: "right", render: (line) => !line.is_prohibition && texts.prescribed(line) },
          {
            title: t("remaining"),
            align: "right",
            render: (line) =>
              !line.is_prohibition && (
                <>
                  <strong>{texts.remaining(line)}</strong>
                  <div>{texts.fill(line)}</div>
                </>
              ),
          },
          isFull && {
            title: t("validUntil"),
            width: 120,
            value: ({ valid_until: day }) => (day.startsWith("9999") ? t("noEnd") : day),
          },
          isFull && {
            title: common("status"),
            render: ({ state, is_prohibition, is_typed }) =>
              !is_prohibition && (
                <StatusTag tone={state === "open" ? "info" : "neutral"}>
                  {is_typed && state === "not-ordered" ? t("voidDone") : states(state)}
                </StatusTag>
              ),
          },
          isFull && { title: common("actions"), render: actions },
        ]}
      />
      {mapped && <MappingDialog code={mappableCode(mapped)} name={mapped.name} onClose={() => setMapped(undefined)} />}
    </>
  );
}

/** The dosage and the remarks of a line. */
export function Directions({ line }: { line: PrescriptionLine }): ReactNode {
  const language = useLanguage();
  return (
    <>
      {dosageOf(line, language)}
      {line.remarks?.map(({ text_en, text_zh, is_warning }) => (
        <div key={text_en}>
          <Typography.Text {...(is_warning && { type: "danger" })}>
            {printable(language === "en" ? text_en : text_zh)}
          </Typography.Text>
        </div>
      ))}
    </>
  );
}

function ChangeButton({ change, onClick }: { change: LineChange; onClick: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const isPharmacist = useUser().may("post /v1/prescriptions/{id}/resume");
  if (["resume", "lift"].includes(change) && !isPharmacist) return null;
  return (
    <Button type="link" size="small" onClick={onClick}>
      {t(change)}
    </Button>
  );
}

/** Returns the line's first code that names neither a product itself nor a whole class of medicines. */
const mappableCode = ({ codes }: PrescriptionLine): PrescriptionLine["codes"][number] | undefined =>
  codes.find(({ system }) => !/whocc\.no\/atc$|^https:\/\/id\.gs1\.org|^urn:medproof:/.test(system));
