// The administrator's figures on the dashboard.

import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Figure } from "../../components/display.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { formatBytes, GIGABYTE } from "./problems.js";
import { ACCOUNTS, API_KEYS, HEALTH } from "./queries.js";
import { tabPath } from "./settings_page.js";

/** The numbers of accounts and API keys. */
export function AccessFigures(): ReactNode {
  const t = useMessages(MESSAGES);
  const [accounts, keys] = [useQuery(ACCOUNTS), useQuery(API_KEYS)];
  const closed = accounts.data?.filter((account) => account.is_closed).length ?? 0;
  return (
    <>
      {accounts.isSuccess && (
        <Figure
          label={t("activeAccounts")}
          value={accounts.data.length - closed}
          detail={t("closedAccounts", { count: closed })}
          to={tabPath("staff")}
        />
      )}
      {keys.isSuccess && (
        <Figure
          label={t("validKeys")}
          value={keys.data.filter(({ revoked }) => !revoked).length}
          to={tabPath("keys")}
        />
      )}
    </>
  );
}

/** The age of the last backup, and the free disk space. */
export function HealthFigures(): ReactNode {
  const t = useMessages(MESSAGES);
  const { data, isSuccess } = useQuery(HEALTH);
  if (!isSuccess) return null;
  return (
    <>
      <Figure
        label={t("daysWithoutBackup")}
        {...(data.backup_ms === null
          ? { value: t("noBackup") }
          : { value: data.days_without_backup, detail: formatTime(data.backup_ms) })}
        to={tabPath("health")}
      />
      <Figure
        label={t("freeGigabytes")}
        value={Math.floor(data.free_bytes / GIGABYTE)}
        detail={t("ledgerUses", { size: formatBytes(data.ledger_bytes) })}
        to={tabPath("health")}
      />
    </>
  );
}
