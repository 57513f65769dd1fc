import { DownOutlined } from "@ant-design/icons";
import { useMutation } from "@tanstack/react-query";
import { Button, Dropdown, Tabs } from "antd";
import type { ReactNode } from "react";
import { useMatch, useNavigate, useSearchParams } from "react-router";
import { downloadFile } from "../../api/files.js";
import { useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { Balance } from "./balance.js";
import { StockCard } from "./card.js";
import { Controlled } from "./controlled.js";
import { Levels } from "./levels.js";
import { MESSAGES } from "./messages.js";
import { StockList } from "./stock_list.js";
import { StockTasks } from "./tasks.js";

const TABS = [
  ["batches", StockList],
  ["levels", Levels],
  ["balance", Balance],
  ["card", StockCard],
  ["controlled", Controlled],
  ["tasks", StockTasks],
] as const;

const LINKS = [
  ["import", "/import", "post /v1/import"],
  ["writeOff", "/stock/write-off", "post /v1/stock/write-off"],
  ["return", "/stock/return", "post /v1/stock/return"],
  ["transfers", "/stock/transfers", "get /v1/stock/transfers"],
  ["move", "/stock/move", "post /v1/packs/ward-issue"],
] as const;

/** The stock list, reorder levels and reports, with the ways to change the stock. */
export function StockPage(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const [params] = useSearchParams();
  const navigate = useNavigate();
  const named = useMatch("/stock/:tab")?.params.tab ?? params.get("tab");
  const [active] = TABS.find(([key]) => key === named) ?? TABS[0];
  const save = useMutation({
    mutationFn: (format: string) => downloadFile(`stock.${format}`, `/v1/export/stock?format=${format}`),
    meta: { skipReload: true },
  });
  const formats = [
    { key: "xlsx", label: "Excel (.xlsx)" },
    { key: "csv", label: "CSV (.csv)" },
  ];
  const actions = (
    <>
      <Dropdown trigger={["click"]} autoFocus menu={{ items: formats, onClick: ({ key }) => save.mutate(key) }}>
        <Button loading={save.isPending} icon={<DownOutlined aria-hidden />} iconPlacement="end">
          {common("export")}
        </Button>
      </Dropdown>
      {LINKS.map(
        ([label, path, operation]) =>
          user.may(operation) && (
            <LinkButton key={path} to={path}>
              {t(label)}
            </LinkButton>
          ),
      )}
      {user.may("post /v1/stocktakes") && (
        <LinkButton type="primary" to="/stocktakes?start">
          {t("startStocktake")}
        </LinkButton>
      )}
    </>
  );
  return (
    <Page title={t("stock")} actions={actions}>
      <ErrorAlert error={save.error} />
      <Tabs
        activeKey={active}
        onChange={(tab) => void navigate(tab === "card" ? "/stock/card" : `/stock?tab=${tab}`)}
        destroyOnHidden
        items={TABS.map(([key, Content]) => ({ key, label: t(key), children: <Content /> }))}
      />
    </Page>
  );
}
