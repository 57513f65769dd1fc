// Collects or returns the stock of a recall, and leaves out other goods.

import { useQueries } from "@tanstack/react-query";
import { Alert } from "antd";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { api, body } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { StatusTag, type Tone } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import type { ScannedItem } from "../../components/scan_list.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { holdPacks, holdQuantities } from "../quarantine/api.js";
import { type Goods, takesItsRow, useGoods } from "../stock/movements/goods.js";
import { type MovementContext, MovementPage } from "../stock/movements/movement_page.js";
import { ReturnForm } from "../stock/movements/return.js";
import { codesOf, isCovered, type Recall, type Scope, scopeOf, useRecall } from "./api.js";
import { scopeName } from "./labels.js";
import { MESSAGES } from "./messages.js";

type Match = "matches" | "mixed" | "differs" | "unchecked";

/** Puts recalled stock on hold, which counts it as collected. */
export function CollectRecalled(): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <MovementPage
      {...useRecallContext("collect")}
      kind="collect"
      fields={() => <p>{t("collectDetail")}</p>}
      sendCounted={(_, location, lines) => holdQuantities({ reason: "recall" }, location, lines)}
      sendPacks={(_, codes) => holdPacks({ reason: "recall" }, codes)}
    />
  );
}

/** Returns recalled stock to a supplier. */
export function ReturnRecalled(): ReactNode {
  return <ReturnForm {...useRecallContext("return")} initialReason={RETURN_FOR_RECALL} />;
}

/** Collects goods for the recall in the address, and offers all of its quantities. */
function useRecallContext(task: "collect" | "return"): MovementContext {
  const t = useMessages(MESSAGES);
  const [params] = useSearchParams();
  const scope = scopeOf(params.get("product") ?? "", params.get("lot"));
  const recall = useRecall(scope);
  const nameOf = useMedicineNames([scope.product]);
  const path = paths.recall(scope.product, scope.lot);
  const goods = useGoods(`${task} ${path}`, {
    heldUnits: task === "collect" ? "excluded" : "separate",
    covers: (batch) => recall.data !== undefined && isCovered(recall.data, batch),
  });
  const matchOf = useMatches(recall.data, goods);
  const count = (wanted: Match): number => goods.list.items.filter((item) => matchOf(item) === wanted).length;
  const unlisted = goods.sources.filter(
    ({ key }) => !goods.lines.some((line) => takesItsRow(line) && line.source.key === key),
  );
  const candidates = unlisted.length > 0 && goods.candidates?.length !== 0 ? unlisted : goods.candidates;
  return {
    goods: { ...goods, candidates, packs: goods.packs.filter((item) => matchOf(item) === "matches") },
    parent: { path, label: scopeName(t, nameOf(scope.product), scope) },
    columns: [
      { title: t("inRecall"), render: (item) => <StatusTag tone={TONES[matchOf(item)]}>{t(matchOf(item))}</StatusTag> },
    ],
    children: (
      <>
        <ErrorAlert error={recall.error} onRetry={() => void recall.refetch()} />
        {count("differs") > 0 && <Alert type="warning" showIcon title={t("leftOut", { count: count("differs") })} />}
        {count("mixed") > 0 && <Alert type="warning" showIcon title={t("caseWarning")} />}
      </>
    ),
  };
}

/** Returns a function that compares a scanned item with the recall. */
function useMatches(recall: Recall | undefined, { list, lines }: Goods): (item: ScannedItem) => Match {
  const cases = list.items.filter(({ reading }) => reading.sscc !== null);
  const results = useQueries({
    queries: cases.map(({ code }) => ({
      queryKey: ["case-contents", code],
      queryFn: () => body(api.GET("/v1/items", { params: { query: { code } } })),
    })),
  });
  return (item) => {
    if (!recall) return "unchecked";
    return item.reading.sscc === null
      ? comparePack(recall, item, lines.find(({ box }) => box?.key === item.key)?.source.lot)
      : compareCase(recall, results[cases.indexOf(item)]?.data?.contents?.batches);
  };
}

function compareCase(recall: Recall, batches: Required<Scope>[] | undefined): Match {
  if (!batches) return "unchecked";
  const { length } = batches.filter((batch) => isCovered(recall, batch));
  return length === 0 ? "differs" : length === batches.length ? "matches" : "mixed";
}

/** Compares a pack by its batch on the ledger, in its code, or as the user read it from the box. */
function comparePack(recall: Recall, { reading, verdict }: ScannedItem, chosenLot: string | undefined): Match {
  const product = reading.products.find((code) => codesOf(recall).includes(code));
  if (!product) return "differs";
  if (recall.scope.lot === undefined) return "matches";
  const lots = [verdict?.axes.lot_ledger, reading.lot, chosenLot].flatMap((lot) => lot ?? []);
  if (lots.length === 0) return "unchecked";
  return lots.some((lot) => isCovered(recall, { product, lot })) ? "matches" : "differs";
}

const TONES: Record<Match, Tone> = { matches: "info", mixed: "warning", differs: "neutral", unchecked: "warning" };

/** The reason for a return, as numbered in docs/reference/events.md. */
const RETURN_FOR_RECALL = 2;
