import type { Assessment, CheckOptions, Choice, MedProof } from "@medproof/verify/wechat";
import { AbortController } from "@medproof/verify/wechat";
import { connect, isWrongBatch } from "../../connection";
import type { Entry } from "../../navigation";
import { findRecalled, updateRecalled } from "./recalled";

/** The data that the answer page renders. */
export interface CheckState {
  answer: Assessment | null;
  /** The answer for the batch that the person has typed. */
  compared: Assessment | null;
  isBatchWrong: boolean;
  isBusy: boolean;
  hasFailed: boolean;
}

/** Starts to check one code, and calls `render` with each new state until `close`. */
export function startCheck({ scan, typed }: Entry, render: (state: CheckState) => void) {
  const closing = new AbortController();
  const { signal } = closing;
  // One long timer would be late after the phone has slept.
  const timer = setInterval(expire, 1_000);
  let state: CheckState = { answer: null, ...UNCOMPARED, isBusy: false, hasFailed: false };
  let code = scan;
  let batch = "";
  let medproof: MedProof | undefined;

  function update(change: Partial<CheckState>): void {
    state = { ...state, ...change };
    if (change.answer) updateRecalled(code, change.answer);
    if (!signal.aborted) render(state);
  }

  async function run(call: (connected: MedProof) => Promise<Assessment>): Promise<void> {
    if (state.isBusy) return;
    update({ ...UNCOMPARED, isBusy: true, hasFailed: false });
    try {
      medproof = medproof ?? (await connect());
      update({ answer: await call(medproof), isBusy: false });
    } catch (error) {
      if (!signal.aborted) fail(error);
    }
  }

  /** Reports a fault of the verifier or its settings. A warning stays on the screen; a calm answer does not. */
  function fail(error: unknown): void {
    console.error(error);
    update({ answer: state.answer?.expiresAt ? null : state.answer, isBusy: false, hasFailed: true });
  }

  function check(): void {
    const answer = state.answer ?? findRecalled(code);
    const onVerdict = (early: Assessment): void => update({ answer: early });
    const options: CheckOptions = { typed, ...answer?.replies, facts: answer?.facts, signal, onVerdict };
    void run((connected) => connected.check(answer?.scan ?? code, options));
  }

  function reply(choice: Choice): void {
    const { answer } = state;
    if (!answer || state.isBusy) return;
    // The person may choose the wrong reading, so its recall must not be stored under the scanned code.
    code = choice.scan ?? code;
    void run((connected) => connected.reply(answer, choice, { signal }));
  }

  /** Compares a typed batch. `null` removes the result. */
  function compare(text: string | null): void {
    if (text === null || !medproof || !state.answer) return update(UNCOMPARED);
    batch = text;
    try {
      update({ compared: medproof.assessBatch(state.answer, batch), isBatchWrong: false });
    } catch (error) {
      update({ compared: null, isBatchWrong: isWrongBatch(error), hasFailed: !isWrongBatch(error) });
    }
  }

  /** Lets the verifier decide whether a calm answer still holds. */
  function expire(): void {
    if (state.compared?.expiresAt) compare(batch);
    if (!medproof || !state.answer?.expiresAt) return;
    try {
      const answer = medproof.assess(state.answer);
      if (answer.tone !== state.answer.tone) update({ answer });
    } catch (error) {
      fail(error);
    }
  }

  function close(): void {
    clearInterval(timer);
    closing.abort();
  }

  check();
  return { check, reply, compare, expire, close };
}

const UNCOMPARED = { compared: null, isBatchWrong: false };
