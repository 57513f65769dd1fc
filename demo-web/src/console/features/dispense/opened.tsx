import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { Button } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code, Figure } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { itemCode } from "../../scanner/codes.js";
import { isGiven } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { DISPENSE_PATH, useDesk, useDeskState } from "./provider.js";

/** Lists the packs that were dispensed in part. With a patient selected, each can be dispensed from without a scan. */
export function OpenedPacks(): ReactNode {
  const [t, common, desk] = [useMessages(MESSAGES), useMessages(COMMON), useDesk()];
  const { round, lines } = useDeskState();
  const query = useOpenedPacks(lines.filter(isGiven).length);
  const nameOf = useMedicineNames(query.data?.map(({ product }) => product) ?? []);
  const actions = (pack: Schema<"OpenedPack">): ReactNode => {
    const code = itemCode(pack);
    if (!code) return null;
    return round ? (
      <Button type="link" size="small" onClick={() => desk.scan(code)}>
        {t("dispense")}
      </Button>
    ) : (
      <Link to={paths.item(code)}>{t("details")}</Link>
    );
  };
  return (
    <Loaded query={query}>
      {(packs) => (
        <DataTable
          rows={packs}
          rowKey={({ product, serial }) => `${product} ${serial}`}
          empty={t("noOpened")}
          hasCard={false}
          pageSize={10}
          columns={[
            { title: common("medicine"), value: ({ product }) => nameOf(product) },
            {
              title: t("left"),
              align: "right",
              value: ({ left }) => left,
              render: ({ quantity }) => <QuantityText quantity={quantity} />,
            },
            { title: common("batch"), value: ({ lot }) => lot, render: ({ lot }) => <Code>{lot ?? ""}</Code> },
            { title: common("serial"), value: ({ serial }) => serial, render: ({ serial }) => <Code>{serial}</Code> },
            { title: t("lastUsed"), value: ({ since }) => since },
            { title: common("actions"), render: actions },
          ]}
        />
      )}
    </Loaded>
  );
}

/** The number of opened packs, for the dashboard. */
export function OpenedFigure(): ReactNode {
  const t = useMessages(MESSAGES);
  const { data, isError } = useOpenedPacks(0);
  return data && !isError && <Figure label={t("opened")} value={data.length} to={`${DISPENSE_PATH}?tab=opened`} />;
}

/** Queries the opened packs, and again whenever `revision` changes. */
function useOpenedPacks(revision: number): UseQueryResult<Schema<"OpenedPack">[]> {
  return useQuery({
    queryKey: ["opened-packs", revision],
    queryFn: async () => (await body(api.GET("/v1/packs/opened"))).opened,
    gcTime: 0,
  });
}
