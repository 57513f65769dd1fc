import { Alert, Card, Skeleton } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { meets, useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { Page } from "../../components/page.js";
import type { Widget } from "../../feature.js";
import { formatDate } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { useTodos } from "../../layout/todos.js";
import { FEATURES } from "../index.js";
import { MESSAGES } from "./messages.js";

/** The start page: the user's tasks, and the widgets of all features that their role can use. */
export function Dashboard(): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const widgets = FEATURES.flatMap(({ widgets = [] }) => widgets)
    .filter(({ requires }) => meets(user, requires))
    .toSorted((a, b) => a.order - b.order);
  const render = (slot: Widget["slot"]): ReactNode =>
    widgets.map((widget, index) => widget.slot === slot && <widget.component key={index} />);
  return (
    <Page title={t("dashboard")} actions={render("action")}>
      {render("banner")}
      <div className="figures">{render("figure")}</div>
      <div className="cards">
        <TodoList />
        {render("card")}
      </div>
    </Page>
  );
}

function TodoList(): ReactNode {
  const t = useMessages(MESSAGES);
  const { todos, isLoading, isIncomplete } = useTodos();
  return (
    <Card size="small" title={<h2>{t("todo")}</h2>} aria-busy={isLoading}>
      {isIncomplete && <Alert className="spaced" type="warning" showIcon title={t("incomplete")} />}
      {(todos.length > 0 || !(isLoading || isIncomplete)) && (
        <DataTable
          rows={todos}
          rowKey={({ path, task }) => `${path} ${task}`}
          empty={t("nothing")}
          hasFilter={false}
          hasCard={false}
          pageSize={12}
          columns={[
            { title: t("kind"), render: ({ severity, kind }) => <StatusTag tone={severity}>{kind}</StatusTag> },
            { title: t("task"), render: ({ path, task }) => <Link to={path}>{task}</Link> },
            { title: t("since"), width: 110, render: ({ sinceMs }) => sinceMs !== undefined && formatDate(sinceMs) },
          ]}
        />
      )}
      {isLoading && <Skeleton title={false} />}
    </Card>
  );
}
