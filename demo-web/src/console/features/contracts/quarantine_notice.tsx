import { Alert } from "antd";
import { type ReactNode, useEffect, useState } from "react";
import { useLocation } from "react-router";
import { apiEvents } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { MESSAGES as SHARED } from "../../components/messages.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Says that a contract quarantined packs of the user's request, until the user closes it. Goods-in says so in its own result. */
export function QuarantineNotice(): ReactNode {
  const [t, shared, common] = [useMessages(MESSAGES), useMessages(SHARED), useMessages(COMMON)];
  const [user, isReceiving] = [useUser(), useLocation().pathname === "/receive"];
  const [isShown, setShown] = useState(false);
  useEffect(() => {
    if (isReceiving) return undefined;
    const show = (): void => setShown(true);
    apiEvents.addEventListener("quarantined", show);
    return () => apiEvents.removeEventListener("quarantined", show);
  }, [isReceiving]);
  const action = user.may("get /v1/alerts") && (
    <LinkButton size="small" to="/alerts?source=contract">
      {t("showAlerts")}
    </LinkButton>
  );
  return (
    isShown && (
      <Alert
        type="warning"
        showIcon
        title={shared("contractQuarantine")}
        description={shared("contractQuarantineDetail")}
        action={action}
        closable={{ closeIcon: true, "aria-label": common("close"), onClose: () => setShown(false) }}
      />
    )
  );
}
