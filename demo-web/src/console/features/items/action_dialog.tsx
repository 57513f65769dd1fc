// The confirmation of an action on one pack or case, with the fields that the action needs.

import { Alert, App, Form, Input, InputNumber, Select } from "antd";
import type { ReactNode } from "react";
import { api, body, hasQuarantined, request, type Schema } from "../../api/client.js";
import { type Override, overrideHeaders } from "../../api/override.js";
import { useWards } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Code } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { MemberSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { playSound } from "../../scanner/sounds.js";
import { ReleaseReasonField } from "../quarantine/release_dialog.js";
import { locationName } from "./display.js";
import { ACTIONS, reasonsOf } from "./labels.js";
import type { Item } from "./lookup.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";

/** The properties of a dialog that acts on an item. */
export interface ItemDialogProps {
  allowed: Schema<"AllowedItemAction">;
  item: Item;
  code: string;
  name: string;
  onClose: () => void;
}

/** The form's fields, which have the names of the request's parameters. */
type Values = Partial<
  Record<
    | "units"
    | "reason"
    | "consignee"
    | "site"
    | "country"
    | "allowance_minutes"
    | "note"
    | "supplier"
    | "customer"
    | "delivery_note",
    string | number | null
  >
>;

/** Names the item that a dialog is about. */
export function Subject({ name, id }: { name: string; id: string }): ReactNode {
  return (
    <p>
      <strong>{name}</strong> · <Code>{id}</Code>
    </p>
  );
}

/** The result of an action. `ledger` is set if it is queued. */
interface ActionResult {
  ledger?: string | null;
  isQuarantined?: boolean;
  /** The node's warnings, in words. */
  notes?: string[];
}

/** Returns a function that announces a result: green if the ledger has it, and amber if it is queued or quarantined. */
export function useAnnounce(): (result: ActionResult) => void {
  const [t, { message }] = [useMessages(FORM_MESSAGES), App.useApp()];
  return ({ ledger, isQuarantined, notes = [] }) => {
    const state = isQuarantined ? t("quarantinedByContract") : ledger && t("queued");
    const warning = notes.length > 0 ? [state || t("done"), ...notes].join(" · ") : state;
    playSound(warning ? "warning" : "success");
    void (warning ? message.warning(warning, WARNING_SECONDS) : message.success(t("done")));
  };
}

/** Returns a function that says whether a correction reached the ledger, or applies only to the member's own stock. */
export function useAnnounceChange(): (result: Schema<"ChangeResult">) => void {
  const t = useMessages(FORM_MESSAGES);
  const { message } = App.useApp();
  return (result) =>
    void ("is_own_only" in result ? message.info(t("ownOnly"), WARNING_SECONDS) : message.success(t("done")));
}

/** Asks for an action's parameters and sends it. */
export function ActionDialog({ allowed, item, code, name, onClose }: ItemDialogProps): ReactNode {
  const [t, language, user, announce] = [useMessages(FORM_MESSAGES), useLanguage(), useUser(), useAnnounce()];
  const { action } = allowed;
  const [label, effect] = ACTIONS[action];
  const isFinal = FINAL.includes(action);
  const supplier = item.history.findLast(({ kind, consignee }) => kind === "ship" && consignee?.member === user.member)
    ?.member?.member;
  const submit = async (values: Values, override?: Override): Promise<void> =>
    announce(await send(allowed, item, code, values, override));
  const notes = [
    effect && translate(effect, language),
    item.sscc && action !== "unpack" && t("wholeCase"),
    isFinal && t("final"),
  ]
    .filter(Boolean)
    .join(" ");
  return (
    <FormDialog<Values>
      title={translate(label, language)}
      submitLabel={translate(label, language)}
      isDangerous={isFinal}
      initialValues={
        action === "return" && supplier
          ? { consignee: supplier }
          : action === "ship-outside"
            ? {}
            : { supplier: item.receipt?.supplier ?? null, delivery_note: item.receipt?.delivery_note ?? null }
      }
      onSubmit={submit}
      onClose={onClose}
    >
      <Subject name={name} id={item.serial ?? item.sscc ?? ""} />
      {isFinal ? <Alert className="spaced" type="warning" showIcon title={notes} /> : notes && <p>{notes}</p>}
      <Fields action={action} item={item} />
    </FormDialog>
  );
}

function Fields({ action, item }: { action: Schema<"ItemAction">; item: Item }): ReactNode {
  const [t, words, common, language, user] = [
    useMessages(FORM_MESSAGES),
    useMessages(MESSAGES),
    useMessages(COMMON),
    useLanguage(),
    useUser(),
  ];
  const reasons = reasonsOf(action).map((text, index) => ({ value: index + 1, label: translate(text, language) }));
  const isPartner = ({ member, roles }: Schema<"Member">): boolean =>
    member !== user.member && roles.some((role) => role !== "regulator");
  return (
    <>
      {(action === "ship" || action === "return") && (
        <Form.Item
          name="consignee"
          label={action === "ship" ? words("consignee") : common("supplier")}
          rules={REQUIRED}
        >
          <MemberSelect filter={isPartner} />
        </Form.Item>
      )}
      {(action === "return-outside" || action === "ship-outside") && (
        <>
          <Form.Item
            name={action === "ship-outside" ? "customer" : "supplier"}
            label={action === "ship-outside" ? words("consignee") : common("supplier")}
            rules={[{ required: true, whitespace: true }]}
          >
            <Input maxLength={100} />
          </Form.Item>
          <Form.Item name="delivery_note" label={words("deliveryNote")}>
            <Input maxLength={40} autoComplete="off" />
          </Form.Item>
        </>
      )}
      {action === "write-off-partly" && item.quantity_left && (
        <Form.Item
          name="units"
          label={common("quantity")}
          rules={[{ required: true, type: "integer", min: 1, max: item.quantity_left.value - 1 }]}
        >
          <InputNumber
            className="quantity-input"
            controls={false}
            suffix={unitName(item.quantity_left.unit, language)}
          />
        </Form.Item>
      )}
      {action === "ward-issue" && <WardField />}
      {action === "export" && (
        <Form.Item
          name="country"
          label={t("country")}
          extra={t("countryHint")}
          normalize={(text: string) => text.toUpperCase()}
          rules={[{ required: true, pattern: /^[A-Z]{2}$/, message: t("countryHint") }]}
        >
          <Input />
        </Form.Item>
      )}
      {action === "release" && item.history.some(({ kind }) => kind === "reading") && (
        <Form.Item name="allowance_minutes" label={t("allowance")} rules={[{ type: "integer", min: 0, max: 65_535 }]}>
          <InputNumber />
        </Form.Item>
      )}
      {(action === "release" || action === "unlock") && <ReleaseReasonField />}
      {reasons.length > 0 && (
        <Form.Item name="reason" label={common("reason")} rules={REQUIRED}>
          <Select options={reasons} />
        </Form.Item>
      )}
    </>
  );
}

/** Asks for the ward, unless the hospital has named none. */
function WardField(): ReactNode {
  const [t, wards] = [useMessages(MESSAGES), useWards()];
  if (wards.data?.length === 0) return null;
  return (
    <>
      <Form.Item name="site" label={t("ward")} rules={REQUIRED}>
        <Select
          loading={wards.isPending}
          showSearch={{ optionFilterProp: "label" }}
          options={wards.data?.map((ward) => ({ value: ward.site, label: locationName(t, ward) })) ?? []}
        />
      </Form.Item>
      <ErrorAlert error={wards.error} onRetry={() => void wards.refetch()} />
    </>
  );
}

async function send(
  { action, ...parameters }: Schema<"AllowedItemAction">,
  { sscc }: Item,
  code: string,
  values: Values,
  override: Override | undefined,
): Promise<ActionResult> {
  if (action === "unpack")
    return body(api.POST("/v1/units/unpack", { body: { sscc: sscc ?? "", items: [] } })).then(() => ({}));
  const query = Object.entries({ ...parameters, ...values }).flatMap(([name, value]) =>
    value === null || value === undefined || value === "" ? [] : [[name, String(value)]],
  );
  const init = {
    method: "POST",
    headers: { "content-type": "application/json", ...overrideHeaders(override) },
    body: JSON.stringify([code]),
  };
  // The node answers with an error if it refuses the only item.
  const response = await request(`/v1/packs/${action}?${new URLSearchParams(query).toString()}`, init);
  return { ...((await response.json()) as Schema<"PacksDone">), isQuarantined: hasQuarantined(response) };
}

const FINAL: Schema<"ItemAction">[] = [
  "destroy",
  "write-off-partly",
  "stolen",
  "take-back",
  "return-outside",
  "unpack",
];
const REQUIRED = [{ required: true }];
const WARNING_SECONDS = 10;
