// The questions about the stock that wait for a pharmacist.

import { queryOptions, useQuery } from "@tanstack/react-query";
import { Alert, Button, Flex, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import type { Operation } from "../../api/operations.js";
import { localName, medicineName, productCode, queryClient } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import type { Todo } from "../../feature.js";
import { COMMON } from "../../i18n/common.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translate, translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { IdentifyButton } from "../recalls/synonyms.js";
import { TASK_MESSAGES } from "./messages.js";
import { medicineQuery } from "./queries.js";

type Task = Schema<"StockTask">;

const tasksQuery = queryOptions({
  queryKey: ["stock", "tasks"],
  queryFn: async () => (await body(api.GET("/v1/stock/tasks"))).tasks,
});

/** Loads one dashboard task for each kind of question. */
export async function loadTaskTodos(language: Language): Promise<Todo[]> {
  const t = translator(TASK_MESSAGES, language);
  const tasks = await queryClient.fetchQuery(tasksQuery);
  const firsts = tasks.filter(({ kind }, index) => kind !== tasks[index - 1]?.kind);
  return firsts.map((first) => {
    const count = tasks.filter(({ kind }) => kind === first.kind).length;
    const task = describe(first, language);
    return {
      severity: SEVERITIES[first.kind],
      kind: t(first.kind),
      task: count > 1 ? t("andMore", { task, count: count - 1 }) : task,
      path: "/stock?tab=tasks",
      count,
    };
  });
}

/** All questions, each with the actions that settle it. */
export function StockTasks(): ReactNode {
  const t = useMessages(TASK_MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  return (
    <Loaded query={useQuery(tasksQuery)}>
      {(tasks) => (
        <DataTable
          rows={tasks}
          rowKey={({ kind, product, lot, other }) => [kind, product, lot, other].join(" ")}
          empty={t("none")}
          columns={[
            {
              title: t("kind"),
              value: ({ kind }) => t(kind),
              render: ({ kind }) => <StatusTag tone={SEVERITIES[kind]}>{t(kind)}</StatusTag>,
            },
            {
              title: t("task"),
              value: (task) => describe(task, language),
              render: (task) => (
                <>
                  {describe(task, language)}
                  <div className="secondary">{t(`${task.kind}.advice`)}</div>
                </>
              ),
            },
            {
              title: common("actions"),
              render: (task) => (
                <Flex gap="small" wrap>
                  <TaskActions task={task} />
                </Flex>
              ),
            },
          ]}
        />
      )}
    </Loaded>
  );
}

function describe({ kind, names, product, lot, other }: Task, language: Language): string {
  return printable(
    translate(TASK_MESSAGES[`${kind}.task`], language, {
      name: localName(names ?? {}, language),
      code: productCode(product ?? ""),
      lot: lot ?? "",
      location: other ?? translate(TASK_MESSAGES.store, language),
      other: kind === "duplicate" || kind === "unconfirmed-link" ? productCode(other ?? "") : (other ?? ""),
    }),
  );
}

function TaskActions({ task }: { task: Task }): ReactNode {
  const t = useMessages(TASK_MESSAGES);
  const language = useLanguage();
  const user = useUser();
  const product = task.product ?? "";
  const other = task.other ?? "";
  const query = task.kind === "unconfirmed-link" ? { confirm: "true" } : {};
  const link = (operation: Operation, label: string, to: string): ReactNode =>
    user.may(operation) && (
      <LinkButton size="small" to={to}>
        {label}
      </LinkButton>
    );
  switch (task.kind) {
    case "unconfirmed-mapping":
      return link("post /v1/prescription-codes", t("openSettings"), "/settings?tab=codes");
    case "prescription-validity":
      return link("post /v1/settings", t("openSettings"), "/settings?tab=pharmacy");
    case "unconfirmed-link":
    case "duplicate":
      return (
        user.may("post /v1/medicines/link") &&
        (["same", "different"] as const).map((answer) => (
          <Decision
            key={answer}
            answer={answer}
            send={() =>
              api.POST("/v1/medicines/link", {
                params: { query },
                body: { product, other, is_same: answer === "same" },
              })
            }
          >
            <MedicineFacts product={product} />
            <MedicineFacts product={other} />
          </Decision>
        ))
      );
    case "similar-lot":
      return (
        <>
          {link("post /v1/recalls/notices", t("enterNotice"), paths.newLetter(product, task.lot))}
          {user.may("post /v1/lots/distinct") && (
            <Decision
              answer="distinct"
              send={() => api.POST("/v1/lots/distinct", { body: { product, lot: task.lot ?? "" } })}
            >
              <p>{describe(task, language)}</p>
            </Decision>
          )}
        </>
      );
    case "possible-recall":
    case "unidentified-medicine":
      return (
        <>
          {task.unidentified_name && <IdentifyButton name={task.unidentified_name} />}
          {other && link("get /v1/recalls/letters/{id}", t("openLetter"), paths.letter(other))}
        </>
      );
    case "owned-by-mistake":
      return link("post /v1/medicines/give-up", t("giveUp"), `${paths.medicine(product)}?action=give-up`);
    case "unknown-pack-size":
      return link("post /v1/medicines/change", t("enterPackSize"), `${paths.medicine(product)}?action=change`);
    case "wrong-link":
      return link("post /v1/packs/correct-batch", t("openBox"), paths.item(other));
    case "recount":
      return link("post /v1/stocktakes", t("openStocktakes"), "/stocktakes");
    case "pack-size-differs":
      return (
        user.may("post /v1/stock/convert") && (
          <Decision
            answer="convert"
            send={({ reason }) => api.POST("/v1/stock/convert", { body: { product, lot: task.lot ?? "", reason } })}
          >
            <MedicineFacts product={product} />
            <p>{describe(task, language)}</p>
            <Form.Item
              name="reason"
              label={translate(COMMON.reason, language)}
              rules={[{ required: true, whitespace: true }]}
            >
              <Input autoComplete="off" />
            </Form.Item>
          </Decision>
        )
      );
    case "batch-disputed":
    case "counted-twice":
    case "unshipped-receipt":
    case "receipt-without-order":
    case "overdue-order":
      return link("get /v1/purchase-orders/{order}", t("openOrder"), paths.order(other));
  }
}

interface DecisionProps {
  answer: "same" | "different" | "distinct" | "convert";
  send: (values: { reason: string }) => Promise<unknown>;
  children: ReactNode;
}

/** A button that shows the effect of an answer before it sends it. */
function Decision({ answer, send, children }: DecisionProps): ReactNode {
  const t = useMessages(TASK_MESSAGES);
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button size="small" onClick={() => setOpen(true)}>
        {t(answer)}
      </Button>
      {isOpen && (
        <FormDialog
          title={t(answer)}
          submitLabel={t("confirm")}
          success={t("saved")}
          onSubmit={send}
          onClose={() => setOpen(false)}
        >
          {children}
          <Alert className="spaced" type="warning" showIcon title={t(`${answer}.effect`)} />
        </FormDialog>
      )}
    </>
  );
}

function MedicineFacts({ product }: { product: string }): ReactNode {
  const language = useLanguage();
  return (
    <Loaded query={useQuery(medicineQuery(product))}>
      {({ info }) => (
        <p>
          <strong>{medicineName({ info, product }, language)}</strong> <Code>{productCode(product)}</Code>
          <br />
          {printable([info?.form, info?.pack_size, info?.holder, info?.approval_number].filter(Boolean).join(" · "))}
        </p>
      )}
    </Loaded>
  );
}

const SEVERITIES: Record<Task["kind"], Todo["severity"]> = {
  "possible-recall": "error",
  "unidentified-medicine": "error",
  "similar-lot": "error",
  duplicate: "warning",
  "unconfirmed-link": "warning",
  "unconfirmed-mapping": "warning",
  "prescription-validity": "warning",
  "owned-by-mistake": "warning",
  "overdue-order": "warning",
  "batch-disputed": "error",
  "counted-twice": "error",
  "unshipped-receipt": "error",
  "receipt-without-order": "warning",
  recount: "warning",
  "wrong-link": "error",
  "pack-size-differs": "warning",
  "unknown-pack-size": "info",
};
