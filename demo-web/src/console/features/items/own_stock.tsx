import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { loadStockOf } from "../../api/stock.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { useLocationNames } from "../stock/queries.js";
import { holdsStock, Section } from "./display.js";
import { MESSAGES } from "./messages.js";

interface OwnStockProps {
  product: string;
  lot?: string;
}

/** The organisation's stock of a medicine or of one batch, under all of its codes, if the user may see it. */
export function OwnStock(props: OwnStockProps): ReactNode {
  const user = useUser();
  return holdsStock(user) && user.may("get /v1/stock/lines") && <StockTable {...props} />;
}

function StockTable({ product, lot }: OwnStockProps): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const locationName = useLocationNames();
  const query = useQuery({
    queryKey: ["own-stock", product, lot],
    queryFn: () => loadStockOf(product, lot),
    gcTime: 0,
  });
  return (
    <Section title={t("ownStock")}>
      <Loaded query={query}>
        {(lines) => (
          <DataTable
            rows={lines.map((line, key) => ({ ...line, key }))}
            rowKey={({ key }) => key}
            empty={t("noStock")}
            hasCard={false}
            hasFilter={false}
            pageSize={10}
            columns={[
              lot === undefined && {
                title: common("batch"),
                render: (line) => <BatchLink product={line.product} lot={line.lot} />,
              },
              { title: common("location"), value: ({ ward }) => locationName(ward) },
              { title: t("onHand"), align: "right", render: (line) => <QuantityText quantity={line.on_hand} /> },
              { title: t("usable"), align: "right", render: ({ usable }) => <QuantityText quantity={usable} /> },
              lines.some(({ unusable }) => unusable.length > 0) && {
                title: common("reason"),
                value: ({ unusable }) => unusable.map(({ title }) => title).join(" · "),
              },
            ]}
          />
        )}
      </Loaded>
    </Section>
  );
}
