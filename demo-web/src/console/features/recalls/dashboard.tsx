// The recalls' banner and card on the dashboard.

import { useQuery } from "@tanstack/react-query";
import { Alert, Card, Flex } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { localName } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { formatDate } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { isRecalled } from "./api.js";
import { casesQuery, type RecallCase } from "./cases.js";
import { kindName, useCauseNames } from "./labels.js";
import { MESSAGES } from "./messages.js";
import { ProgressBars } from "./progress.js";

/** Returns the unfinished recalls. The to-do list reports a failure to load them. */
function useUnfinished(): (RecallCase & NonNullable<RecallCase["progress"]>)[] {
  const { data = [] } = useQuery({ ...casesQuery(useUser(), useLanguage()), refetchInterval: REFRESH_MS });
  return data.flatMap((recall) =>
    recall.progress && isRecalled(recall.state) ? { ...recall, ...recall.progress } : [],
  );
}

/** The most serious recall that still has packs on the member's shelves, or patients to contact. */
export function RecallBanner(): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const causeOf = useCauseNames();
  const [first, ...more] = useUnfinished().filter(({ own, toTrace }) => own.open + own.unreached + toTrace > 0);
  if (!first) return null;
  const { name, path, state, order, own, toTrace } = first;
  const sentences = [
    causeOf(order) && t("sentence", { text: causeOf(order) }),
    order?.issuer && t("issuedBy", { name: localName(order.issuer, language), date: formatDate(order.timeMs) }),
    own.open > 0 && t("packsOpen", { count: own.open }),
    own.unreached > 0 && t("patientsOpen", { count: own.unreached }),
    toTrace > 0 && t("withoutPatient", { count: toTrace }),
  ];
  return (
    <Alert
      type="error"
      showIcon
      title={<strong>{t("title", { kind: kindName(t, state, order?.severity), name })}</strong>}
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
        <LinkButton type="primary" danger to={path}>
          {t("openRecall")}
        </LinkButton>
      }
    />
  );
}

/** The progress of the most serious recalls that are not complete. */
export function RecallProgressCard(): ReactNode {
  const t = useMessages(MESSAGES);
  const rows = useUnfinished().filter(({ all, toTrace }) => all.open + all.unconfirmed + all.unreached + toTrace > 0);
  if (rows.length === 0) return null;
  return (
    <Card size="small" title={<h2>{t("progress")}</h2>}>
      <Flex vertical gap="small">
        {rows.slice(0, MAX_ROWS).map(({ name, path, all }) => (
          <div key={path}>
            <Link to={path}>{name}</Link>
            <ProgressBars summary={all} />
          </div>
        ))}
        {rows.length > MAX_ROWS && <Link to="/recalls">{t("moreRecalls", { count: rows.length - MAX_ROWS })}</Link>}
      </Flex>
    </Card>
  );
}

const MAX_ROWS = 3;
const REFRESH_MS = 60_000;
