// The notices that only the safety list has. A regulator can end them.

import { useQuery } from "@tanstack/react-query";
import { Button, Checkbox, Form } from "antd";
import { type ReactNode, useState } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { localName, productCode, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import type { Todo } from "../../feature.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { defineMessages, translator, useMessages } from "../../i18n/messages.js";
import { className, useCauseNames } from "./labels.js";
import { rulesText } from "./letters/labels.js";
import { MESSAGES as RECALLS } from "./messages.js";

type Notice = Schema<"ListedNotice">;

const loadNotices = async (): Promise<Notice[]> => (await body(api.GET("/v1/recalls/listed"))).notices;

const nameOf = ({ names, product }: Pick<Notice, "names" | "product">, language: Language): string =>
  [localName(names ?? {}, language), productCode(product)].filter(Boolean).join(" · ");

const linkedName = ({ linked_names: names, linked_product: product }: Notice, language: Language): string =>
  product ? nameOf({ names, product }, language) : "";

/** Loads a regulator's task for the reports that no order has confirmed. */
export async function loadListedTodos(language: Language): Promise<Todo[]> {
  const count = (await loadNotices()).filter(({ is_undecided }) => is_undecided).length;
  const kind = translator(RECALLS, language)("tabReports");
  const task = translator(MESSAGES, language)("todo", { count });
  return count > 0 ? [{ severity: "warning", kind, task, path: "/recalls?tab=listed" }] : [];
}

/** The ranges, unknown batches and holds about which devices warn. */
export function ListedNotices(): ReactNode {
  const t = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const mayEnd = useUser().may("post /v1/recalls/listed/end");
  const causeOf = useCauseNames();
  const memberName = useMemberNames();
  const query = useQuery({ queryKey: ["recalls-listed"], queryFn: loadNotices });
  const [ending, setEnding] = useState<Notice>();
  const kindOf = (notice: Notice): string => {
    const measure = t(notice.measure);
    if (notice.linked_product) return t("linked", { measure, name: linkedName(notice, language) });
    return notice.is_report ? t("reported", { measure }) : measure;
  };
  const action = (notice: Notice): ReactNode => (
    <Button size="small" onClick={() => setEnding(notice)}>
      {notice.is_report ? recalls("dismiss") : t("lift")}
    </Button>
  );
  return (
    <>
      <p className="secondary">{t("about")}</p>
      <Loaded query={query}>
        {(notices) => (
          <DataTable<Notice>
            rows={notices}
            rowKey={({ id }) => id}
            empty={t("none")}
            columns={[
              { title: common("medicine"), value: (notice) => nameOf(notice, language) },
              { title: common("batch"), value: ({ rules }) => rulesText(rules, language) },
              { title: recalls("kind"), value: kindOf },
              { title: recalls("class"), value: ({ severity }) => className(recalls, severity) },
              { title: recalls("cause"), value: causeOf },
              {
                title: t("member"),
                value: ({ members }) => members.map(memberName).join(" · ") || recalls("otherReport"),
              },
              { title: common("time"), value: ({ time_ms }) => formatTime(time_ms) },
              ...(mayEnd ? [{ title: common("actions"), render: action }] : []),
            ]}
          />
        )}
      </Loaded>
      {ending && <EndDialog notice={ending} onClose={() => setEnding(undefined)} />}
    </>
  );
}

function EndDialog({ notice, onClose }: { notice: Notice; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const language = useLanguage();
  const title = notice.is_report ? recalls("dismiss") : t("lift");
  return (
    <FormDialog<{ confirm?: boolean }>
      title={title}
      submitLabel={title}
      isDangerous
      onSubmit={({ confirm = false }) => api.POST("/v1/recalls/listed/end", { body: { id: notice.id, confirm } })}
      onClose={onClose}
    >
      <p>
        <strong>{nameOf(notice, language)}</strong>
      </p>
      <p>{rulesText(notice.rules, language)}</p>
      {notice.is_report && <p>{recalls("dismissEffect")}</p>}
      <p>{t("batchesStay")}</p>
      {notice.linked_product && (
        <Form.Item name="confirm" valuePropName="checked">
          <Checkbox>{t("wrongLink", { name: linkedName(notice, language) })}</Checkbox>
        </Form.Item>
      )}
    </FormDialog>
  );
}

const MESSAGES = defineMessages({
  about: [
    "Public scans also warn about these goods. A regulator confirms a report by entering a recall letter for the same goods.",
    "公众扫描以下范围内的药品时也会看到提示。监管部门录入相同范围的召回函，即为确认上报。",
  ],
  none: ["No further notices", "暂无其他条目"],
  todo: ["Reported ranges and holds to confirm or dismiss: {count}", "{count} 条上报的召回范围或风险提示待确认或驳回"],
  member: ["Entered by", "录入单位"],
  recall: ["Recall", "召回"],
  withdrawal: ["Withdrawal", "撤市"],
  hold: ["Hold", "暂停使用"],
  expiry: ["Earlier expiry date", "有效期提前"],
  reported: ["{measure} (reported)", "{measure}（医院上报）"],
  linked: ["{measure} (ordered for the linked code of {name})", "{measure}（来自关联药品 {name}）"],
  wrongLink: ["The order for {name} does not apply to this code", "针对 {name} 的措施不适用于本编码"],
  lift: ["Lift the order", "解除"],
  batchesStay: [
    "Batches on the ledger that have their own recall or report keep it. Lift or dismiss those one by one.",
    "账本中已被单独召回或上报的批次不受影响，须逐批解除或驳回。",
  ],
});
