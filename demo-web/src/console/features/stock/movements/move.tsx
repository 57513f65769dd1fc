import { Form, Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body } from "../../../api/client.js";
import { useWards } from "../../../api/queries.js";
import { useUser } from "../../../auth/user.js";
import { Loaded } from "../../../components/error_alert.js";
import { LateChoice, lateQuery, type LateValues } from "../../../components/late_fields.js";
import { useMessages } from "../../../i18n/messages.js";
import { MESSAGES as STOCK } from "../messages.js";
import { useGoods } from "./goods.js";
import { MESSAGES } from "./messages.js";
import { MovementPage } from "./movement_page.js";

/** The value of `LocationSelect` for the store. A ward's value is its site number. */
export const STORE = "store";

/** Moves stock to a ward or back to the store. */
export function MovePage(): ReactNode {
  const t = useMessages(MESSAGES);
  const mayPutAway = useUser().may("post /v1/packs/put-away");
  const wards = useWards();
  const goods = useGoods("move", { isLookup: false });
  const fields = ({ hasPacks }: { hasPacks: boolean }): ReactNode => {
    const hasStore = mayPutAway || !hasPacks;
    const hint = wards.data?.length === 0 ? t("noWards") : !hasStore && t("notToStore");
    return (
      <>
        <Form.Item name="to" label={t("destination")} extra={hint} rules={[{ required: true }]}>
          <LocationSelect hasStore={hasStore} />
        </Form.Item>
        {!hasPacks && <LateChoice />}
      </>
    );
  };
  return (
    <MovementPage<{ to: string } & LateValues>
      kind="move"
      goods={goods}
      fields={fields}
      sendCounted={({ to, ...late }, from, lines) =>
        api.POST("/v1/stock/move", {
          params: { query: lateQuery(late) },
          body: { from, lines, ...(to !== STORE && { to }) },
        })
      }
      sendPacks={({ to }, codes) =>
        body(
          to === STORE
            ? api.POST("/v1/packs/put-away", { body: codes })
            : api.POST("/v1/packs/ward-issue", { params: { query: { site: to } }, body: codes }),
        )
      }
    />
  );
}

/** Chooses the store or a ward, inside `Form.Item`. */
export function LocationSelect({
  hasStore = true,
  ...props
}: {
  hasStore?: boolean;
  id?: string;
  placeholder?: string;
  "aria-label"?: string;
  value?: string | null;
  onChange?: (value: string) => void;
}): ReactNode {
  const t = useMessages(STOCK);
  return (
    <Loaded query={useWards()}>
      {(wards) => (
        <Select<string>
          {...props}
          showSearch={{ optionFilterProp: "label" }}
          options={[
            ...(hasStore ? [{ value: STORE, label: t("store") }] : []),
            ...wards.map(({ site, name }) => ({ value: String(site), label: printable(name) })),
          ]}
        />
      )}
    </Loaded>
  );
}
