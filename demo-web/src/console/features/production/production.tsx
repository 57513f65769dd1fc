import { queryOptions, useQuery } from "@tanstack/react-query";
import { Alert, Button, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { download } from "../../../shared/download.js";
import { api, body, type Schema } from "../../api/client.js";
import { medicineName } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink } from "../../components/display.js";
import { InputError, Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { StateTag } from "../medicines/medicine_list.js";
import { MESSAGES as MEDICINES } from "../medicines/messages.js";
import { NewMedicineDialog } from "../medicines/new_medicine.js";
import { type Batch, MAX_PACKS, ReleaseDialog, SerialsDialog } from "./dialogs.js";
import { LabelDialog, type LabelItems } from "./labels.js";
import { MESSAGES } from "./messages.js";

type Dialog =
  { kind: "medicine" } | { kind: "release"; product?: string } | { kind: "serials" | "reprint"; batch: Batch };

/** A batch, or a medicine that has none yet. */
interface Row {
  medicine: Schema<"Medicine">;
  lot?: Schema<"MedicineLot">;
  onHand: number;
}

/** Queries the batches of the medicines that `member` issued. */
export const productionQuery = (member: number) =>
  queryOptions({ queryKey: ["production"], queryFn: () => loadRows(member) });

/** The organisation's own medicines and batches, with the steps from a new medicine to its labels. */
export function Production(): ReactNode {
  const [t, medicines, user] = [useMessages(MESSAGES), useMessages(MEDICINES), useUser()];
  const query = useQuery(productionQuery(user.member));
  const [dialog, setDialog] = useState<Dialog>();
  const [generated, setGenerated] = useState<Batch & { serials: string[] }>();
  const [released, setReleased] = useState<Batch>();
  const own = [...new Set(query.data?.map(({ medicine }) => medicine))];
  const close = (): void => setDialog(undefined);
  const showGenerated = (batch: Batch, serials: string[]): void => {
    setReleased(undefined);
    setGenerated({ ...batch, serials });
  };
  const loadOnHand = async ({ product, lot }: Batch): Promise<LabelItems> => {
    const { packs, total } = await body(
      api.GET("/v1/lots/packs", { params: { query: { product, lot, most: String(MAX_PACKS) } } }),
    );
    if (total > packs.length) throw new InputError(t("tooMany"));
    return { items: packs.flatMap(({ code }) => code ?? []) };
  };
  const actions = (
    <>
      {user.may("post /v1/medicines") && (
        <Button onClick={() => setDialog({ kind: "medicine" })}>{medicines("register")}</Button>
      )}
      {user.may("post /v1/lots") && own.length > 0 && (
        <Button type="primary" onClick={() => setDialog({ kind: "release" })}>
          {t("release")}
        </Button>
      )}
    </>
  );
  return (
    <Page title={t("production")} actions={actions}>
      <span className="secondary">{t("steps")}</span>
      {released && <Released lot={released.lot} onGenerate={() => setDialog({ kind: "serials", batch: released })} />}
      {generated && <Generated {...generated} />}
      <Loaded query={query}>{(rows) => <BatchTable rows={rows} open={setDialog} />}</Loaded>
      {dialog?.kind === "medicine" && <NewMedicineDialog onRegistered={close} onClose={close} />}
      {dialog?.kind === "release" && (
        <ReleaseDialog medicines={own} product={dialog.product} onReleased={setReleased} onClose={close} />
      )}
      {dialog?.kind === "serials" && (
        <SerialsDialog
          batch={dialog.batch}
          onGenerated={(serials) => showGenerated(dialog.batch, serials)}
          onClose={close}
        />
      )}
      {dialog?.kind === "reprint" && (
        <LabelDialog
          title={t("labelsOnHand", { lot: dialog.batch.lot })}
          name={`labels-${dialog.batch.lot}`}
          warning={t("reprintWarning")}
          load={() => loadOnHand(dialog.batch)}
          onClose={close}
        />
      )}
    </Page>
  );
}

function BatchTable({ rows, open }: { rows: Row[]; open: (dialog: Dialog) => void }): ReactNode {
  const [t, common, language, user] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage(), useUser()];
  const actions = ({ medicine: { product, state }, lot, onHand }: Row): ReactNode => {
    if (!lot)
      return (
        user.may("post /v1/lots") && (
          <Button type="link" size="small" onClick={() => open({ kind: "release", product })}>
            {t("release")}
          </Button>
        )
      );
    const batch = { product, lot: lot.lot };
    return (
      state === "active" &&
      lot.state === "active" && (
        <>
          <Button type="link" size="small" onClick={() => open({ kind: "serials", batch })}>
            {t("generate")}
          </Button>
          {onHand > 0 && (
            <Button type="link" size="small" onClick={() => open({ kind: "reprint", batch })}>
              {t("labels")}
            </Button>
          )}
        </>
      )
    );
  };
  return (
    <DataTable
      rows={rows}
      rowKey={({ medicine, lot }) => `${medicine.product} ${lot?.lot ?? ""}`}
      empty={t("none")}
      columns={[
        {
          title: common("medicine"),
          value: ({ medicine }) => medicineName(medicine, language),
          render: ({ medicine }) => (
            <Link to={paths.medicine(medicine.product)}>{medicineName(medicine, language)}</Link>
          ),
        },
        {
          title: common("batch"),
          value: ({ lot }) => lot?.lot,
          render: ({ medicine, lot }) => (lot ? <BatchLink product={medicine.product} lot={lot.lot} /> : t("noBatch")),
        },
        { title: common("expiry"), value: ({ lot }) => lot?.expiry },
        { title: t("onHand"), align: "right", value: ({ onHand }) => onHand },
        {
          title: common("status"),
          render: ({ medicine, lot }) => (
            <StateTag state={medicine.state === "active" && lot ? lot.state : medicine.state} />
          ),
        },
        { title: common("actions"), render: actions },
      ]}
    />
  );
}

