import { Alert, Form, Input, Radio } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../../api/client.js";
import { useMemberNames, useMembers } from "../../../api/queries.js";
import { useUser } from "../../../auth/user.js";
import { Loaded } from "../../../components/error_alert.js";
import { MemberSelect } from "../../../components/fields.js";
import { LateChoice, lateQuery, type LateValues } from "../../../components/late_fields.js";
import { COMMON } from "../../../i18n/common.js";
import { useMessages } from "../../../i18n/messages.js";
import { useGoods } from "./goods.js";
import { MESSAGES, RETURN_REASONS } from "./messages.js";
import { type MovementContext, MovementPage, ReasonField, useReasonText } from "./movement_page.js";

/** A return has `member` if the supplier is on the ledger. */
interface Values extends LateValues {
  member?: number;
  name?: string;
  reason: number;
  note?: string;
}

/** Returns stock to a member or to an outside supplier. */
export function ReturnPage(): ReactNode {
  return <ReturnForm goods={useGoods("return")} />;
}

/** The page that returns `goods`. `initialReason` is a number of `RETURN_REASONS`. */
export function ReturnForm({ initialReason, ...context }: MovementContext & { initialReason?: number }): ReactNode {
  const [memberName, reasonText] = [useMemberNames(), useReasonText(RETURN_REASONS)];
  const members = useMembers();
  const sendCounted = (
    { member, name = "", reason, note, ...late }: Values,
    location: string,
    lines: Schema<"CountedLine">[],
  ): Promise<unknown> => {
    const supplier = member === undefined ? name.trim() : memberName(member);
    return api.POST("/v1/stock/return", {
      params: { query: lateQuery(late) },
      body: { location, lines, supplier, reason: reasonText(reason), delivery_note: note?.trim() || null },
    });
  };
  const sendPacks = ({ member, reason, name = "", note = "" }: Values, codes: string[]): Promise<Schema<"PacksDone">> =>
    body(
      member === undefined
        ? api.POST("/v1/packs/return-outside", {
            params: {
              query: {
                reason: String(reason),
                supplier: name.trim(),
                ...(note.trim() && { delivery_note: note.trim() }),
              },
            },
            body: codes,
          })
        : api.POST("/v1/packs/return", {
            params: { query: { reason: String(reason), consignee: String(member) } },
            body: codes,
          }),
    );
  return (
    <MovementPage<Values>
      {...context}
      kind="return"
      fields={({ hasCounted, hasPacks }) => (
        <>
          <Loaded query={members}>
            {(all) => <Fields hasCounted={hasCounted} members={all} initialReason={initialReason} />}
          </Loaded>
          {!hasPacks && <LateChoice />}
        </>
      )}
      sendCounted={sendCounted}
      sendPacks={sendPacks}
    />
  );
}

function Fields({
  hasCounted,
  members,
  initialReason,
}: {
  hasCounted: boolean;
  members: Schema<"Member">[];
  initialReason: number | undefined;
}): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const isOutside = Form.useWatch("kind") === "outside";
  const isSupplier = ({ member, roles }: Schema<"Member">): boolean =>
    member !== user.member && roles.some((role) => role === "manufacturer" || role === "wholesaler");
  return (
    <>
      <Form.Item name="kind" label={t("supplierKind")} initialValue={members.some(isSupplier) ? "member" : "outside"}>
        <Radio.Group
          options={[
            { value: "member", label: t("member") },
            { value: "outside", label: t("outside") },
          ]}
        />
      </Form.Item>
      {isOutside && <Alert className="spaced" type="warning" showIcon title={t("outsideWarning")} />}
      {!isOutside && (
        <Form.Item name="member" label={common("supplier")} rules={[{ required: true }]}>
          <MemberSelect filter={isSupplier} />
        </Form.Item>
      )}
      {isOutside && (
        <Form.Item name="name" label={t("supplierName")} rules={[{ required: true, whitespace: true }]}>
          <Input maxLength={200} />
        </Form.Item>
      )}
      <ReasonField reasons={RETURN_REASONS} initial={initialReason} />
      {(isOutside || hasCounted) && (
        <Form.Item name="note" label={t("deliveryNote")}>
          <Input maxLength={200} />
        </Form.Item>
      )}
    </>
  );
}
