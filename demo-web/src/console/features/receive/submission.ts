// Receives a confirmed delivery. Every request has a fixed idempotency key, so the whole sequence can be repeated.

import { useIsMutating, useMutation } from "@tanstack/react-query";
import { api, body, hasQuarantined, Refusal, type Schema } from "../../api/client.js";
import {
  isObjection,
  objectionsIn,
  objectionsOf,
  type Objection,
  type Override,
  overrideHeaders,
} from "../../api/override.js";
import { useUser } from "../../auth/user.js";
import { actOnItems } from "../../components/item_outcomes.js";
import { parseCode } from "../../scanner/codes.js";
import { playSound } from "../../scanner/sounds.js";
import { recordStep } from "../orders/api.js";
import type { Report } from "../orders/dialogs.js";
import type { ReportedItem } from "../orders/documents.js";
import type { CheckedLine } from "./check.js";
import type { Despatch } from "./despatches.js";
import { type Draft, toDeliveryLines, useDraft } from "./draft.js";

/** A delivery as the user confirmed it, and how far it has got. */
export interface Submission {
  key: string;
  papers: Omit<Schema<"NewDelivery">, "lines">;
  accepted: CheckedLine[];
  rejected: CheckedLine[];
  despatches: Despatch[];
  /** The contracts' objections to this delivery that the user has overridden. */
  override?: Override | undefined;
  /** The refused lines of a received delivery that the user has overridden, until the node has answered. */
  overridden?: CheckedLine[] | undefined;
  /** Set once the node has answered. `accepted` then has only the lines that it received. */
  isReceived?: boolean;
  receipt?: Schema<"GoodsReceipt">;
  /** Set if the node warned that a contract quarantined packs. */
  hasContractQuarantine?: boolean;
  /** The despatches whose senders know that they arrived. */
  acknowledged?: string[];
  /** Set once the senders know that their despatches arrived. */
  isAcknowledged?: boolean;
  isReported?: boolean;
  isQuarantined?: boolean;
}

/** The state of sending the draft's submission. */
export interface Receiving {
  isSending: boolean;
  error: unknown;
  send: (submission: Submission) => void;
  reset: () => void;
}

/** Sends submissions and stores their progress in the draft. After a final refusal that is not a contract's, the draft can be edited again. */
export function useReceiving(): Receiving {
  const [{ medicines }, update] = useDraft();
  const hasGoodsIn = useUser().may("post /v1/goods-in");
  const mutation = useMutation({
    mutationKey: ["receive"],
    mutationFn: async (begun: Submission) => {
      update((draft) => ({ ...draft, submission: begun }));
      const save = (progress: Partial<Submission>): void =>
        update((draft) =>
          draft.submission?.key === begun.key ? { ...draft, submission: { ...draft.submission, ...progress } } : draft,
        );
      if (hasGoodsIn)
        return save({ ...(await receiveAtGoodsIn(begun, medicines)), isReceived: true, isAcknowledged: true });
      if (!begun.isReceived || begun.overridden)
        save({ ...(await receiveShipments(begun)), isReceived: true, overridden: undefined });
      const acknowledged = new Set(begun.acknowledged);
      for (const { advice, sender, advised, arrived } of begun.despatches.filter(
        (despatch) => !acknowledged.has(despatch.advice),
      )) {
        await recordStep(
          { step: "delivery", counterparty: sender, follows: advice, document: { advised, arrived } },
          `${begun.key}-${advice}`,
          begun.override,
        );
        save({ acknowledged: [...acknowledged.add(advice)] });
      }
      save({ isAcknowledged: true });
    },
    onError: (error) => {
      playSound("refusal");
      if (error instanceof Refusal && error.isFinal && objectionsOf(error).length === 0)
        update((draft) => (draft.submission?.isReceived ? draft : { ...draft, submission: undefined }));
    },
  });
  // The request outlives the page, so a page that is opened meanwhile must see it too.
  const isSending = useIsMutating({ mutationKey: ["receive"] }) > 0;
  return { isSending, error: mutation.error, send: mutation.mutate, reset: mutation.reset };
}

/** The part of a submission that contracts refused. */
export interface RefusedPart {
  /** The objections that an override would name. It is empty if no contract stands in the way. */
  objections: Objection[];
  /** The lines to receive, if the rest of the delivery is in stock already. */
  lines: CheckedLine[] | undefined;
}

/** Finds what contracts refused: the request that failed with `error`, or else single lines. */
export function refusedPart(
  { rejected, override, overridden, isAcknowledged }: Submission,
  error: unknown,
): RefusedPart {
  if (objectionsOf(error).length > 0)
    return { objections: objectionsOf(error, override?.objections), lines: overridden };
  // Lines that a preview refused were set aside by choice, when the user confirmed the delivery.
  const lines = rejected.filter(({ preview, problem }) => preview === undefined && isObjection(problem));
  if (lines.length === 0 || overridden || !isAcknowledged) return { objections: [], lines: undefined };
  return {
    objections: objectionsIn(
      lines.map(({ problem }) => problem),
      override?.objections,
    ),
    lines,
  };
}

