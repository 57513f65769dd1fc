// The rules of one line and the goods that they match, in the preview and on the letter's page.

import { Alert, Flex } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../../api/client.js";
import { medicineName, productCode } from "../../../api/queries.js";
import { DataTable } from "../../../components/data_table.js";
import { Code, StatusTag } from "../../../components/display.js";
import { COMMON } from "../../../i18n/common.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { quantityColumn } from "../../stock/columns.js";
import { DOUBTS } from "../messages.js";
import { hasOpenOffers } from "./api.js";
import { joinList, rulesText } from "./labels.js";
import { MESSAGES } from "./messages.js";

type Batch = Schema<"MatchedBatch">;

interface LineMatchesProps {
  line: Schema<"LetterLine">;
  matches: Schema<"LineMatches">;
  medicineActions: (medicine: Schema<"MatchedMedicine">) => ReactNode;
  batchActions?: (batch: Batch) => ReactNode;
}

/** Shows a line as the node understands it. */
export function LineMatches({ line, matches, medicineActions, batchActions }: LineMatchesProps): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const { medicines, batches } = matches;
  const unknown = matches.unknown_batches.map((text) =>
    text.replace(/^SN:(.+)/, (_, serial: string) => t("rule.serial", { serial })),
  );
  const hasQuestion = medicines.some(({ relation }) => relation === "possible");
  return (
    <Flex vertical gap="small" className="letter-text">
      {line.rules.length > 0 && (
        <div>
          <strong>{t("rules", { count: line.rules.length })}</strong> {rulesText(line.rules, language)}
        </div>
      )}
      {line.is_unconfirmed && line.rules.length > 1 && <Alert type="warning" showIcon title={t("several-batches")} />}
      {line.products.length === 0 && <Alert type={hasQuestion ? "info" : "warning"} showIcon title={t("noCode")} />}
      {matches.is_nameless && <Alert type="warning" showIcon title={t("noName")} />}
      {hasOpenOffers(matches) && <Alert type="error" showIcon title={t("checkOffered")} />}
      {medicines.map((medicine) => (
        <Flex key={medicine.product} className="letter-medicine" gap="small" align="center" wrap>
          <StatusTag tone={RELATION_TONES[medicine.relation]}>
            {t(medicine.is_unidentified ? "unidentified" : `relation.${medicine.relation}`)}
          </StatusTag>
          <MedicineFacts medicine={medicine} />
          {medicineActions(medicine)}
        </Flex>
      ))}
      {batches.length > 0 && <BatchTable batches={batches} medicines={medicines} actions={batchActions} />}
      {batches.length === 0 && !hasOpenOffers(matches) && line.rules.length > 0 && <div>{t("noBatches")}</div>}
      {unknown.length > 0 && (
        <div className="secondary">
          {t("unknownBatches", { count: unknown.length, text: joinList(unknown, language) })}
        </div>
      )}
    </Flex>
  );
}

/** The details that tell one pack size or maker from another. */
export function MedicineFacts({ medicine }: { medicine: Schema<"MatchedMedicine"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const { info, product } = medicine;
  const facts = info
    ? [medicineName(medicine, language), info.pack_size, info.holder, info.approval_number]
    : [t("unknownCode")];
  return (
    <span>
      {printable(facts.filter(Boolean).join(" · "))} · <Code>{productCode(product)}</Code>
    </span>
  );
}

function BatchTable({
  batches,
  medicines,
  actions,
}: {
  batches: Batch[];
  medicines: Schema<"MatchedMedicine">[];
  actions: LineMatchesProps["batchActions"];
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const doubts = useMessages(DOUBTS);
  const language = useLanguage();
  const names = new Map(medicines.map((medicine) => [medicine.product, medicineName(medicine, language)]));
  const rank = ({ doubt, on_hand }: Batch): number => (doubt ? 0 : on_hand.value > 0 ? 1 : 2);
  const match = ({ doubt, serials }: Batch): ReactNode => (
    <>
      {doubt ? (
        <StatusTag tone="warning">{doubts(doubt)}</StatusTag>
      ) : (
        <StatusTag tone="error">{t(serials.length > 0 ? "someSerials" : "relation.named")}</StatusTag>
      )}
      {serials.length > 0 && <div>{t("rule.serial", { serial: joinList(serials, language) })}</div>}
    </>
  );
  return (
    <DataTable<Batch>
      rows={batches.toSorted((a, b) => rank(a) - rank(b))}
      rowKey={({ product, lot }) => `${product} ${lot}`}
      empty=""
      hasCard={false}
      hasFilter={false}
      pageSize={10}
      tableProps={{ size: "small" }}
      columns={[
        {
          title: common("batch"),
          value: ({ lot }) => lot,
          render: ({ lot, printed_lot }) => <Code>{printed_lot ?? lot}</Code>,
        },
        names.size > 1 && { title: common("medicine"), value: ({ product }) => names.get(product) },
        { title: common("productCode"), value: ({ product }) => productCode(product) },
        { title: common("expiry"), value: ({ expiry }) => expiry },
        quantityColumn(t("onHand"), ({ on_hand }) => on_hand),
        batches.some(({ packs_elsewhere }) => packs_elsewhere !== null) && {
          title: t("elsewhere"),
          align: "right",
          value: ({ packs_elsewhere }) => packs_elsewhere,
        },
        { title: t("match"), render: match },
        actions !== undefined && { title: common("actions"), render: actions },
      ]}
    />
  );
}

const RELATION_TONES = { named: "error", possible: "warning", offered: "warning", excluded: "neutral" } as const;
