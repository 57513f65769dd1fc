import { Button, Modal } from "antd";
import { type ReactNode, useEffect } from "react";
import { useBlocker } from "react-router";
import { useMessages } from "../i18n/messages.js";
import { MESSAGES } from "./scan_messages.js";

/** Asks before the user leaves the page or closes the tab. Render it while there is unsaved work, and only one at a time. */
export function LeaveGuard({ onDiscard }: { onDiscard?: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const blocker = useBlocker(({ currentLocation, nextLocation }) => currentLocation.pathname !== nextLocation.pathname);
  useEffect(() => {
    const warn = (event: Event): void => event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, []);
  if (blocker.state !== "blocked") return null;
  const leave = (): void => {
    blocker.proceed();
    onDiscard?.();
  };
  return (
    <Modal
      open
      title={t("leaveTitle")}
      onCancel={() => blocker.reset()}
      footer={[
        <Button key="leave" danger onClick={leave}>
          {t("leave")}
        </Button>,
        <Button key="stay" type="primary" onClick={() => blocker.reset()}>
          {t("stay")}
        </Button>,
      ]}
    >
      {t("leaveDetail")}
    </Modal>
  );
}
