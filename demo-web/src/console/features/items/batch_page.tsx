import { sentence } from "@medproof/verify/explain";
import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Form, Input, Select } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { useCatalogue } from "../../api/catalogue.js";
import { api, body, type Schema } from "../../api/client.js";
import { localName, medicineName, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { LeafletButton } from "../leaflets/leaflet_dialog.js";
import { Subject, useAnnounceChange } from "./action_dialog.js";
import { Dispensings } from "./dispensings.js";
import {
  batchStates,
  Facts,
  GoodsLinks,
  Heading,
  ItemLink,
  itemStates,
  locationName,
  RestrictionAlert,
  Section,
  StateTags,
} from "./display.js";
import { History } from "./history.js";
import { reasonsOf, stateOf } from "./labels.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";
import { OwnStock } from "./own_stock.js";
import { useNodePage } from "./paging.js";

type Batch = Schema<"BatchDetails">;

/** The page of a batch. */
export function BatchPage(): ReactNode {
  const [t, form, language] = [useMessages(MESSAGES), useMessages(FORM_MESSAGES), useLanguage()];
  const { product = "", lot = "" } = useParams();
  const [corrected, setCorrected] = useState<Batch>();
  const query = useQuery({
    queryKey: ["batch", product, lot],
    queryFn: () => body(api.GET("/v1/lots/details", { params: { query: { product, lot } } })),
    gcTime: 0,
  });
  const batch = query.isSuccess ? query.data : undefined;
  const title = t("batchNumber", { lot: printable(batch?.printed_lot ?? lot) });
  const actions = batch && (
    <>
      {batch.actions.includes("shorten-expiry") && (
        <Button onClick={() => setCorrected(batch)}>{form("correctExpiry")}</Button>
      )}
      <LeafletButton medicine={batch} lot={batch.lot} />
      <GoodsLinks goods={batch} lot={lot} />
    </>
  );
  return (
    <Page
      title={title}
      heading={batch && <Heading title={title} states={batchStates(batch)} />}
      actions={actions}
      parent={{ path: paths.medicine(product), label: batch ? medicineName(batch, language) : t("batches") }}
    >
      <Loaded query={query}>{(loaded) => <Content batch={loaded} />}</Loaded>
      {corrected && <ExpiryDialog batch={corrected} onClose={() => setCorrected(undefined)} />}
    </Page>
  );
}

function Content({ batch }: { batch: Batch }): ReactNode {
  const [t, common, language, user] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage(), useUser()];
  const { stock, issuer } = batch;
  return (
    <>
      <RestrictionAlert goods={batch} lot={batch.lot} />
      {batch.state === "active" && <OwnRestrictions batch={batch} />}
      <Facts
        facts={[
          [
            common("medicine"),
            <Link key="medicine" to={paths.medicine(batch.product)}>
              {medicineName(batch, language)}
            </Link>,
          ],
          [common("expiry"), batch.expiry],
          [t("issuer"), issuer ? localName(issuer, language) : t("recorded")],
          [t("released"), batch.released],
        ]}
      />
      <OwnStock product={batch.product} lot={batch.lot} />
      {batch.receipts.length > 0 && <Receipts receipts={batch.receipts} />}
      {user.may("get /v1/recalls/impact") && <Holders batch={batch} />}
      {stock?.some(({ is_serialised: isSerialised }) => isSerialised) && <Packs batch={batch} />}
      {user.may("post /v1/dispensings/correct") && <CountedDispensings batch={batch} />}
      <History history={batch.history} />
    </>
  );
}

/** The reasons against a batch that is not recalled: the organisation's own, and other hospitals' reports. */
function OwnRestrictions({ batch }: { batch: Batch }): ReactNode {
  const t = useMessages(MESSAGES);
  const catalogue = useCatalogue();
  const state = catalogue && batch.restrictions.map((code) => sentence(catalogue, code).title).join(" · ");
  return (
    <>
      {state && <Alert type="error" showIcon title={t("restricted", { state })} />}
      {batch.is_reported && <Alert type="warning" showIcon title={t("reported")} description={t("reportedDetail")} />}
    </>
  );
}

/** The dispensings without serials. There may be thousands, so they load on request. */
function CountedDispensings({ batch: { product, lot } }: { batch: Batch }): ReactNode {
  const t = useMessages(MESSAGES);
  const [isShown, setShown] = useState(false);
  if (isShown) return <Dispensings source={{ product, lot }} canCorrect />;
  return (
    <div>
      <Button onClick={() => setShown(true)}>{t("countedDispensings")}</Button>
    </div>
  );
}