/** Offers the next step for a new batch, whose row may be on a later page of the table. */
function Released({ lot, onGenerate }: { lot: string; onGenerate: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const button = (
    <Button type="primary" onClick={onGenerate}>
      {t("generate")}
    </Button>
  );
  return <Alert type="success" showIcon title={t("releasedNext", { lot })} action={button} />;
}

function Generated({ product, lot, serials }: Batch & { serials: string[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const [isPrinting, setPrinting] = useState(false);
  const buttons = (
    <Flex gap="small" wrap>
      <Button onClick={() => download(`serials-${lot}.txt`, "text/plain", `${serials.join("\n")}\n`)}>
        {t("serialList")}
      </Button>
      <Button type="primary" onClick={() => setPrinting(true)}>
        {t("printLabels")}
      </Button>
    </Flex>
  );
  return (
    <>
      <Alert type="success" showIcon title={t("generated", { count: serials.length, lot })} action={buttons} />
      {isPrinting && (
        <LabelDialog
          title={t("labelsFor", { count: serials.length })}
          name={`labels-${lot}`}
          load={() => Promise.resolve({ product, serials })}
          onClose={() => setPrinting(false)}
        />
      )}
    </>
  );
}

/** Loads the batches of the medicines that `member` issued: medicines without a batch first, then the latest expiry date. */
async function loadRows(member: number): Promise<Row[]> {
  const { stock } = await body(api.GET("/v1/stock", { params: { query: { current: "true" } } }));
  const held = new Map(
    stock.filter(({ standing }) => standing === "held").map(({ product, lot, packs }) => [`${product} ${lot}`, packs]),
  );
  const rows: Row[] = [];
  for (let from = 0, total = 1; from < total; from += MEDICINES_PER_REQUEST) {
    const page = await body(
      api.GET("/v1/medicines", { params: { query: { from: String(from), most: String(MEDICINES_PER_REQUEST) } } }),
    );
    total = page.total;
    for (const medicine of page.medicines.filter(({ issuer }) => issuer === member)) {
      if (medicine.lots.length === 0) rows.push({ medicine, onHand: 0 });
      for (const lot of medicine.lots)
        rows.push({ medicine, lot, onHand: held.get(`${medicine.product} ${lot.lot}`) ?? 0 });
    }
  }
  return rows.toSorted((a, b) => (b.lot?.expiry ?? "9999").localeCompare(a.lot?.expiry ?? "9999"));
}

const MEDICINES_PER_REQUEST = 200;
