import { DownOutlined } from "@ant-design/icons";
import { Button, Dropdown } from "antd";
import { type ReactNode, useState } from "react";
import type { Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { ReportDialog } from "../dispense/report_dialog.js";
import { ReversalDialog } from "../dispense/reversal_dialog.js";
import { LeafletButton } from "../leaflets/leaflet_dialog.js";
import { ActionDialog, type ItemDialogProps } from "./action_dialog.js";
import { CorrectBatchDialog } from "./correct_batch_dialog.js";
import { DispenseDialog } from "./dispense_dialog.js";
import { itemStates } from "./display.js";
import { ACTIONS, stateOf } from "./labels.js";
import type { Found, Item } from "./lookup.js";
import { FORM_MESSAGES } from "./messages.js";

type Allowed = Schema<"AllowedItemAction">;

/** The actions that the node allows. A dialog stays open if the page fails to reload, so that its request can be repeated. */
export function ItemActions({ found, name, isCurrent }: { found: Found; name: string; isCurrent: boolean }): ReactNode {
  const [t, language, user] = [useMessages(FORM_MESSAGES), useLanguage(), useUser()];
  const [open, setOpen] = useState<{ allowed: Allowed; item: Item } | "report">();
  const [isCorrecting, setCorrecting] = useState(false);
  const { item, code, reading } = found;
  // One dialog dispenses the whole pack or a part.
  const actions = isCurrent && item ? item.actions.filter(({ action }) => action !== "dispense-partly") : [];
  const isUnusable = item && itemStates(item).some((state) => ["warning", "error"].includes(stateOf(state)[1]));
  const isProminent = ({ action }: Allowed): boolean =>
    actions.length <= 3 ||
    (EVERYDAY.includes(action) && !(action === "quarantine" && item?.state === "quarantined")) ||
    Boolean(isUnusable && DISPOSALS.includes(action));
  const label = ({ action }: Allowed): string => translate(ACTIONS[action][0], language);
  const start = (allowed: Allowed): void => setOpen(item && { allowed, item });
  const others = actions
    .filter((allowed) => !isProminent(allowed))
    .map((allowed) => ({ key: allowed.action, label: label(allowed), onClick: () => start(allowed) }));
  const serial = item?.serial ?? reading?.serial;
  const close = (): void => setOpen(undefined);
  return (
    <>
      {actions.filter(isProminent).map((allowed, index) => (
        <Button
          key={allowed.action}
          type={index === 0 && PRIMARY.includes(allowed.action) ? "primary" : "default"}
          danger={allowed.action === "destroy"}
          onClick={() => start(allowed)}
        >
          {label(allowed)}
        </Button>
      ))}
      {isCurrent && item?.can_correct_batch && <Button onClick={() => setCorrecting(true)}>{t("correctBatch")}</Button>}
      {item?.batch && <LeafletButton medicine={item.batch} lot={item.batch.lot} />}
      {serial && user.may("post /v1/alerts") && <Button onClick={() => setOpen("report")}>{t("report")}</Button>}
      {others.length > 0 && (
        <Dropdown trigger={["click"]} autoFocus menu={{ items: others }}>
          <Button icon={<DownOutlined aria-hidden />} iconPlacement="end">
            {t("more")}
          </Button>
        </Dropdown>
      )}
      {isCorrecting && item && (
        <CorrectBatchDialog
          serial={item.serial ?? ""}
          bookedLot={item.batch?.lot ?? ""}
          code={code}
          name={name}
          onClose={() => setCorrecting(false)}
        />
      )}
      {open === "report" ? (
        <ReportDialog
          countedLots={found.countedLots}
          code={code}
          medicine={name}
          reasons={suspicions(found)}
          onClose={close}
        />
      ) : (
        open && <Dialog {...open} code={code} name={name} onClose={close} />
      )}
    </>
  );
}

/** Returns the verdict's reasons from which the report suggests its own. */
function suspicions({ item, countedLots }: Found): string[] {
  if (!item) return countedLots.length > 0 ? [] : ["identifier.absent-pack"];
  return item.mismatch ? [item.mismatch] : [`state.${item.state}-pack`];
}

function Dialog(props: ItemDialogProps): ReactNode {
  if (props.allowed.action === "dispense") return <DispenseDialog {...props} />;
  return props.allowed.action === "undo-dispensing" ? (
    <ReversalDialog kind="undo" source={{ code: props.code }} medicine={props.name} onClose={props.onClose} />
  ) : (
    <ActionDialog {...props} />
  );
}

const PRIMARY: Schema<"ItemAction">[] = ["receive", "dispense", "release", "unlock"];
const EVERYDAY: Schema<"ItemAction">[] = [
  ...PRIMARY,
  "undo-dispensing",
  "ward-issue",
  "put-away",
  "unpack",
  "quarantine",
  "ship-cancel",
];
const DISPOSALS: Schema<"ItemAction">[] = ["return", "return-outside", "destroy"];