function Receipts({ receipts }: Pick<Batch, "receipts">): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  return (
    <Section title={t("receipts")}>
      <DataTable
        rows={receipts}
        rowKey={({ number }) => number}
        empty=""
        hasCard={false}
        hasFilter={false}
        pageSize={5}
        columns={[
          { title: common("time"), width: 160, value: (receipt) => formatTime(receipt.time_ms) },
          { title: common("supplier"), value: ({ supplier }) => supplier },
          { title: t("deliveryNote"), value: (receipt) => receipt.delivery_note },
          { title: t("orderNumber"), value: ({ order }) => order },
        ]}
      />
    </Section>
  );
}

/** The packs of each holder, for the issuer and the regulator. */
function Holders({ batch: { product, lot } }: { batch: Batch }): ReactNode {
  const [t, language, memberName] = [useMessages(MESSAGES), useLanguage(), useMemberNames()];
  const query = useQuery({
    queryKey: ["batch-holders", product, lot],
    queryFn: () => body(api.GET("/v1/recalls/impact", { params: { query: { product, lot } } })),
  });
  const standings = {
    held: t("onHand"),
    "in-transit": translate(stateOf("in-transit")[0], language),
    dispensed: translate(stateOf("dispensed")[0], language),
    out: t("writtenOff"),
  };
  return (
    <Loaded query={query}>
      {({ stock, sees_all: seesAll }) =>
        seesAll && (
          <Section title={t("holders")}>
            <DataTable<{ member: number }>
              rows={[...new Set(stock.map(({ member }) => member))].map((member) => ({ member }))}
              rowKey={({ member }) => member}
              empty={t("noHolders")}
              hasCard={false}
              hasFilter={false}
              pageSize={10}
              columns={[
                { title: t("organisation"), value: ({ member }) => memberName(member) },
                ...Object.entries(standings).map(([standing, title]) => ({
                  title,
                  align: "right" as const,
                  value: ({ member }: { member: number }) =>
                    stock.find((row) => row.member === member && row.standing === standing)?.packs ?? 0,
                })),
              ]}
            />
          </Section>
        )
      }
    </Loaded>
  );
}

function Packs({ batch }: { batch: Batch }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const { product, lot } = batch;
  const [query, pagination] = useNodePage(["batch-packs", product, lot], (page) =>
    body(api.GET("/v1/lots/packs", { params: { query: { product, lot, ...page } } })),
  );
  return (
    <Section title={t("packsOnHand")}>
      <Loaded query={query}>
        {({ packs }) => (
          <DataTable
            rows={packs}
            rowKey={({ serial }) => serial ?? ""}
            empty={t("noPacks")}
            hasCard={false}
            hasFilter={false}
            tableProps={{ pagination }}
            columns={[
              { title: common("serial"), render: (item) => <ItemLink item={item} /> },
              { title: common("location"), render: ({ ward }) => locationName(t, ward) },
              { title: common("status"), render: ({ state }) => <StateTags states={itemStates({ state, batch })} /> },
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}

function ExpiryDialog({ batch, onClose }: { batch: Batch; onClose: () => void }): ReactNode {
  const [t, common, language] = [useMessages(FORM_MESSAGES), useMessages(COMMON), useLanguage()];
  const { product, lot } = batch;
  const validator = (_: unknown, expiry = ""): Promise<void> =>
    expiry === batch.expiry ? Promise.reject(new Error(t("expiryUnchanged"))) : Promise.resolve();
  const options = reasonsOf("lot-correct")
    .map((text, index) => ({ value: index + 1, label: translate(text, language) }))
    .filter(({ value }) => CORRECTION_REASONS.includes(value));
  const announce = useAnnounceChange();
  const submit = async (values: { expiry: string; reason: number }): Promise<void> =>
    announce(await body(api.POST("/v1/lots/correct", { body: { product, lot, ...values } })));
  return (
    <FormDialog title={t("correctExpiry")} initialValues={{ expiry: batch.expiry }} onSubmit={submit} onClose={onClose}>
      <Subject name={medicineName(batch, language)} id={lot} />
      <Alert className="spaced" type="warning" showIcon title={t("expiryEffect")} />
      <Form.Item
        name="expiry"
        label={t("newExpiry")}
        extra={!batch.actions.includes("extend-expiry") && t("earlierOnly")}
        validateFirst
        rules={[{ required: true, pattern: /^\d{4}-\d{2}-\d{2}$/, message: t("dateFormat") }, { validator }]}
      >
        <Input />
      </Form.Item>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true }]}>
        <Select options={options} />
      </Form.Item>
    </FormDialog>
  );
}

/** Quality, inspection, documents and a mistake. */
const CORRECTION_REASONS = [1, 2, 4, 6];
