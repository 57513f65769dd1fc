// Combines the node's preview and its comparison with the despatch advices into one finding for each line.

import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useEffect, useRef } from "react";
import type { Answered } from "../../../shared/hospital/node.js";
import { api, body, type Schema } from "../../api/client.js";
import { isObjection } from "../../api/override.js";
import { loadMedicines } from "../../api/queries.js";
import { useDebounced } from "../../components/debounce.js";
import type { Tone } from "../../components/display.js";
import { playSound } from "../../scanner/sounds.js";
import { loadOrder, type Order, useOrder } from "../orders/api.js";
import { type Despatch, type Difference, type Match, matchDespatches } from "./despatches.js";
import { type Draft, isCounted, type Line, toDeliveryLines } from "./draft.js";

/** The effect of each finding: the line is received, needs no action, must be completed first, or is set aside. */
export const FINDINGS = {
  ready: { effect: "receive", tone: "success" },
  record: { effect: "receive", tone: "info" },
  quarantine: { effect: "receive", tone: "warning" },
  covered: { effect: "none", tone: "neutral" },
  outsideCase: { effect: "none", tone: "neutral" },
  inStock: { effect: "none", tone: "warning" },
  incomplete: { effect: "block", tone: "warning" },
  lookalike: { effect: "block", tone: "warning" },
  needsCase: { effect: "block", tone: "warning" },
  emptyCase: { effect: "block", tone: "warning" },
  otherOrder: { effect: "block", tone: "warning" },
  surplus: { effect: "reject", tone: "warning" },
  doubtful: { effect: "reject", tone: "warning" },
  contract: { effect: "reject", tone: "error" },
  mismatched: { effect: "reject", tone: "error" },
  suspect: { effect: "reject", tone: "error" },
  refused: { effect: "reject", tone: "error" },
} as const satisfies Record<string, { effect: string; tone: Tone }>;

export type Finding = keyof typeof FINDINGS;

export interface CheckedLine extends Match {
  line: Line;
  finding: Finding;
  preview?: Schema<"LinePreview"> | undefined;
  problem?: Answered | undefined;
  isNewMedicine: boolean;
}

export interface Check {
  lines: CheckedLine[];
  despatches: Despatch[];
  /** The open orders that expect these goods, if none is chosen. */
  openOrders: Order[];
}

/** Returns the lines whose finding has this effect. */
export const withEffect = (
  lines: readonly CheckedLine[],
  effect: (typeof FINDINGS)[Finding]["effect"],
): CheckedLine[] => lines.filter(({ finding }) => FINDINGS[finding].effect === effect);

/** Returns the order's name for a request, unless the node cannot compare goods with it. */
export const orderReference = (order: Pick<Order, "id" | "number" | "comparison"> | null | undefined): string | null =>
  order && order.comparison !== "not-compared" ? (order.number ?? order.id) : null;

/** Previews a delivery. A doubt that the user can confirm hides the line's further questions, so those are fetched too. */
async function loadPreview(delivery: Schema<"NewDelivery">): Promise<Schema<"DeliveryPreview">> {
  const preview = await body(api.POST("/v1/goods-in/preview", { body: delivery }));
  if (!preview.lines.some((line) => problemOf(line)?.is_confirmable)) return preview;
  const confirmed = await body(api.POST("/v1/goods-in/preview", { body: { ...delivery, confirmed: true } }));
  const lines = confirmed.lines.map((line, index) => {
    const isQuestion = ["request.same-medicine", "request.goods-details"].includes(problemOf(line)?.type ?? "");
    return isQuestion ? line : { ...line, problem: preview.lines[index]?.problem };
  });
  return { ...preview, lines };
}

const problemOf = (line: Schema<"LinePreview"> | undefined): Answered | undefined => line?.problem ?? undefined;

