// The recalls' banner, card and tasks on the dashboard.

import { queryOptions, useQuery } from "@tanstack/react-query";
import { Alert, Card, Flex } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import type { Schema } from "../../api/client.js";
import { localName, queryClient } from "../../api/queries.js";
import { type User, useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import type { Todo } from "../../feature.js";
import { formatDate } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { READ_PATIENTS } from "../patients/api.js";
import { isRecalled, loadRecallRows, READ_PROGRESS, type RecallRow } from "./api.js";
import { summarise, summariseOwn } from "./counts.js";
import { kindName, rowMedicine, scopeName, useCauseNames } from "./labels.js";
import { MESSAGES } from "./messages.js";
import { ProgressBars } from "./progress.js";

type LoadedRow = RecallRow & { progress: Schema<"RecallProgress"> };

function isUnfinished({ holders }: Schema<"RecallProgress">): boolean {
  const { open, unreached, setAside, unconfirmed } = summarise(holders);
  return open + unreached + setAside + unconfirmed > 0;
}

const unfinishedQuery = (user: User) =>
  queryOptions({ queryKey: ["recalls-unfinished"], queryFn: () => loadRecallRows(user, isUnfinished) });

/** Returns the unfinished recalls, the most serious first. The to-do list reports a failure to load them. */
function useUnfinished(): LoadedRow[] {
  const user = useUser();
  const { data = [] } = useQuery({ ...unfinishedQuery(user), refetchInterval: REFRESH_MS });
  const rank = ({ recall }: RecallRow): number => recall?.order?.severity || 4;
  return data
    .filter((row): row is LoadedRow => row.progress !== undefined && isRecalled(row.state))
    .toSorted((a, b) => rank(a) - rank(b));
}

/** The most serious recall that still has packs on the member's shelves, or patients to contact. */
export function RecallBanner(): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, language, causeOf] = [useUser(), useLanguage(), useCauseNames()];
  const [row, ...more] = useUnfinished()
    .map((found) => ({ ...found, own: summariseOwn(found.progress, user.member) }))
    .filter(({ own }) => own.open + own.unreached > 0);
  if (!row) return null;
  const { scope, state, recall, own } = row;
  const order = recall?.order;
  const sentences = [
    causeOf(order) && t("sentence", { text: causeOf(order) }),
    order?.issuer && t("issuedBy", { name: localName(order.issuer, language), date: formatDate(order.timeMs) }),
    own.open > 0 && t("packsOpen", { count: own.open }),
    own.unreached > 0 && t("patientsOpen", { count: own.unreached }),
  ];
  return (
    <Alert
      type="error"
      showIcon
      title={
        <strong>
          {t("title", {
            kind: kindName(t, state, order?.severity),
            name: scopeName(t, rowMedicine(row, language), scope),
          })}
        </strong>
      }
      description={
        <>
          {sentences.filter(Boolean).join(language === "en" ? " " : "")}
          {more.length > 0 && (
            <div>
              <Link to="/recalls?tab=own">{t("moreRecalls", { count: more.length })}</Link>
            </div>
          )}
        </>
      }
      action={
        <LinkButton type="primary" danger to={paths.recall(scope.product, scope.lot)}>
          {t("openRecall")}
        </LinkButton>
      }
    />
  );
}

/** The progress of the most serious recalls that are not complete. */
export function RecallProgressCard(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const rows = useUnfinished()
    .map((row) => ({ ...row, summary: summarise(row.progress.holders) }))
    .filter(({ summary }) => summary.open + summary.unconfirmed + summary.unreached > 0);
  if (rows.length === 0) return null;
  return (
    <Card size="small" title={<h2>{t("progress")}</h2>}>
      <Flex vertical gap="small">
        {rows.slice(0, MAX_ROWS).map((row) => {
          const path = paths.recall(row.scope.product, row.scope.lot);
          return (
            <div key={path}>
              <Link to={path}>{scopeName(t, rowMedicine(row, language), row.scope)}</Link>
              <ProgressBars summary={row.summary} />
            </div>
          );
        })}
        {rows.length > MAX_ROWS && <Link to="/recalls">{t("moreRecalls", { count: rows.length - MAX_ROWS })}</Link>}
      </Flex>
    </Card>
  );
}

/** Lists the open steps of each recall. Staff who cannot see the stock get the recent recalls instead. */
export async function loadRecallTodos(user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  return (await queryClient.fetchQuery(unfinishedQuery(user))).flatMap((row) => {
    const { scope, state, progress, recall } = row;
    const [name, path, sinceMs] = [
      scopeName(t, rowMedicine(row, language), scope),
      paths.recall(scope.product, scope.lot),
      recall?.order?.timeMs,
    ];
    const todo = (severity: Todo["severity"], task: keyof typeof MESSAGES, count = 1, to = path): Todo[] =>
      count > 0
        ? [
            {
              severity,
              kind: kindName(t, state),
              task: t(task, { name, count }),
              path: to,
              ...(sinceMs !== undefined && { sinceMs }),
            },
          ]
        : [];
    if (!user.may(READ_PROGRESS))
      return sinceMs === undefined || Date.now() - sinceMs < RECENT_MS ? todo("warning", "todoRecent") : [];
    if (!progress) return todo("warning", "todoUnknown");
    const own = summariseOwn(progress, user.member);
    if (!isRecalled(state)) return own.open > 0 ? todo("warning", "todoRecent") : [];
    const urgent = [
      ...todo("error", "todoQuarantine", own.open),
      ...(user.may(READ_PATIENTS) ? todo("error", "todoCall", own.unreached, `${path}?tab=patients`) : []),
    ];
    return [
      // The menu's badge counts recalls, not their steps.
      ...urgent.map((step, index) => ({ ...step, count: index === 0 ? 1 : 0 })),
      ...todo("info", "todoReturn", own.setAside),
      ...todo("warning", "todoHolders", summarise(progress.holders).open - own.open),
    ];
  });
}

const MAX_ROWS = 3;
const REFRESH_MS = 60_000;
const RECENT_MS = 14 * 24 * 3_600_000;
