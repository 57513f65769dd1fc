import { SearchOutlined } from "@ant-design/icons";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { Alert, Button, Input } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useNavigate, useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body } from "../../api/client.js";
import { medicineName, productCode } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { MESSAGES } from "./messages.js";
import { NewMedicineDialog } from "./new_medicine.js";

/** All medicines on the ledger. The node searches and pages them, best match first. */
export function MedicineList(): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [user, navigate] = [useUser(), useNavigate()];
  const [params, setParams] = useSearchParams();
  // The address changes a moment after each key, which would disturb a Chinese input method.
  const [text, setText] = useState(params.get("q") ?? "");
  const [isAdding, setAdding] = useState(false);
  const [q, page] = [params.get("q") ?? "", Math.max(1, Math.floor(Number(params.get("page"))) || 1)];
  const query = useQuery({
    queryKey: ["medicines", q, page],
    queryFn: () =>
      body(
        api.GET("/v1/medicines", {
          params: { query: { q, from: String((page - 1) * PAGE_SIZE), most: String(PAGE_SIZE) } },
        }),
      ),
    placeholderData: keepPreviousData,
  });
  const search = (typed: string): void => {
    setText(typed);
    setParams({ q: typed }, { replace: true });
  };
  const actions = (
    <>
      {user.may("post /v1/catalogues") && <LinkButton to="/catalogues">{t("catalogues")}</LinkButton>}
      {user.may("post /v1/medicines") && (
        <Button type="primary" onClick={() => setAdding(true)}>
          {t("register")}
        </Button>
      )}
    </>
  );
  return (
    <Page title={t("medicines")} actions={actions}>
      <Input
        prefix={<SearchOutlined aria-hidden />}
        aria-label={t("search")}
        placeholder={t("search")}
        value={text}
        onChange={({ target }) => search(target.value)}
      />
      {query.data?.similar && query.data.total > 0 && <Alert type="info" showIcon title={t("similar")} />}
      <Loaded query={query}>
        {({ medicines, total }) => (
          <DataTable
            rows={medicines}
            rowKey={({ product }) => product}
            empty={q ? common("noMatch") : t("none")}
            hasFilter={false}
            tableProps={{
              pagination: {
                current: page,
                pageSize: PAGE_SIZE,
                total,
                showSizeChanger: false,
                showTotal: (count) => common("total", { count }),
                onChange: (next) => setParams({ q, page: String(next) }),
              },
            }}
            columns={[
              {
                title: common("medicine"),
                render: (medicine) => (
                  <Link to={paths.medicine(medicine.product)}>{medicineName(medicine, language)}</Link>
                ),
              },
              { title: t("form"), render: ({ info }) => printable(info?.form ?? "") },
              { title: t("holder"), render: ({ info }) => printable(info?.holder ?? "") },
              { title: t("productCode"), render: ({ product }) => <Code>{productCode(product)}</Code> },
              { title: t("batches"), align: "right", render: ({ lots }) => lots.length },
              { title: common("status"), render: ({ state }) => <StateTag state={state} /> },
            ]}
          />
        )}
      </Loaded>
      {isAdding && (
        <NewMedicineDialog
          onRegistered={(product) => void navigate(paths.medicine(product))}
          onClose={() => setAdding(false)}
        />
      )}
    </Page>
  );
}

/** The state of a medicine or batch. */
export function StateTag({ state }: { state: string }): ReactNode {
  const t = useMessages(MESSAGES);
  if (state === "active") return <StatusTag tone="success">{t("active")}</StatusTag>;
  return state === "recalled" || state === "withdrawn" ? (
    <StatusTag tone="error">{t(state)}</StatusTag>
  ) : (
    <StatusTag tone="warning">{t("restricted")}</StatusTag>
  );
}

const PAGE_SIZE = 20;
