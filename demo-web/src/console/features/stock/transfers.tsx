import { useQuery } from "@tanstack/react-query";
import { Flex } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { PrintButton, Sheet } from "../../components/printout.js";
import { quantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { PeriodPicker, usePeriod } from "./period.js";
import { loadAllPages, useLocationNames } from "./queries.js";

type Transfer = Schema<"StockTransfer">;

/** A period's moves between locations, each with its slip. */
export function TransfersPage(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const period = usePeriod();
  const locationOf = useLocationNames();
  const query = useQuery({
    queryKey: ["stock", "transfers", period],
    queryFn: () =>
      loadAllPages(async (paging) => {
        const page = await body(api.GET("/v1/stock/transfers", { params: { query: { ...period, ...paging } } }));
        return { rows: page.transfers, total: page.total };
      }),
  });
  const nameOf = useMedicineNames(query.data?.flatMap(({ lines }) => lines.map(({ product }) => product)) ?? []);
  const list = (names: string[]): string => [...new Set(names)].join(" · ");
  return (
    <Page title={t("transfers")}>
      <Flex gap="small" wrap>
        <PeriodPicker period={period} />
      </Flex>
      <Loaded query={query}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ number }) => number}
            empty={t("noTransfers")}
            columns={[
              { title: t("slipNumber"), value: ({ number }) => number },
              { title: common("time"), width: 150, value: (transfer) => formatTime(transfer.time_ms) },
              { title: common("medicine"), value: ({ lines }) => list(lines.map(({ product }) => nameOf(product))) },
              { title: t("movedFrom"), value: ({ lines }) => list(lines.map(({ from }) => locationOf(from))) },
              { title: t("movedTo"), value: ({ to }) => locationOf(to) },
              { title: t("staff"), value: ({ staff }) => staff },
              {
                title: common("actions"),
                render: (transfer) => (
                  <PrintButton type="link" size="small">
                    <TransferSlip transfer={transfer} />
                  </PrintButton>
                ),
              },
            ]}
          />
        )}
      </Loaded>
    </Page>
  );
}

function TransferSlip({ transfer }: { transfer: Transfer }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const language = useLanguage();
  const locationOf = useLocationNames();
  const nameOf = useMedicineNames(transfer.lines.map(({ product }) => product));
  return (
    <Sheet
      title={t("transferSlip")}
      facts={[
        [t("slipNumber"), transfer.number],
        [common("time"), formatTime(transfer.time_ms)],
        [t("movedTo"), locationOf(transfer.to)],
        [t("staff"), transfer.staff],
      ]}
      rows={transfer.lines}
      columns={[
        { title: common("medicine"), text: ({ product }) => nameOf(product) },
        { title: common("batch"), kind: "whole", text: ({ lot }) => lot },
        { title: common("expiry"), kind: "whole", text: ({ expiry }) => expiry },
        { title: t("movedFrom"), text: ({ from }) => locationOf(from) },
        { title: common("quantity"), kind: "number", text: ({ quantity }) => quantityText(quantity, language) },
      ]}
      signatures={[t("signIssued"), t("signReceived")]}
    />
  );
}
