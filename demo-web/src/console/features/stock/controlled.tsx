import { useQuery } from "@tanstack/react-query";
import { Button, Flex, Form } from "antd";
import { type ReactNode, useState } from "react";
import { api } from "../../api/client.js";
import { productCode, useMedicineNames, useSettings } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { LinkButton } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { PrintButton } from "../../components/printout.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { MESSAGES } from "./messages.js";
import { PeriodPicker, usePeriod } from "./period.js";
import { controlledQuery } from "./queries.js";
import { Register } from "./register.js";

/** The controlled medicines, each with its register. */
export function Controlled(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const mayEdit = user.may("post /v1/stock/controlled");
  const period = usePeriod();
  const settings = useSettings().data;
  const query = useQuery(controlledQuery);
  const nameOf = useMedicineNames(query.data?.products ?? []);
  const [change, setChange] = useState<{ removed?: string }>();
  const actions = ({ product }: { product: string }): ReactNode => (
    <Flex wrap>
      <PrintButton type="link" size="small" label={t("register")}>
        <Register product={product} period={period} />
      </PrintButton>
      {user.may("get /v1/stock/register/patients") && (
        <PrintButton type="link" size="small" label={t("withPatients")}>
          <Register product={product} period={period} hasPatients />
        </PrintButton>
      )}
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
