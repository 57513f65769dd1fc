import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Checkbox, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { uploadFile } from "../../api/files.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { FileField } from "../../components/file_field.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

interface ImportValues {
  name: string;
  file: File;
  allSheets: boolean;
}

/** The lists that fill in the form for unknown codes at goods-in. */
export function Catalogues(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const mayChange = useUser().may("post /v1/catalogues");
  const query = useQuery({ queryKey: ["catalogues"], queryFn: () => body(api.GET("/v1/catalogues")) });
  const [isImporting, setImporting] = useState(false);
  const [removing, setRemoving] = useState<string>();
  const [result, setResult] = useState<Schema<"CatalogueImport">>();
  const upload = async ({ name, file, allSheets }: ImportValues): Promise<void> =>
    setResult(await uploadFile(`/v1/catalogues?name=${encodeURIComponent(name.trim())}&all-sheets=${allSheets}`, file));
  const remove = async (name: string): Promise<void> => {
    await api.POST("/v1/catalogues/remove", { body: { name } });
    setResult(undefined);
  };
  return (
    <Page
      title={t("catalogues")}
      parent={{ path: "/medicines", label: t("medicines") }}
      actions={
        mayChange && (
          <Button type="primary" onClick={() => setImporting(true)}>
            {t("importCatalogue")}
          </Button>
        )
      }
    >
      <span className="secondary">{t("cataloguesHint")}</span>
      {result && <ImportResult result={result} />}
      <Loaded query={query}>
        {({ catalogues }) => (
          <DataTable
            rows={catalogues}
            rowKey={({ name }) => name}
            empty={t("noCatalogue")}
            hasFilter={false}
            columns={[
              { title: t("catalogueName"), value: ({ name }) => name },
              { title: t("entries"), align: "right", value: ({ entries }) => entries },
              { title: t("withCode"), align: "right", value: (catalogue) => catalogue.entries_with_code },
              { title: t("importedAt"), value: (catalogue) => formatTime(catalogue.imported_ms) },
              mayChange && {
                title: common("actions"),
                render: ({ name }) => (
                  <Button type="link" size="small" onClick={() => setRemoving(name)}>
                    {common("remove")}
                  </Button>
                ),
              },
            ]}
          />
        )}
      </Loaded>
      {isImporting && (
        <FormDialog
          title={t("importCatalogue")}
          submitLabel={t("import")}
          initialValues={{ allSheets: true }}
          onSubmit={upload}
          onClose={() => setImporting(false)}
        >
          <Form.Item
            name="name"
            label={t("catalogueName")}
            extra={t("catalogueNameHint")}
            rules={[{ required: true, whitespace: true }]}
          >
            <Input />
          </Form.Item>
          <Form.Item name="file" label={t("file")} rules={[{ required: true }]}>
            <FileField />
          </Form.Item>
          <Form.Item name="allSheets" valuePropName="checked">
            <Checkbox>{t("allSheets")}</Checkbox>
          </Form.Item>
        </FormDialog>
      )}
      {removing !== undefined && (
        <FormDialog
          title={t("removeCatalogue", { name: removing })}
          submitLabel={common("remove")}
          isDangerous
          onSubmit={() => remove(removing)}
          onClose={() => setRemoving(undefined)}
        >
          <p>{t("removeHint")}</p>
        </FormDialog>
      )}
    </Page>
  );
}

function ImportResult({ result }: { result: Schema<"CatalogueImport"> }): ReactNode {
  const t = useMessages(MESSAGES);
  const problems = [...result.notes, ...result.refusals, ...result.code_errors].map((problem, key) => ({
    ...problem,
    key,
  }));
  const isComplete = result.refused_rows + result.ignored_codes === 0;
  const columns = t("columnsRead", { columns: result.columns.map(({ heading }) => heading).join(", ") });
  return (
    <>
      <Alert
        type={isComplete ? "success" : "warning"}
        showIcon
        title={t("imported", { count: result.catalogue.entries })}
        description={
          isComplete
            ? columns
            : `${t("leftOut", { rows: result.refused_rows, codes: result.ignored_codes })} ${columns}`
        }
      />
      {problems.length > 0 && (
        <DataTable
          rows={problems}
          rowKey={({ key }) => key}
          empty=""
          pageSize={10}
          columns={[
            { title: t("row"), value: ({ row }) => row },
            {
              title: t("problem"),
              value: ({ title, detail }) => `${title} ${detail}`,
              render: ({ title, detail }) => (
                <>
                  <strong>{printable(title)}</strong>
                  <br />
                  {printable(detail)}
                </>
              ),
            },
          ]}
        />
      )}
    </>
  );
}
