import { useMutation } from "@tanstack/react-query";
import { Button, Card, Flex, InputNumber } from "antd";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { unitName } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { itemCode } from "../../scanner/codes.js";
import { type CountsProps, draftKey, useSendCount } from "./batch_counts.js";
import { MESSAGES } from "./messages.js";

type Opened = Pick<Schema<"StocktakeDifference">, "product" | "lot" | "serial"> & {
  quantity: Schema<"Quantity"> | null | undefined;
};

/** Asks what is left in each opened pack. A pack that differs from the books stays, so that its count can be corrected. */
export function OpenedCounts(props: CountsProps): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const { opened, differences } = props.report;
  const packs: Opened[] = [
    ...opened,
    ...differences
      .filter(({ kind, serial }) => kind === "contents" || (kind === "not-counted" && serial))
      .filter((pack) => !opened.some((other) => draftKey(other) === draftKey(pack)))
      .map((pack) => ({ ...pack, quantity: pack.booked_quantity })),
  ];
  const nameOf = useMedicineNames(packs.map(({ product }) => product));
  return (
    packs.length > 0 && (
      <Card size="small" title={<h2>{t("openedTitle")}</h2>}>
        <DataTable
          rows={packs}
          rowKey={draftKey}
          empty=""
          hasCard={false}
          hasFilter={packs.length > 10}
          columns={[
            { title: common("medicine"), value: ({ product }) => nameOf(product) },
            { title: common("batch"), render: ({ lot }) => <Code>{lot ?? ""}</Code> },
            {
              title: common("serial"),
              value: ({ serial }) => serial,
              render: ({ serial }) => <Code>{serial ?? ""}</Code>,
            },
            { title: t("left"), render: (pack) => <LeftField {...props} pack={pack} /> },
          ]}
        />
      </Card>
    )
  );
}

function LeftField({ pack, ...props }: CountsProps & { pack: Opened }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();

  const key = draftKey(pack);
  const typed = props.drafts[key]?.loose_units ?? null;
  const sendCount = useSendCount(props);
  const save = useMutation({
    mutationFn: (left: number) => sendCount(key, { opened: [{ code: itemCode(pack) ?? "", left }] }),
  });
  const submit = (): void => (typed === null ? undefined : save.mutate(typed));
  return (
    <Flex gap="small" wrap>
      <InputNumber<number>
        className="quantity-input"
        aria-label={t("leftIn", { serial: pack.serial ?? "" })}
        min={0}
        precision={0}
        controls={false}
        suffix={unitName(pack.quantity?.unit ?? "unit", language)}
        value={typed}
        placeholder={save.isSuccess ? String(save.variables) : ""}
        onChange={(loose_units) => props.setDrafts((known) => ({ ...known, [key]: { quantity: null, loose_units } }))}
        onPressEnter={submit}
      />
      <Button disabled={typed === null} onClick={submit}>
        {common("save")}
      </Button>
      <ErrorAlert error={save.error} />
    </Flex>
  );
}
