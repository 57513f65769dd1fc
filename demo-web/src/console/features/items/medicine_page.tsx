import { useQuery } from "@tanstack/react-query";
import { Button } from "antd";
import { type ReactNode, useState } from "react";
import { useParams, useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { loadMedicineDetails, localName, medicineName, productCode } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, Code } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useShowsManufacturing } from "../../layout/manufacturing.js";
import { LeafletButton } from "../leaflets/leaflet_dialog.js";
import { LeafletList } from "../leaflets/leaflet_list.js";
import {
  batchStates,
  Facts,
  GoodsLinks,
  Heading,
  limitsText,
  RestrictionAlert,
  Section,
  StateTags,
} from "./display.js";
import { History, INFO_FIELDS } from "./history.js";
import {
  ConsentDialog,
  DetailsDialog,
  GiveUpDialog,
  LinkDialog,
  type MedicineDialogProps,
  UnlinkDialog,
} from "./medicine_dialogs.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";
import { OwnStock } from "./own_stock.js";
import { useNodePage } from "./paging.js";

type Medicine = Schema<"MedicineOverview">;

/** The label and the dialog of each action. The address names the open one, so that a task can link to it. */
const DIALOGS = [
  {
    action: "take-over",
    label: "takeOver",
    Dialog: (props: MedicineDialogProps) => <DetailsDialog {...props} isTakeOver />,
  },
  { action: "change", label: "change", Dialog: DetailsDialog },
  { action: "link", label: "link", Dialog: LinkDialog },
  { action: "give-up", label: "giveUp", Dialog: GiveUpDialog },
  { action: "consent", label: "consent", Dialog: ConsentDialog },
] as const;

/** The page of a medicine. */
export function MedicinePage(): ReactNode {
  const [t, form, language] = [useMessages(MESSAGES), useMessages(FORM_MESSAGES), useLanguage()];
  const { product = "" } = useParams();
  const showsManufacturing = useShowsManufacturing();
  const [params, setParams] = useSearchParams();
  const query = useQuery({
    queryKey: ["medicine", product],
    queryFn: () => loadMedicineDetails(product),
    gcTime: 0,
  });
  const medicine = query.isSuccess ? query.data : undefined;
  const title = medicine ? medicineName(medicine, language) : printable(productCode(product));
  const allowed = DIALOGS.filter(({ action }) => query.data?.actions.includes(action));
  const open = allowed.find(({ action }) => action === params.get("action"));
  const actions = medicine && (
    <>
      {allowed
        .filter(({ action }) => showsManufacturing || action !== "take-over")
        .map(({ action, label }) => (
          <Button
            key={action}
            type={action === "take-over" ? "primary" : "default"}
            onClick={() => setParams({ action }, { replace: true })}
          >
            {form(label)}
          </Button>
        ))}
      <LeafletButton medicine={medicine} />
      <GoodsLinks goods={medicine} />
    </>
  );
  return (
    <Page
      title={title}
      heading={medicine && <Heading title={title} states={[medicine.notice ? "recalled" : medicine.state]} />}
      parent={{ path: "/medicines", label: t("medicines") }}
      actions={actions}
    >
      <Loaded query={query}>{(loaded) => <Content medicine={loaded} />}</Loaded>
      {open && query.data && <open.Dialog medicine={query.data} onClose={() => setParams({}, { replace: true })} />}
    </Page>
  );
}

function Content({ medicine }: { medicine: Medicine }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const { product, info, aliases, owner } = medicine;
  return (
    <>
      <RestrictionAlert goods={medicine} />
      <Facts
        facts={[
          [t("productCode"), <Code key="code">{productCode(product)}</Code>],
          ...INFO_FIELDS.map(([field, label]): [string, string] => [t(label), printable(info?.[field] ?? "")]),
          [t("aliases"), aliases.length > 0 && <Code>{aliases.map(productCode).join(", ")}</Code>],
          [t("linkedCodes"), medicine.linked_codes.length > 0 && <LinkedCodes medicine={medicine} />],
          [t("storage"), limitsText(t, info?.limits)],
          [t("owner"), owner ? localName(owner, language) : t("recorded")],
        ]}
      />
      <OwnStock product={product} />
      <Batches product={product} />
      <LeafletList medicine={medicine} />
      <History history={medicine.history} />
    </>
  );
}

function LinkedCodes({ medicine }: { medicine: Medicine }): ReactNode {
  const t = useMessages(FORM_MESSAGES);
  const [other, setOther] = useState<string>();
  return (
    <>
      {medicine.linked_codes.map((code) => (
        <div key={code}>
          <Code>{productCode(code)}</Code>
          {medicine.actions.includes("link") && (
            <Button type="link" size="small" onClick={() => setOther(code)}>
              {t("unlink")}
            </Button>
          )}
        </div>
      ))}
      {other && <UnlinkDialog medicine={medicine} other={other} onClose={() => setOther(undefined)} />}
    </>
  );
}

function Batches({ product }: { product: string }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [query, pagination] = useNodePage(["medicine-batches", product], (page) =>
    body(api.GET("/v1/lots", { params: { query: { product, ...page } } })),
  );
  return (
    <Section title={t("batches")}>
      <Loaded query={query}>
        {({ batches }) => (
          <DataTable
            rows={batches}
            rowKey={({ lot }) => lot}
            empty={t("noBatches")}
            hasCard={false}
            hasFilter={false}
            tableProps={{ pagination }}
            columns={[
              {
                title: common("batch"),
                render: ({ lot, printed_lot }) => <BatchLink product={product} lot={lot} printed={printed_lot} />,
              },
              { title: common("expiry"), render: ({ expiry }) => expiry },
              { title: common("status"), render: (batch) => <StateTags states={batchStates(batch)} /> },
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}
