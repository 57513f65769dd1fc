import { Alert } from "antd";
import type { ReactNode } from "react";
import { useLocation } from "react-router";
import { LinkButton } from "../../components/display.js";
import { useMessages } from "../../i18n/messages.js";
import { patientName } from "../patients/api.js";
import { isUnsettled } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { DISPENSE_PATH, useDeskState } from "./provider.js";

/** Says on every other page that a round is open or that a dispensing needs attention. */
export function DispensingNotice(): ReactNode {
  const t = useMessages(MESSAGES);
  const { round, lines } = useDeskState();
  const count = lines.filter((line) => line.isPinned || isUnsettled(line)).length;
  if (useLocation().pathname === DISPENSE_PATH || (!round && count === 0)) return null;
  const title = [count > 0 && t("attention", { count }), round && t("paused", { name: patientName(round.patient) })]
    .filter(Boolean)
    .join(" · ");
  return (
    <Alert
      type={count > 0 ? "error" : "warning"}
      showIcon
      title={title}
      action={
        <LinkButton size="small" to={DISPENSE_PATH}>
          {t("resume")}
        </LinkButton>
      }
    />
  );
}
