import { MedicineBoxOutlined } from "@ant-design/icons";
import type { ReactNode } from "react";
import { LinkButton } from "../../components/display.js";
import type { Feature, Todo } from "../../feature.js";
import type { Language } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { DISPENSE, loadOutbox, READ_OUTBOX } from "./api.js";
import "./dispense.css";
import { DispensePage } from "./dispense_page.js";
import { MESSAGES, OUTBOX_MESSAGES } from "./messages.js";
import { DispensingNotice } from "./notice.js";
import { OpenedFigure } from "./opened.js";
import { OutboxPage } from "./outbox.js";
import { DeskProvider, DISPENSE_PATH, openOnWristband, OUTBOX_PATH } from "./provider.js";

function DispenseButton(): ReactNode {
  return (
    <LinkButton type="primary" to={DISPENSE_PATH}>
      {useMessages(MESSAGES)("dispense")}
    </LinkButton>
  );
}

async function loadTodos(language: Language): Promise<Todo[]> {
  const t = translator(OUTBOX_MESSAGES, language);
  const waiting = await loadOutbox();
  const count = waiting.flatMap(({ items }) => items).length;
  const sinceMs = Math.min(Date.now(), ...waiting.flatMap(({ since_ms: since }) => since ?? []));
  return count === 0
    ? []
    : [{ severity: "warning", kind: t("todoKind"), task: t("todo", { count }), path: OUTBOX_PATH, sinceMs }];
}

export const feature: Feature = {
  pages: [
    { path: DISPENSE_PATH, component: DispensePage, requires: DISPENSE },
    { path: OUTBOX_PATH, component: OutboxPage, requires: READ_OUTBOX },
  ],
  menu: [{ path: DISPENSE_PATH, label: MESSAGES.dispense, icon: <MedicineBoxOutlined />, order: 10 }],
  todos: [{ name: "outbox", requires: READ_OUTBOX, load: (_user, language) => loadTodos(language) }],
  widgets: [
    { slot: "action", order: 10, requires: DISPENSE, component: DispenseButton },
    { slot: "figure", order: 60, requires: DISPENSE, component: OpenedFigure },
  ],
  Provider: DeskProvider,
  Notice: DispensingNotice,
  onScan: openOnWristband,
};
