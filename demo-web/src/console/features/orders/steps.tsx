import { Button, Card, Timeline } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { useMedicineNames, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Code } from "../../components/display.js";
import { useMessages } from "../../i18n/messages.js";
import { CancelShipmentDialog } from "../shipping/cancel_shipment.js";
import { hasGoodsInTransit, type Order, type Step } from "./api.js";
import { rawDocument, readDocument, type ReportedItem, type StepDocument } from "./documents.js";
import { MESSAGES } from "./messages.js";

const KINDS = ["order", "confirmation", "sale", "despatch-advice", "delivery", "discrepancy"] as const;

/** The steps of a trade, oldest first. The sender can cancel a shipment here. */
export function Steps({ steps, order }: { steps: Step[]; order: Order | undefined }): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, memberName] = [useUser(), useMemberNames()];
  const [cancelling, setCancelling] = useState<Step>();
  const mayCancel = (advice: Step): boolean => {
    if (advice.step !== "despatch-advice" || advice.member !== user.member || !user.may("post /v1/packs/ship-cancel"))
      return false;
    if (order) return hasGoodsInTransit(order);
    // Goods that the buyer refused or missed are still in transit after the delivery.
    const last = steps.at(-1);
    return (
      last?.step !== "delivery" &&
      (last === undefined || readDocument(last).withdrawn !== readDocument(advice).codes.length)
    );
  };
  const shown = steps.filter(({ trade }) => !trade.startsWith(STATEMENT_PREFIX));
  const items = shown.map((step) => {
    const document = readDocument(step);
    const kind = document.isCancellation
      ? "cancellation"
      : document.withdrawn
        ? "withdrawal"
        : document.isCreditNote
          ? "creditNote"
          : (KINDS.find((name) => name === step.step) ?? "other");
    return {
      key: step.index,
      color: step.step === "discrepancy" ? "red" : "gray",
      content: (
        <>
          <strong>{t(`step.${kind}`)}</strong>{" "}
          <span className="secondary">
            {step.day} · {memberName(step.member)}
            {!order && ` → ${memberName(step.counterparty)}`}
          </span>
          {kind !== "order" && <Details step={step} document={document} />}
          {mayCancel(step) && (
            <Button size="small" danger onClick={() => setCancelling(step)}>
              {t("cancelShipment")}
            </Button>
          )}
        </>
      ),
    };
  });
  return (
    <Card size="small" title={<h2>{t("steps")}</h2>}>
      <Timeline items={items} />
      {cancelling && <CancelShipmentDialog advice={cancelling} onClose={() => setCancelling(undefined)} />}
    </Card>
  );
}

function Details({ step, document }: { step: Step; document: StepDocument }): ReactNode {
  const t = useMessages(MESSAGES);
  const { lines, note, advised, arrived, codes, withdrawn, missing, over, misaligned } = document;
  const nameOf = useMedicineNames(lines.map(({ product }) => product));
  const raw = rawDocument(step);
  if (raw === null) return <div className="secondary">{t("documentElsewhere")}</div>;
  const facts = [
    ...lines.map(({ product, packs }) => t("linePacks", { name: nameOf(product), count: packs })),
    codes.length > 0 && t("itemsShipped", { count: codes.length }),
    withdrawn !== undefined && t("itemsWithdrawn", { count: withdrawn }),
    advised !== undefined && arrived !== undefined && t("arrivedOf", { arrived, advised }),
    note !== undefined && printable(note),
  ].filter((fact) => fact !== false);
  const isUnderstood = facts.length + missing.length + over.length + misaligned.length > 0 || document.isCancellation;
  return (
    <div>
      {facts.map((fact, index) => (
        <div key={index}>{fact}</div>
      ))}
      <ItemList title={t("missingCount", { count: missing.length })} items={missing} />
      <ItemList title={t("overCount", { count: over.length })} items={over} />
      <ItemList title={t("misalignedCount", { count: misaligned.length })} items={misaligned} />
      {!isUnderstood && (
        <details>
          <summary>{t("rawDocument")}</summary>
          <Code>{JSON.stringify(raw)}</Code>
        </details>
      )}
    </div>
  );
}

/** Packs and cases, folded under `title` and grouped by medicine and batch. */
export function ItemList({ title, items }: { title: string; items: readonly ReportedItem[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const nameOf = useMedicineNames(items.flatMap(({ product }) => product ?? []));
  const groups = new Map<string, string[]>();
  for (const { product, lot, serial, sscc } of items) {
    const name = [
      product === undefined ? t("case") : printable(nameOf(product)),
      lot && t("batchNamed", { lot: printable(lot) }),
    ]
      .filter(Boolean)
      .join(" · ");
    const serials = groups.get(name) ?? [];
    serials.push(serial ?? sscc ?? "");
    groups.set(name, serials);
  }
  if (items.length === 0) return null;
  return (
    <details open={items.length <= MAX_UNFOLDED}>
      <summary>{title}</summary>
      {[...groups].map(([name, serials]) => (
        <div key={name}>
          {serials.length} × {name}
          <div className="secondary">
            <Code>{serials.join(" ")}</Code>
          </div>
        </div>
      ))}
    </details>
  );
}

const MAX_UNFOLDED = 6;
/** The start of the ID of a step with a party's counted goods. Those have a table of their own. */
const STATEMENT_PREFIX = "636f756e74656431";