async function checkDelivery(draft: Draft, order: Order | undefined): Promise<Check> {
  const { lines } = draft;
  if (lines.length === 0) return { lines: [], despatches: [], openOrders: [] };
  const { lines: previews, open_orders: numbers } = await loadPreview({
    order: orderReference(order),
    lines: toDeliveryLines(lines, draft),
  });
  const mayBeShipped = (line: Line, index: number): boolean =>
    !isCounted(line) && previews[index]?.action !== "record" && !previews[index]?.missing.length;
  const [{ despatches, matches }, known, openOrders] = await Promise.all([
    matchDespatches(lines.filter(mayBeShipped)),
    loadMedicines(previews.flatMap(({ product }) => product ?? [])),
    Promise.all(numbers.slice(0, MAX_SUGGESTIONS).map(loadOrder)),
  ]);
  const cases = new Set(lines.map((line) => line.case));
  const checked = lines.map((line, index): CheckedLine => {
    const [preview, { advice, difference } = {}] = [previews[index], matches.get(line.id)];
    const previewed = problemOf(preview);
    const differing = relevant(difference, advice);
    // A contract's refusal can be overridden, so it must not hide another problem.
    const problem = isObjection(previewed) ? (differing ?? previewed) : (previewed ?? differing);
    const facts = {
      line,
      preview,
      advice,
      difference,
      problem,
      isNewMedicine: typeof preview?.product === "string" && !known.has(preview.product),
    };
    const shippedUnder = despatches.find((despatch) => despatch.advice === advice)?.order;
    if (order && shippedUnder && shippedUnder.id !== order.id) return { ...facts, finding: "otherOrder" };
    return { ...facts, finding: !problem && cases.has(line.reading.sscc ?? "") ? "outsideCase" : classify(facts) };
  });
  return { lines: checked, despatches, openOrders };
}

/** Returns a difference if it prevents receiving. Goods can be on their way without a despatch advice. */
function relevant(difference: Difference | undefined, advice: string | undefined): Answered | undefined {
  if (difference?.type?.startsWith("node.item.")) return undefined;
  return advice !== undefined ? difference : undefined;
}

function classify({ preview, problem, advice, difference, isNewMedicine }: Omit<CheckedLine, "finding">): Finding {
  const type = problem?.type ?? "";
  if (advice && difference?.type === "node.item.twice" && (!problem || type === "request.scan-case")) return "covered";
  // Without a pack size, the node would record each pack as a single dose.
  if (
    isNewMedicine &&
    !preview?.medicine?.pack_size &&
    (!problem || isObjection(problem) || type.startsWith("request.order."))
  )
    return "incomplete";
  if (isObjection(problem)) return "contract";
  if (problem?.is_confirmable) return "doubtful";
  if (problem) return PROBLEMS.find(([pattern]) => pattern.test(type))?.[1] ?? "refused";
  if (!preview) return "refused";
  if (preview.quarantine) return "quarantine";
  return preview.action === "in-stock" ? "inStock" : preview.action === "record" ? "record" : "ready";
}

const PROBLEMS: [RegExp, Finding][] = [
  [/^request\.goods-details$/, "incomplete"],
  [/^request\.same-medicine$/, "lookalike"],
  [/^request\.scan-case$/, "needsCase"],
  [/^request\.outside-case$/, "emptyCase"],
  [/^request\.order\./, "surplus"],
  [/^agreement\./, "mismatched"],
  [/holder\.other|pack\.absent|dispensed|stolen|stock\.suspect/, "suspect"],
];

/** The latest check of a draft. While `isCurrent` is false, it lacks the newest changes. */
export interface LiveCheck {
  check: Check | undefined;
  order: Order | undefined;
  isCurrent: boolean;
  error: unknown;
  retry: () => void;
}

/** Checks the draft after each change, and sounds the result of new scans. */
export function useCheck(draft: Draft): LiveCheck {
  const { lines, medicines, sameAs, order: orderId } = draft;
  const order = useOrder(orderId);
  const input = JSON.stringify([lines, medicines, sameAs, orderId]);
  const settled = useDebounced(input, DEBOUNCE_MS);
  const query = useQuery({
    queryKey: ["delivery-check", input],
    queryFn: () => checkDelivery(draft, order.data),
    enabled: settled === input && (orderId === undefined || order.isSuccess),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const error = order.error ?? query.error;
  const isCurrent = query.isSuccess && !query.isPlaceholderData && !error;
  useSounds(lines, isCurrent ? query.data : undefined);
  return {
    check: query.data,
    order: order.data,
    isCurrent,
    error,
    retry: () => void (order.isError ? order : query).refetch(),
  };
}

function useSounds(lines: readonly Line[], check: Check | undefined): void {
  const heard = useRef(new Set(lines.map(({ code }) => code)));
  useEffect(() => {
    if (!check) return;
    const tones: Tone[] = check.lines
      .filter(({ line }) => !heard.current.has(line.code))
      .map(({ finding }) => FINDINGS[finding].tone);
    heard.current = new Set(check.lines.map(({ line }) => line.code));
    if (tones.length > 0)
      playSound(tones.includes("error") ? "refusal" : tones.includes("warning") ? "warning" : "success");
  }, [check]);
}

const DEBOUNCE_MS = 120;
const MAX_SUGGESTIONS = 3;
