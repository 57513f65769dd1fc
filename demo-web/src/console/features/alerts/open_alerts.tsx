import { useQuery } from "@tanstack/react-query";
import { Alert } from "antd";
import type { ReactNode } from "react";
import { LinkButton } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { isOpen, loadAlerts } from "./api.js";
import { kindOf } from "./kinds.js";
import { MESSAGES } from "./messages.js";

/** Warns if one of the newest alerts is about this pack and still open. A copied pack has a flawless history. */
export function OpenAlerts({ product, serial }: { product: string; serial: string }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const query = useQuery({ queryKey: ["newest-alerts"], queryFn: () => loadAlerts({ most: String(MAX_ALERTS) }) });
  const alert = query.data?.alerts.find(
    (one) => isOpen(one) && one.subjects.some((subject) => subject.product === product && subject.serial === serial),
  );
  if (!alert) return <ErrorAlert error={query.error} />;
  const title = t("openAlert", { title: translate(kindOf(alert).title, language) });
  return (
    <Alert
      type="warning"
      showIcon
      title={title}
      action={<LinkButton to={paths.alert(alert.id)}>{t("showAlert")}</LinkButton>}
    />
  );
}

const MAX_ALERTS = 100;
