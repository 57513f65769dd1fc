// Confirmations that change which contracts run.

import { Alert, App, Form } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { toBase64 } from "../../api/files.js";
import { localText, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { InputError } from "../../components/error_alert.js";
import { FileField } from "../../components/file_field.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { type Code, type Contract, isRegulator, titleOf, useContracts } from "./api.js";
import { MESSAGES } from "./messages.js";
import { ParameterSummary } from "./parameters.js";

interface ContractDialogProps {
  contract: Contract;
  onClose: () => void;
}

interface CodeDialogProps {
  /** Gets the request if the validators must approve the change. */
  onApproval: (request: Schema<"ApprovalRequest"> | undefined) => void;
  onClose: () => void;
}

/** Switches an existing contract on: another member's shared one, or one that was switched off. */
export function FollowDialog({ contract: { id, code, owner, parameters }, onClose }: ContractDialogProps): ReactNode {
  const [t, language, memberName] = [useMessages(MESSAGES), useLanguage(), useMemberNames()];
  const isOwn = useUser().member === owner;
  const namesake = useContracts().data?.contracts.find(
    (other) =>
      other.id !== id &&
      other.status === "in-force" &&
      (other.code.manifest?.name ?? other.code.hash) === (code.manifest?.name ?? code.hash),
  );
  const follow = (): Promise<unknown> =>
    api.POST("/v1/contracts/{contract}/follow", { params: { path: { contract: id } }, body: {} });
  return (
    <FormDialog
      title={t(isOwn ? "switchOnTitle" : "followTitle", { name: titleOf(code, language) })}
      submitLabel={t(isOwn ? "switchOn" : "follow")}
      success={t("switchedOn")}
      onSubmit={follow}
      onClose={onClose}
    >
      {code.manifest && (
        <>
          <p>{localText(code.manifest.description, language)}</p>
          <ParameterSummary form={code.manifest.parameters} values={parameters} />
        </>
      )}
      <p className="secondary">{isOwn ? t("appliesAtOnce") : t("followHint", { name: memberName(owner) })}</p>
      {namesake && <Alert className="spaced" type="warning" showIcon title={t("runsBeside", { id: namesake.id })} />}
    </FormDialog>
  );
}

/** Switches a contract off for the user's member. */
export function LeaveDialog({ contract: { id, code }, onClose }: ContractDialogProps): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const leave = (): Promise<unknown> =>
    api.POST("/v1/contracts/{contract}/leave", { params: { path: { contract: id } }, body: {} });
  return (
    <FormDialog
      title={t("switchOffTitle", { name: titleOf(code, language) })}
      submitLabel={t("switchOff")}
      isDangerous
      success={t("switchedOff")}
      onSubmit={leave}
      onClose={onClose}
    >
      <p>{t("switchOffHint")}</p>
    </FormDialog>
  );
}

/** Freezes or unfreezes code. Only a regulator's freeze needs no approval. */
export function FreezeDialog({ code, onApproval, onClose }: CodeDialogProps & { code: Code }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const isImmediate = isRegulator(useUser()) && !code.is_frozen;
  const action = code.is_frozen ? "unfreeze" : "freeze";
  const freeze = async (): Promise<void> =>
    onApproval(
      approvalOf(
        await body(
          api.POST("/v1/contract-code/{code}/freeze", {
            params: { path: { code: code.hash } },
            body: { is_frozen: !code.is_frozen },
          }),
        ),
      ),
    );
  return (
    <FormDialog
      title={t(`${action}Title`, { name: titleOf(code, language) })}
      submitLabel={t(isImmediate ? "freeze" : "createRequest")}
      isDangerous={isImmediate}
      onSubmit={freeze}
      onClose={onClose}
    >
      <p>{t(`${action}Hint`)}</p>
      <Alert
        className="spaced"
        type={isImmediate ? "warning" : "info"}
        showIcon
        title={t(isImmediate ? "freezeAtOnce" : "needsApproval")}
      />
    </FormDialog>
  );
}

/** Uploads a module. A node contract is available at once, and a ledger contract after the validators' approval. */
export function UploadDialog({ onApproval, onClose }: CodeDialogProps): ReactNode {
  const [t, language, { message }] = [useMessages(MESSAGES), useLanguage(), App.useApp()];
  const upload = async ({ file }: { file: File }): Promise<void> => {
    if (file.size > MAX_MODULE_BYTES) throw new InputError(t("tooLarge"));
    const change = await body(api.POST("/v1/contract-code", { body: { wasm: await toBase64(file) } }));
    onApproval(approvalOf(change));
    if (!change.approval) void message.success(t("uploaded", { name: titleOf(change.code, language) }));
  };
  return (
    <FormDialog title={t("upload")} submitLabel={t("uploadSubmit")} onSubmit={upload} onClose={onClose}>
      <Form.Item
        name="file"
        label={t("module")}
        extra={t("moduleHint")}
        rules={[{ required: true, message: t("chooseFile") }]}
      >
        <FileField accept=".wasm" />
      </Form.Item>
    </FormDialog>
  );
}

const approvalOf = ({ approval }: Schema<"ContractCodeChange">): Schema<"ApprovalRequest"> | undefined =>
  (approval ?? undefined) as Schema<"ApprovalRequest"> | undefined;

const MAX_MODULE_BYTES = 65_536;
