import { QuestionCircleOutlined } from "@ant-design/icons";
import type { ReactNode } from "react";
import { useLocation } from "react-router";
import { useLanguage } from "../i18n/language.js";
import { useMessages } from "../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** A link to the manual's page about the current screen. It opens a new tab, so that unfinished work stays. */
export function HelpLink(): ReactNode {
  const t = useMessages(MESSAGES);
  const root = useLanguage() === "en" ? "/manual" : "/manual/zh";
  const page = PAGES[useLocation().pathname.split("/")[1] ?? ""] ?? "pharmacy/console";
  return (
    <a href={`${root}/${page}.html`} target="_blank" rel="noreferrer">
      <QuestionCircleOutlined aria-hidden />
      {t("help")}
    </a>
  );
}

/** The manual's pages, by the first part of a screen's address. */
const PAGES: Record<string, string> = {
  alerts: "pharmacy/alerts",
  approvals: "operating/members",
  audit: "pharmacy/audit",
  catalogues: "pharmacy/catalogues",
  contracts: "operating/contracts",
  dispense: "pharmacy/dispensing",
  import: "pharmacy/lists",
  ledger: "pharmacy/audit",
  medicines: "pharmacy/medicines",
  members: "pharmacy/regulators",
  orders: "pharmacy/orders",
  packing: "pharmacy/labels",
  patients: "pharmacy/patients",
  production: "pharmacy/labels",
  quarantine: "pharmacy/stock",
  recalls: "pharmacy/recalls",
  receive: "pharmacy/receiving",
  sales: "pharmacy/sales",
  settings: "operating/accounts",
  ship: "pharmacy/orders",
  stock: "pharmacy/stock",
  stocktakes: "pharmacy/stocktake",
  temperature: "pharmacy/temperature",
};
