import { DownOutlined, PlusOutlined } from "@ant-design/icons";
import { useQuery } from "@tanstack/react-query";
import { Button, Dropdown, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { type AccountAction, AccountDialog, NewAccountDialog } from "./account_dialogs.js";
import { MESSAGES } from "./messages.js";
import { ACCOUNTS } from "./queries.js";
import { roleNames } from "./roles.js";

type Account = Schema<"Account">;

/** The staff accounts, with the actions on each. */
export function Accounts(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [user, language] = [useUser(), useLanguage()];
  const accounts = useQuery(ACCOUNTS);
  const loginWays = useQuery({ queryKey: ["login-ways"], queryFn: () => body(api.GET("/v1/login/openid")) });
  const [open, setOpen] = useState<{ account: Account; action: AccountAction }>();
  const statusOf = ({ is_closed: isClosed }: Account): string => t(isClosed ? "closed" : "active");
  const renderActions = (account: Account): ReactNode => {
    const button = (action: AccountAction): ReactNode => (
      <Button type="link" size="small" onClick={() => setOpen({ account, action })}>
        {t(action)}
      </Button>
    );
    if (account.is_closed) return button("reopen");
    // Administrators must not lock themselves out.
    const isOther = account.name !== user.subject;
    const offered = {
      resetPassword: isOther,
      newBadge: true,
      unlink: isOther && loginWays.data?.openid,
      close: isOther,
    };
    const items = (["resetPassword", "newBadge", "unlink", "close"] as const)
      .filter((action) => offered[action])
      .map((action) => ({
        key: action,
        label: t(action),
        danger: action === "close",
        onClick: () => setOpen({ account, action }),
      }));
    return (
      <Flex gap="small">
        {button("editRoles")}
        <Dropdown menu={{ items }} trigger={["click"]} autoFocus destroyOnHidden>
          <Button
            type="link"
            size="small"
            aria-label={t("moreFor", { name: printable(account.name) })}
            icon={<DownOutlined aria-hidden />}
            iconPlacement="end"
          >
            {t("more")}
          </Button>
        </Dropdown>
      </Flex>
    );
  };
  return (
    <>
      <Loaded query={accounts}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ name }) => name}
            empty={t("noAccounts")}
            columns={[
              {
                title: t("userName"),
                value: ({ name }) => name,
                render: ({ name }) => (
                  <>
                    {printable(name)} {name === user.subject && <StatusTag tone="info">{t("you")}</StatusTag>}
                  </>
                ),
              },
              { title: t("roles"), value: ({ staff }) => roleNames(staff, language) },
              { title: t("badge"), value: (account) => (account.has_badge ? t("badgeIssued") : "–") },
              {
                title: common("status"),
                value: statusOf,
                render: (account) => (
                  <StatusTag tone={account.is_closed ? "neutral" : "success"}>{statusOf(account)}</StatusTag>
                ),
              },
              { title: common("actions"), width: 220, render: renderActions },
            ]}
          />
        )}
      </Loaded>
      {open && <AccountDialog {...open} onClose={() => setOpen(undefined)} />}
    </>
  );
}

/** The button that adds an account. */
export function AddAccountButton(): ReactNode {
  const t = useMessages(MESSAGES);
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button type="primary" icon={<PlusOutlined aria-hidden />} onClick={() => setOpen(true)}>
        {t("addAccount")}
      </Button>
      {isOpen && <NewAccountDialog onClose={() => setOpen(false)} />}
    </>
  );
}
