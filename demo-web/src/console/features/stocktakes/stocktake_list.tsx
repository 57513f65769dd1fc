import { useQuery } from "@tanstack/react-query";
import { Button, Form } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useNavigate, useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { MedicinesSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { MESSAGES as STOCK } from "../stock/messages.js";
import { LocationSelect, STORE } from "../stock/movements/move.js";
import { loadAllPages } from "../stock/queries.js";
import { MESSAGES, STATUSES } from "./messages.js";

/** Loads all stocktakes, newest first. */
export const loadStocktakes = (): Promise<Schema<"Stocktake">[]> =>
  loadAllPages(async (query) => {
    const { stocktakes, total } = await body(api.GET("/v1/stocktakes", { params: { query } }));
    return { rows: stocktakes, total };
  });

/** Returns the name that the location had when the stocktake started. */
export function locationOf({ ward, ward_name: name }: Schema<"Stocktake">, language: Language): string {
  return printable(name ?? translate(typeof ward === "number" ? STOCK.unlistedWard : STOCK.store, language));
}

/** A stocktake's status. */
export function StocktakeStatus({ status }: { status: Schema<"StocktakeStatus"> }): ReactNode {
  return <StatusTag tone={TONES[status]}>{useMessages(STATUSES)(status)}</StatusTag>;
}

const TONES = { open: "info", booking: "warning", approved: "success", cancelled: "neutral" } as const;

/** All stocktakes. With `?start` in the address, it asks for the location of a new one. */
export function StocktakeList(): ReactNode {
  const [t, common, statuses, language] = [
    useMessages(MESSAGES),
    useMessages(COMMON),
    useMessages(STATUSES),
    useLanguage(),
  ];
  const [navigate, [params]] = [useNavigate(), useSearchParams()];
  const mayStart = useUser().may("post /v1/stocktakes");
  const [isStarting, setStarting] = useState(mayStart && params.has("start"));
  const stocktakes = useQuery({ queryKey: ["stocktakes"], queryFn: loadStocktakes });
  const start = async ({ location, products = [] }: { location: string; products?: string[] }): Promise<void> => {
    const { number } = await body(
      api.POST("/v1/stocktakes", { body: { products, ...(location !== STORE && { location }) } }),
    );
    await navigate(`/stocktakes/${number}`, { replace: params.has("start") });
  };
  return (
    <Page
      title={t("stocktakes")}
      actions={
        mayStart && (
          <Button type="primary" onClick={() => setStarting(true)}>
            {t("start")}
          </Button>
        )
      }
    >
      <Loaded query={stocktakes}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ number }) => number}
            empty={t("none")}
            columns={[
              {
                title: t("stocktake"),
                value: ({ number }) => number,
                render: ({ number }) => <Link to={`/stocktakes/${number}`}>{t("name", { number })}</Link>,
              },
              { title: common("location"), value: (stocktake) => locationOf(stocktake, language) },
              { title: t("scope"), value: ({ products }) => t(products?.length ? "someMedicines" : "everything") },
              {
                title: common("status"),
                value: ({ status }) => statuses(status),
                render: ({ status }) => <StocktakeStatus status={status} />,
              },
              { title: t("started"), value: ({ started }) => formatTime(started.time_ms) },
              { title: t("packsScanned"), align: "right", value: ({ packs_scanned: packs }) => packs },
              { title: t("batchesCounted"), align: "right", value: ({ batches_counted: batches }) => batches },
              { title: t("countedBy"), value: ({ counted_by: staff }) => staff.join(", ") },
            ]}
          />
        )}
      </Loaded>
      {isStarting && (
        <FormDialog
          title={t("start")}
          submitLabel={t("startSubmit")}
          initialValues={{ location: STORE }}
          onSubmit={start}
          onClose={() => setStarting(false)}
        >
          <Form.Item name="location" label={common("location")} extra={t("startHint")}>
            <LocationSelect />
          </Form.Item>
          <Form.Item name="products" label={t("onlyMedicines")} extra={t("onlyMedicinesHint")}>
            <MedicinesSelect />
          </Form.Item>
        </FormDialog>
      )}
    </Page>
  );
}