/** Sends the whole delivery in one request. The node receives the goods, raises the alerts and tells the senders. */
async function receiveAtGoodsIn(
  { key, papers, accepted, rejected, despatches, override }: Submission,
  medicines: Draft["medicines"],
): Promise<Partial<Submission>> {
  const lines = toDeliveryLines(
    accepted.map(({ line }) => line),
    medicines,
  );
  const refused = rejected.filter(({ finding }) => finding !== "doubtful").map(({ line }) => line.code);
  const delivery = { ...papers, lines, refused, advices: despatches.map(({ advice }) => advice) };
  const pending = api.POST("/v1/goods-in", {
    params: { header: { "Idempotency-Key": key } },
    headers: overrideHeaders(override),
    body: delivery,
  });
  return { receipt: await body(pending), hasContractQuarantine: hasQuarantined((await pending).response) };
}

/** Confirms members' shipments, for wholesalers and pharmacies. The node accepts or refuses each item separately. */
async function receiveShipments(submission: Submission): Promise<Partial<Submission>> {
  const {
    key,
    papers: { order, override_reason: reason },
    accepted,
    rejected,
    override,
    overridden,
  } = submission;
  const lines = overridden ?? accepted;
  if (lines.length === 0) return {};
  const params = {
    query: { ...(order && { order }), ...(reason && { override: reason }) },
    header: { "Idempotency-Key": key },
  };
  let hasContractQuarantine = submission.hasContractQuarantine ?? false;
  const outcomes = await actOnItems(await toItems(lines), async (codes) => {
    const pending = api.POST("/v1/packs/receive", { params, headers: overrideHeaders(override), body: codes });
    hasContractQuarantine = hasQuarantined((await pending).response) || hasContractQuarantine;
    return body(pending);
  });
  const answers = new Map(outcomes.map((outcome) => [outcome.code, outcome]));
  const isDone = ({ line }: CheckedLine): boolean => answers.get(line.code)?.result === "done";
  const refused = lines
    .filter((line) => !isDone(line))
    .map((line): CheckedLine => {
      const problem = answers.get(line.line.code)?.answer;
      return { ...line, finding: isObjection(problem) ? "contract" : "refused", problem };
    });
  return {
    accepted: [...(overridden ? accepted : []), ...lines.filter(isDone)],
    rejected: [...rejected.filter(({ line }) => !answers.has(line.code)), ...refused],
    hasContractQuarantine,
  };
}

/** Converts lines to the items of an action on packs. */
export async function toItems(lines: CheckedLine[]): Promise<Parameters<typeof actOnItems>[0]> {
  const parsed = await Promise.all(
    lines.map(async ({ line: { code } }) =>
      (await parseCode(code)).readings.slice(0, 1).map((reading) => ({ code, reading })),
    ),
  );
  return parsed.flat();
}

/** The differences from one despatch, in the form of a discrepancy step's document. */
export interface Findings extends Pick<Despatch, "advised" | "arrived" | "missing"> {
  over: ReportedItem[];
  misaligned: ReportedItem[];
}

/** Returns the unsent report for each despatch that differs. With several senders, nobody knows who sent an unannounced item. */
export function toReports({
  despatches,
  rejected,
  isReceived,
  isReported,
}: Submission): (Report & { findings: Findings })[] {
  if (!isReceived || isReported) return [];
  const describe = ({ line: { reading }, difference }: CheckedLine): ReportedItem => ({
    product: reading.products[0],
    serial: reading.serial ?? undefined,
    sscc: reading.sscc ?? undefined,
    lot: difference?.lot ?? reading.lot ?? undefined,
    ...(difference?.lot_printed !== undefined && {
      lot_printed: difference.lot_printed,
      expiry_printed: difference.expiry_printed,
    }),
  });
  return despatches.flatMap(({ advice, sender, advised, arrived, missing }) => {
    const own = rejected.filter(
      (line) => line.advice === advice || (line.advice === undefined && despatches.length === 1),
    );
    const [misaligned = [], over = []] = [true, false].map((isMismatched) =>
      own.filter(({ finding }) => (finding === "mismatched") === isMismatched).map(describe),
    );
    return missing.length + own.length > 0
      ? [{ counterparty: sender, follows: advice, findings: { advised, arrived, missing, over, misaligned } }]
      : [];
  });
}

/** Returns the mismatched packs of the despatches, until they are in quarantine. One inside a received case is in stock. */
export function toQuarantine({ rejected, isReceived, isQuarantined }: Submission): CheckedLine[] {
  return isReceived && !isQuarantined
    ? rejected.filter(({ finding, advice }) => finding === "mismatched" && advice !== undefined)
    : [];
}

/** Returns true while something is left to send, report or quarantine. */
export const hasOpenTasks = (submission: Submission): boolean =>
  !submission.isAcknowledged ||
  submission.overridden !== undefined ||
  toReports(submission).length + toQuarantine(submission).length > 0;
