import { Alert } from "antd";
import { type ReactNode, useEffect, useState } from "react";
import { apiEvents } from "../../api/client.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Warns about moved goods that cannot be told from a recalled medicine, until the user closes it. */
export function UnidentifiedNotice(): ReactNode {
  const title = useMessages(MESSAGES)("movedUnidentified");
  const close = useMessages(COMMON)("close");
  const [isShown, setShown] = useState(false);
  useEffect(() => {
    const show = (): void => setShown(true);
    apiEvents.addEventListener("unidentified", show);
    return () => apiEvents.removeEventListener("unidentified", show);
  }, []);
  const closable = { closeIcon: true, "aria-label": close, onClose: () => setShown(false) };
  return isShown && <Alert type="warning" showIcon title={title} closable={closable} />;
}
