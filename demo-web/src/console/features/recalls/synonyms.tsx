// The names in patients' records that the node cannot identify, and the generic names that staff give them.

import { useQuery } from "@tanstack/react-query";
import { Button, Checkbox, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { Refusal } from "../../../shared/hospital/node.js";
import { api, body, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { defineMessages, useMessages } from "../../i18n/messages.js";

type Synonym = Schema<"MedicineSynonym">;

/** The names that keep a list of patients incomplete. */
export function UnidentifiedNames({ names }: { names: Schema<"UnidentifiedMedicine">[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const rows = names.map(({ name, records }) => ({ name, generic_name: "", detail: records }));
  return rows.length > 0 && <NameTable rows={rows} detailTitle={t("records")} />;
}

/** The names that staff have identified, so that they can correct a mistake. */
export function Synonyms(): ReactNode {
  const t = useMessages(MESSAGES);
  const { data } = useQuery({ queryKey: ["recall-synonyms"], queryFn: () => body(api.GET("/v1/recalls/synonyms")) });
  const rows = (data?.synonyms ?? []).map((synonym) => ({ ...synonym, detail: synonym.generic_name }));
  if (rows.length === 0) return null;
  return (
    <details>
      <summary>{t("identified", { count: rows.length })}</summary>
      <NameTable rows={rows} detailTitle={t("genericName")} />
    </details>
  );
}

/** Asks for the generic name of one name. */
export function IdentifyButton({ name }: { name: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const [isOpen, setOpen] = useState(false);
  if (!useUser().may("post /v1/recalls/synonyms")) return null;
  return (
    <>
      <Button size="small" onClick={() => setOpen(true)}>
        {t("identify")}
      </Button>
      {isOpen && <SynonymDialog synonym={{ name, generic_name: "" }} onClose={() => setOpen(false)} />}
    </>
  );
}

type Row = Synonym & { detail: string | number };

function NameTable({ rows, detailTitle }: { rows: Row[]; detailTitle: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const mayIdentify = useUser().may("post /v1/recalls/synonyms");
  const [chosen, setChosen] = useState<Synonym>();
  const action = (row: Row): ReactNode => (
    <Button size="small" onClick={() => setChosen(row)}>
      {t(row.generic_name ? "change" : "identify")}
    </Button>
  );
  return (
    <>
      <DataTable<Row>
        rows={rows}
        rowKey={({ name }) => name}
        empty=""
        hasCard={false}
        hasFilter={false}
        pageSize={10}
        tableProps={{ size: "small" }}
        columns={[
          { title: t("name"), value: ({ name }) => name },
          { title: detailTitle, value: ({ detail }) => detail },
          mayIdentify && { title: common("actions"), render: action },
        ]}
      />
      {chosen && <SynonymDialog synonym={chosen} onClose={() => setChosen(undefined)} />}
    </>
  );
}

function SynonymDialog({ synonym, onClose }: { synonym: Synonym; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const [isUnknown, setUnknown] = useState(false);
  const { name, generic_name } = synonym;
  const save = async (values: Synonym): Promise<void> => {
    try {
      await api.POST("/v1/recalls/synonyms", { body: { ...values, name } });
    } catch (error) {
      setUnknown(error instanceof Refusal && Boolean(error.told.isConfirmable));
      throw error;
    }
  };
  return (
    <FormDialog<Synonym>
      title={t("question", { name: printable(name) })}
      initialValues={{ generic_name }}
      onSubmit={save}
      onClose={onClose}
    >
      <Form.Item
        name="generic_name"
        label={t("genericName")}
        extra={t(generic_name ? "changeHint" : "identifyHint")}
        rules={[{ required: !generic_name, whitespace: true }]}
      >
        <Input maxLength={200} onChange={() => setUnknown(false)} />
      </Form.Item>
      {isUnknown && (
        <Form.Item name="confirmed" valuePropName="checked" preserve={false}>
          <Checkbox>{t("confirmed")}</Checkbox>
        </Form.Item>
      )}
    </FormDialog>
  );
}

const MESSAGES = defineMessages({
  name: ["Name", "名称"],
  records: ["Records", "相关记录数"],
  genericName: ["Generic name", "通用名"],
  identify: ["Identify", "对照通用名"],
  change: ["Change", "修改"],
  identified: ["Brands and abbreviations already identified: {count}", "已对照的商品名和缩写（{count} 个）"],
  question: ["Which medicine is “{name}”?", "“{name}”是哪种药品？"],
  identifyHint: [
    "This and later recalls use it. Repeat a name that is already generic. If letter and records differ in language, give it in both.",
    "本次及今后的召回均按此通用名查找，本身即为通用名的照填即可。召回函与用药记录语种不同的，请同时填写中英文通用名。",
  ],
  changeHint: ["Leave it empty to remove the entry.", "清空后保存即删除此对照。"],
  confirmed: ["The name is spelt correctly", "已核对，名称无误"],
});
