import { PlusOutlined } from "@ant-design/icons";
import { Button, Flex, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, type Schema } from "../../api/client.js";
import { useWards } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

type Ward = Schema<"Ward">;

/** The hospital's wards. */
export function Wards(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const wards = useWards();
  const [renaming, setRenaming] = useState<Ward>();
  const [removing, setRemoving] = useState<Ward>();
  const renderActions = (ward: Ward): ReactNode => (
    <Flex gap="small">
      <Button type="link" size="small" onClick={() => setRenaming(ward)}>
        {t("rename")}
      </Button>
      <Button type="link" size="small" danger onClick={() => setRemoving(ward)}>
        {common("remove")}
      </Button>
    </Flex>
  );

  return (
    <>
      <Loaded query={wards}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ site }) => site}
            empty={t("noWards")}
            toolbar={<span className="secondary">{t("wardsHint")}</span>}
            columns={[
              { title: t("wardName"), value: ({ name }) => name },
              { title: common("actions"), width: 220, render: renderActions },
            ]}
          />
        )}
      </Loaded>
      {renaming && <WardDialog ward={renaming} onClose={() => setRenaming(undefined)} />}
      {removing && (
        <FormDialog
          title={t("removeWard", { name: printable(removing.name) })}
          submitLabel={common("remove")}
          success={t("wardRemoved")}
          isDangerous
          onSubmit={() => api.POST("/v1/wards", { body: { site: removing.site } })}
          onClose={() => setRemoving(undefined)}
        >
          <p>{t("removeWardHint")}</p>
        </FormDialog>
      )}
    </>
  );
}

/** The button that adds a ward. */
export function AddWardButton(): ReactNode {
  const t = useMessages(MESSAGES);
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button type="primary" icon={<PlusOutlined aria-hidden />} onClick={() => setOpen(true)}>
        {t("addWard")}
      </Button>
      {isOpen && <WardDialog onClose={() => setOpen(false)} />}
    </>
  );
}

function WardDialog({ ward, onClose }: { ward?: Ward; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const { data: wards = [] } = useWards();
  const validator = (_: unknown, typed = ""): Promise<void> =>
    wards.some(({ site, name }) => name === typed.trim() && site !== ward?.site)
      ? Promise.reject(new Error(t("wardTaken")))
      : Promise.resolve();
  const submit = ({ name }: { name: string }): Promise<unknown> =>
    api.POST("/v1/wards", { body: { ...ward, name: name.trim() } });
  return (
    <FormDialog
      title={t(ward ? "rename" : "addWard")}
      success={t("wardSaved")}
      initialValues={{ name: ward?.name ?? "" }}
      onSubmit={submit}
      onClose={onClose}
    >
      <Form.Item name="name" label={t("wardName")} rules={[{ required: true, whitespace: true }, { validator }]}>
        <Input autoFocus autoComplete="off" maxLength={MAX_NAME_LENGTH} />
      </Form.Item>
    </FormDialog>
  );
}

const MAX_NAME_LENGTH = 64;
