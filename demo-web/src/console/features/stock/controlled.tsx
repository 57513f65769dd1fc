import { useQuery } from "@tanstack/react-query";
import { Button, Flex, Form } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { productCode, useMedicineNames, useSettings } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { LinkButton } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { PrintButton, Sheet } from "../../components/printout.js";
import { quantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate, formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { documentOf, kindOf } from "./card.js";
import { MESSAGES } from "./messages.js";
import { type Period, PeriodPicker, usePeriod } from "./period.js";
import { useLocationNames } from "./queries.js";

type Entry = Schema<"StockCardEntry">;

/** The controlled medicines, each with its register. */
export function Controlled(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const mayEdit = useUser().may("post /v1/stock/controlled");
  const period = usePeriod();
  const settings = useSettings().data;
  const query = useQuery({ queryKey: ["stock", "controlled"], queryFn: () => body(api.GET("/v1/stock/controlled")) });
  const nameOf = useMedicineNames(query.data?.products ?? []);
  const [change, setChange] = useState<{ removed?: string }>();
  const actions = ({ product }: { product: string }): ReactNode => (
    <Flex wrap>
      <PrintButton type="link" size="small" label={t("register")}>
        <Register product={product} period={period} />
      </PrintButton>
      <LinkButton type="link" size="small" to={paths.stockCard(product)}>
        {t("card")}
      </LinkButton>
      {mayEdit && (
        <Button type="link" size="small" onClick={() => setChange({ removed: product })}>
          {common("remove")}
        </Button>
      )}
    </Flex>
  );
  return (
    <Flex vertical gap="small">
      <Flex gap="small" align="center" wrap>
        <PeriodPicker period={period} />
        {mayEdit && <Button onClick={() => setChange({})}>{t("addControlled")}</Button>}
        {settings && (
          <span className="secondary">
            {t(settings.requires_countersigner ? "countersignerOn" : "countersignerOff")}
          </span>
        )}
      </Flex>
      <Loaded query={query}>
        {({ products }) => (
          <DataTable
            rows={products.map((product) => ({ product }))}
            rowKey={({ product }) => product}
            empty={t("noControlled")}
            columns={[
              { title: common("medicine"), value: ({ product }) => nameOf(product) },
              { title: common("productCode"), value: ({ product }) => productCode(product) },
              { title: common("actions"), render: actions },
            ]}
          />
        )}
      </Loaded>
      {change && (
        <FormDialog<{ product: string }>
          title={t(change.removed ? "removeControlled" : "addControlled")}
          initialValues={change.removed ? { product: change.removed } : {}}
          onSubmit={({ product }) =>
            api.POST("/v1/stock/controlled", { body: { product, is_controlled: !change.removed } })
          }
          onClose={() => setChange(undefined)}
        >
          <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
            <MedicineSelect disabled={change.removed !== undefined} />
          </Form.Item>
        </FormDialog>
      )}
    </Flex>
  );
}

/** One medicine's movements in a period, oldest first, with the running balance. */
function Register({ product, period }: { product: string; period: Required<Period> }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const language = useLanguage();
  const locationOf = useLocationNames();
  const nameOf = useMedicineNames([product]);
  const query = useQuery({
    queryKey: ["stock", "register", product, period],
    queryFn: () => loadRegister(product, period),
    gcTime: 0,
  });
  const text = (quantity: Entry["balance"]): string => (quantity ? quantityText(quantity, language) : "–");
  return (
    <Loaded query={query}>
      {({ entries, previous }) => (
        <Sheet
          title={t("registerTitle")}
          isLandscape
          facts={[
            [common("medicine"), nameOf(product)],
            [common("productCode"), productCode(product)],
            [t("period"), `${period.from} – ${period.to}`],
            [t("opening"), previous ? text(previous.balance) : "0"],
          ]}
          rows={entries}
          columns={[
            { title: common("time"), kind: "whole", text: (entry) => formatTime(entry.time_ms) },
            { title: t("entryKind"), text: (entry) => t(kindOf(entry)) },
            { title: t("document"), text: documentOf },
            { title: common("batch"), kind: "whole", text: ({ lot }) => lot },
            { title: common("location"), text: ({ ward }) => locationOf(ward) },
            { title: common("quantity"), kind: "number", text: ({ change }) => text(change) },
            { title: t("remaining"), kind: "number", text: ({ balance }) => text(balance) },
            { title: t("staff"), text: ({ staff }) => staff },
            { title: t("countersigner"), text: ({ countersigner }) => countersigner },
          ]}
          signatures={[t("signKeeper"), t("signHead")]}
        />
      )}
    </Loaded>
  );
}

/** Loads the period's entries, and the last one before it. */
async function loadRegister(
  product: string,
  { from, to }: Required<Period>,
): Promise<{ entries: Entry[]; previous: Entry | undefined }> {
  const loaded: Entry[] = [];
  const isEarlier = (entry: Entry): boolean => formatDate(entry.time_ms) < from;
  let offset: number | null | undefined = 0;
  while (typeof offset === "number" && !loaded.some(isEarlier)) {
    const query: { product: string; offset: string; most: string } = { product, offset: String(offset), most: "2000" };
    const page = await body(api.GET("/v1/stock/card", { params: { query } }));
    loaded.push(...page.entries);
    offset = page.next;
  }
  const entries = loaded.filter((entry) => !isEarlier(entry) && formatDate(entry.time_ms) <= to);
  return { entries: entries.toReversed(), previous: loaded.find(isEarlier) };
}
