// The recalls' tasks on the dashboard.

import { localName, queryClient } from "../../api/queries.js";
import type { User } from "../../auth/user.js";
import type { Todo } from "../../feature.js";
import { formatDate } from "../../i18n/format.js";
import type { Language } from "../../i18n/language.js";
import { translator } from "../../i18n/messages.js";
import { isRecalled, READ_PROGRESS } from "./api.js";
import { casesQuery, type RecallCase } from "./cases.js";
import { kindName } from "./labels.js";
import { MESSAGES } from "./messages.js";
import { mayListRecipients } from "./recipients.js";

/** Lists the open steps of each recall. Staff who cannot see the stock get the recent recalls instead. */
export async function loadRecallTodos(user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const groups = new Map<string, { name: string; steps: Todo[][] }>();
  for (const recall of await queryClient.fetchQuery(casesQuery(user, language))) {
    const steps = stepsOf(recall, user, language);
    if (steps.length === 0) continue;
    const key = `${originOf(recall)} ${steps[0]?.severity}`;
    const name = localName(recall.order?.issuer ?? {}, language);
    groups.set(key, { name, steps: [...(groups.get(key)?.steps ?? []), steps] });
  }
  return [...groups.values()].flatMap(({ name, steps }) => {
    const first = steps[0]?.[0];
    if (!first || steps.length <= MAX_UNGROUPED) return steps.flat();
    return { ...first, task: t("todoBatches", { name, count: steps.length }), path: "/recalls?tab=own" };
  });
}

/** Returns a key that the batches of another member's letter share. The ledger has them only one by one. */
const originOf = ({ isLetter, order, state, path }: RecallCase): string =>
  isLetter || !order?.issuer
    ? path
    : JSON.stringify([state, order.issuer, order.severity, order.cause, formatDate(order.timeMs)]);

function stepsOf(
  { name, path, state, order, progress, toTrace, toIdentify }: RecallCase,
  user: User,
  language: Language,
): Todo[] {
  const t = translator(MESSAGES, language);
  const shared = { kind: kindName(t, state), ...(order && { sinceMs: order.timeMs }) };
  const todo = (severity: Todo["severity"], task: keyof typeof MESSAGES, count = 1, to = path): Todo[] =>
    count > 0 ? [{ ...shared, severity, task: t(task, { name, count }), path: to }] : [];
  if (!user.may(READ_PROGRESS))
    return !order || Date.now() - order.timeMs < RECENT_MS ? todo("warning", "todoRecent") : [];
  if (!progress) return todo("warning", "todoUnknown");
  const { own, all } = progress;
  if (!isRecalled(state)) return own.open > 0 ? todo("warning", "todoRecent") : [];
  const calls = [
    ...todo("error", "todoCall", own.unreached, `${path}?tab=patients`),
    ...todo("error", "todoTrace", toTrace),
    ...todo("warning", "todoIdentify", toIdentify, `${path}?tab=patients`),
  ];
  const urgent = [...todo("error", "todoQuarantine", own.open), ...(mayListRecipients(user) ? calls : [])];
  return [
    // The menu's badge counts recalls, not their steps.
    ...urgent.map((step, index) => ({ ...step, count: index === 0 ? 1 : 0 })),
    ...todo("info", "todoReturn", own.setAside),
    ...todo("warning", "todoHolders", all.open - own.open),
    ...todo("warning", "todoSilent", all.silent),
  ];
}

const MAX_UNGROUPED = 3;
const RECENT_MS = 14 * 24 * 3_600_000;
