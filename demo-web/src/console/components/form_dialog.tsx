import { useMutation } from "@tanstack/react-query";
import { App, Button, Flex, Form, type FormInstance, Modal } from "antd";
import { type ReactNode, useId, useRef, useState } from "react";
import { type Objection, objectionsOf, type Override } from "../api/override.js";
import { COMMON } from "../i18n/common.js";
import { useMessages } from "../i18n/messages.js";
import { useScanner } from "../scanner/scanner.js";
import { playSound } from "../scanner/sounds.js";
import { ErrorAlert } from "./error_alert.js";
import { MESSAGES } from "./messages.js";
import { OverrideFields, type OverrideValues, toOverride } from "./override_fields.js";

interface FormDialogProps<Values> {
  title: string;
  submitLabel?: string;
  cancelLabel?: string;
  /** Marks an action that cannot be undone. */
  isDangerous?: boolean;
  /** Marks a form that is taller than the screen. Escape does not discard it, and it scrolls to a missing field. */
  isLong?: boolean;
  /** False disables the submit button. */
  canSubmit?: boolean;
  initialValues?: Partial<Values>;
  form?: FormInstance<Values>;
  width?: number;
  /** Sends the form. If it throws, the dialog shows the error and keeps the input. If a contract refused, the dialog also offers an `override`. */
  onSubmit: (values: Values, override: Override | undefined) => Promise<unknown>;
  /** The confirmation to show afterwards. */
  success?: string;
  /** Takes scans while the dialog is open. Without it, scans are refused. */
  onScan?: (scan: string) => void;
  onClose: () => void;
  children?: ReactNode;
}

/** A form or confirmation in a dialog. Render it only while it is open. */
export function FormDialog<Values extends object>(props: FormDialogProps<Values>): ReactNode {
  const {
    title,
    submitLabel,
    cancelLabel,
    isDangerous = false,
    isLong = false,
    canSubmit = true,
    initialValues = {},
    width = 520,
    onSubmit,
    success,
    onScan,
    onClose,
    children,
  } = props;
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const { message } = App.useApp();
  const [form] = Form.useForm<Values>(props.form);
  // A second click can arrive before the button shows that it is busy.
  const isSending = useRef(false);
  const [objections, setObjections] = useState<Objection[]>([]);
  const submit = useMutation({
    mutationFn: (all: Values & OverrideValues) => {
      const { isOverriding: _choice, overrideReason: _reason, ...values } = all;
      return objections.length > 0 ? onSubmit(values as Values, toOverride(all, objections)) : onSubmit(all, undefined);
    },
    gcTime: 0,
    onSuccess: () => {
      if (success) void message.success(success);
      onClose();
    },
    onError: (error) => {
      isSending.current = false;
      setObjections((seen) => objectionsOf(error, seen));
    },
  });
  const finish = (values: Values): void => {
    if (isSending.current) return;
    isSending.current = true;
    submit.mutate(values);
  };
  // Contracts objected to the earlier input, so an override must not cover the new one.
  const change = (changed: object): void => {
    if (objections.length > 0 && !("isOverriding" in changed || "overrideReason" in changed)) setObjections([]);
  };
  const refuseScan = (): void => {
    playSound("refusal");
    void message.warning(t("noScanHere"));
  };
  useScanner(onScan ?? refuseScan, "dialog");
  return (
    <Modal
      open
      title={title}
      width={width}
      keyboard={!isLong}
      footer={null}
      mask={{ closable: false }}
      onCancel={() => !submit.isPending && onClose()}
    >
      <Form
        form={form}
        name={useId()}
        layout="vertical"
        initialValues={initialValues}
        onValuesChange={change}
        onFinish={finish}
        scrollToFirstError={isLong && { block: "center" }}
        clearOnDestroy
      >
        {children}
        {objections.length > 0 && <OverrideFields objections={objections} />}
        <Flex vertical gap="middle">
          <ErrorAlert error={objectionsOf(submit.error).length === 0 && submit.error} />
          <Flex justify="end" gap="small" wrap>
            <Button onClick={onClose} disabled={submit.isPending}>
              {cancelLabel ?? common("cancel")}
            </Button>
            <Button
              type="primary"
              htmlType="submit"
              danger={isDangerous}
              disabled={!canSubmit}
              loading={submit.isPending}
            >
              {submitLabel ?? common("save")}
            </Button>
          </Flex>
        </Flex>
      </Form>
    </Modal>
  );
}
