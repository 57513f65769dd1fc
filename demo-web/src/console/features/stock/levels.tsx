import { useQuery } from "@tanstack/react-query";
import { Button, Flex, Form, InputNumber } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { api, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { loadOutstanding } from "../orders/api.js";
import { MESSAGES } from "./messages.js";
import { isLow, levelsQuery } from "./queries.js";

type Level = Schema<"ReorderLevel">;

/** The reorder levels, with the medicines that run short first. */
export function Levels(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const levels = useQuery(levelsQuery);
  const nameOf = useMedicineNames(levels.data?.map(({ product }) => product) ?? []);
  const ordered = useQuery({
    queryKey: ["stock", "on-order"],
    queryFn: () => loadOutstanding(user.member),
    enabled: user.may("get /v1/purchase-orders"),
  });
  const [edited, setEdited] = useState<Partial<Level>>();
  const mayEdit = user.may("post /v1/stock/levels");
  const statusOf = (level: Level): string => t(isLow(level) ? "belowLevel" : "enough");
  const actions = (level: Level): ReactNode => (
    <Flex>
      <Button type="link" size="small" onClick={() => setEdited(level)}>
        {t("change")}
      </Button>
      {isLow(level) && user.may("post /v1/purchase-orders") && (
        <LinkButton type="link" size="small" to={paths.newOrder(level.product)}>
          {t("order")}
        </LinkButton>
      )}
    </Flex>
  );
  return (
    <>
      <Loaded query={levels}>
        {(rows) => (
          <DataTable
            rows={rows.toSorted((a, b) => Number(isLow(b)) - Number(isLow(a)))}
            rowKey={({ product }) => product}
            empty={t("noLevels")}
            toolbar={mayEdit && <Button onClick={() => setEdited({})}>{t("setLevel")}</Button>}
            columns={[
              {
                title: common("medicine"),
                value: ({ product }) => nameOf(product),
                render: ({ product }) => <Link to={paths.medicine(product)}>{nameOf(product)}</Link>,
              },
              { title: t("usablePacks"), align: "right", value: ({ packs }) => packs },
              { title: t("levelPacks"), align: "right", value: ({ level }) => level },
              ordered.isSuccess && {
                title: t("onOrder"),
                align: "right",
                value: ({ product }) => ordered.data.get(product) ?? 0,
              },
              {
                title: common("status"),
                value: statusOf,
                render: (level) => <StatusTag tone={isLow(level) ? "warning" : "success"}>{statusOf(level)}</StatusTag>,
              },
              mayEdit && { title: common("actions"), render: actions },
            ]}
          />
        )}
      </Loaded>
      {edited && <LevelDialog current={edited} onClose={() => setEdited(undefined)} />}
    </>
  );
}

function LevelDialog({ current, onClose }: { current: Partial<Level>; onClose: () => void }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  return (
    <FormDialog<Level>
      title={t("setLevel")}
      initialValues={current}
      success={t("levelSaved")}
      onClose={onClose}
      onSubmit={({ product, level }) => api.POST("/v1/stock/levels", { body: { product, level: level || null } })}
    >
      <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
        <MedicineSelect disabled={current.product !== undefined} />
      </Form.Item>
      <Form.Item
        name="level"
        label={t("level")}
        extra={t("levelHint")}
        rules={[{ required: true, type: "integer", min: 0, message: t("wholeNumber") }]}
      >
        <InputNumber suffix={t("packUnit")} />
      </Form.Item>
    </FormDialog>
  );
}
