import { MenuOutlined, UserOutlined } from "@ant-design/icons";
import { useQuery } from "@tanstack/react-query";
import { Button, Drawer, Dropdown, type MenuProps } from "antd";
import { type ReactNode, useState } from "react";
import { Outlet, ScrollRestoration, useLocation } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { trusted } from "../../shared/hospital/trust.js";
import { queryClient, useMemberNames } from "../api/queries.js";
import { PasswordDialog } from "../auth/password.js";
import { session } from "../auth/session.js";
import { useUser } from "../auth/user.js";
import { LinkButton } from "../components/display.js";
import { FEATURES } from "../features/index.js";
import { STAFF_ROLES } from "../i18n/common.js";
import { setLanguage, useLanguage } from "../i18n/language.js";
import { translate, useMessages } from "../i18n/messages.js";
import { BackupNotice } from "./backup_notice.js";
import { CountersignerDialog } from "./countersigner.js";
import { LedgerStatus, OutageNotice } from "./ledger_status.js";
import { canToggleManufacturing, setShowsManufacturing, useShowsManufacturing } from "./manufacturing.js";
import { MESSAGES } from "./messages.js";
import { SearchField } from "./search_field.js";
import { Brand, Sidebar } from "./sidebar.js";

/** The sidebar and top bar around the pages of a logged-in user. */
export function Frame(): ReactNode {
  const t = useMessages(MESSAGES);
  const [isMenuOpen, setMenuOpen] = useState(false);
  return (
    <div className="frame">
      <Button className="skip" onClick={() => document.querySelector("main")?.focus()}>
        {t("skip")}
      </Button>
      <div className="sidebar">
        <Sidebar />
      </div>
      <Drawer
        rootClassName="menu-drawer"
        title={t("menu")}
        placement="left"
        size={240}
        open={isMenuOpen}
        onClose={() => setMenuOpen(false)}
        destroyOnHidden
      >
        <Sidebar onNavigate={() => setMenuOpen(false)} />
      </Drawer>
      <div className="column">
        <header className="top">
          <Button
            className="menu-button"
            icon={<MenuOutlined />}
            aria-label={t("menu")}
            onClick={() => setMenuOpen(true)}
          />
          <SearchField />
          <LedgerStatus />
          <LanguageButton />
          <UserMenu />
        </header>
        <main tabIndex={-1}>
          <div className="notices">
            <BackupNotice />
            <OutageNotice />
            {FEATURES.map(({ Notice }, index) => Notice && <Notice key={index} />)}
          </div>
          <Outlet />
        </main>
        <DemoNotice />
      </div>
      <CountersignerDialog />
      <ScrollRestoration />
    </div>
  );
}

/** The top bar around the login and the public pages. */
export function PublicFrame({ children }: { children: ReactNode }): ReactNode {
  const t = useMessages(MESSAGES);
  const isExplorer = useLocation().pathname.startsWith("/ledger");
  return (
    <div className="frame">
      <div className="column">
        <header className="top">
          <Brand />
          <LanguageButton />
          {isExplorer && <LinkButton to="/">{t("login")}</LinkButton>}
        </header>
        <main tabIndex={-1}>{children}</main>
        <DemoNotice />
      </div>
    </div>
  );
}

function LanguageButton(): ReactNode {
  const other = useLanguage() === "en" ? "zh-Hans" : "en";
  const change = (): void => {
    setLanguage(other);
    // Some responses contain the node's own sentences.
    void queryClient.invalidateQueries();
  };
  return (
    <Button type="text" lang={other} onClick={change}>
      {other === "en" ? "English" : "中文"}
    </Button>
  );
}

function UserMenu(): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, language, memberName] = [useUser(), useLanguage(), useMemberNames()];
  const [isChangingPassword, setChangingPassword] = useState(session.state().hasInitialPassword);
  const showsManufacturing = useShowsManufacturing();
  const roles = user.roles.map((role) => translate(STAFF_ROLES[role] ?? [role, role], language)).join(" · ");
  const items: MenuProps["items"] = [
    { type: "group", label: roles },
    session.hasAccount
      ? { key: "password", label: t("changePassword"), onClick: () => setChangingPassword(true) }
      : null,
    canToggleManufacturing(user)
      ? {
          key: "manufacturing",
          label: t(showsManufacturing ? "hideManufacturing" : "showManufacturing"),
          onClick: () => setShowsManufacturing(!showsManufacturing),
        }
      : null,
    { key: "logout", label: t("logout"), onClick: () => session.logout() },
  ];
  return (
    <>
      <Dropdown menu={{ items }} trigger={["click"]} autoFocus>
        <Button
          type="text"
          className="user"
          icon={<UserOutlined aria-hidden />}
        >{`${printable(user.subject)}, ${memberName(user.member)}`}</Button>
      </Dropdown>
      {isChangingPassword && <PasswordDialog onClose={() => setChangingPassword(false)} />}
    </>
  );
}

function DemoNotice(): ReactNode {
  const t = useMessages(MESSAGES);
  const { data } = useQuery({ queryKey: ["anchor"], queryFn: trusted });
  return data?.demo && <footer>{t("demo")}</footer>;
}
