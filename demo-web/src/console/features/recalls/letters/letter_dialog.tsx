// The dialog that enters or extends a recall letter. It saves only what its preview shows.

import "./letters.css";
import { useIsMutating, useMutation } from "@tanstack/react-query";
import { Alert, Button, Card, Flex, Form } from "antd";
import { type KeyboardEvent, type ReactNode, useRef, useState } from "react";
import { api, body } from "../../../api/client.js";
import { useUser } from "../../../auth/user.js";
import { ErrorAlert } from "../../../components/error_alert.js";
import { FormDialog } from "../../../components/form_dialog.js";
import { LeaveGuard } from "../../../components/leave_guard.js";
import { COMMON } from "../../../i18n/common.js";
import { useMessages } from "../../../i18n/messages.js";
import { FORM_MESSAGES } from "../messages.js";
import { readScope } from "../scope_fields.js";
import { allowedKinds, amendLetter, hasOpenOffers, type Letter } from "./api.js";
import { type DraftLine, isBlank, lineFor, newLine } from "./draft.js";
import { HeadFields, type HeadValues } from "./head_fields.js";
import { PatientNumbers } from "./labels.js";
import { LineFields, type LineProps } from "./line_fields.js";
import { LinePreview } from "./line_preview.js";
import { ENTRY_MESSAGES, MESSAGES } from "./messages.js";
import { type LivePreview, usePreview } from "./preview.js";
import { TableInput } from "./table_input.js";

interface LetterDialogProps {
  /** The letter to extend. Without it, the dialog enters a new one. */
  letter?: Letter;
  firstLine?: DraftLine | undefined;
  head?: HeadValues;
  /** Gets the letter if it was saved. */
  onClose: (saved: Letter | undefined) => void;
}

/** Takes a letter's lines, previews them while they are typed, and saves them. */
export function LetterDialog({ letter, firstLine, head, onClose }: LetterDialogProps): ReactNode {
  const t = useMessages(ENTRY_MESSAGES);
  const words = useMessages(MESSAGES);
  const measures = useMessages(FORM_MESSAGES);
  const kinds = allowedKinds(useUser());
  const [form] = Form.useForm<HeadValues>();
  const kind = Form.useWatch("kind", form) ?? letter?.kind ?? kinds[0] ?? "notice";
  const date = Form.useWatch("date", form)?.trim() || null;
  const typedIssuer = Form.useWatch("issuer", form);
  const issuer = letter?.issuer ?? typedIssuer ?? "";
  const [lines, setLines] = useState(() => [firstLine ?? newLine()]);
  const [table, setTable] = useState("");
  const preview = usePreview({ kind, date, issuer }, lines);
  const state = table.trim() ? "unread" : preview.state;
  const isUnmatched = [...preview.lines.values()].some((read) => read && hasOpenOffers(read.matches));
  const isBusy = useIsMutating() > 0;
  const saved = useRef<Letter>(undefined);
  const add = (added: DraftLine[]): void => setLines((all) => [...all.filter((line) => !isBlank(line)), ...added]);
  const scan = useMutation({
    mutationFn: (code: string) => readScope(code, measures),
    meta: { skipReload: true },
    onSuccess: (scope) => add([lineFor(scope)]),
  });
  const save = async (values: HeadValues): Promise<void> => {
    const { request } = preview;
    saved.current = await (letter
      ? amendLetter(letter, { lines: request.lines })
      : body(api.POST("/v1/recalls/letters", { body: { ...values, ...request } })));
  };
  return (
    <FormDialog
      form={form}
      title={words(letter ? "extend" : "enter")}
      width={1080}
      submitLabel={t("submit")}
      isDangerous
      isLong
      canSubmit={state === "ready" && !isBusy}
      initialValues={{ ...head, kind }}
      success={t("saved")}
      onSubmit={save}
      onScan={scan.mutate}
      onClose={() => onClose(saved.current)}
    >
      {state !== "empty" && !isBusy && <LeaveGuard />}
      <Flex vertical gap="small" className="spaced" onKeyDown={preventImplicitSubmit}>
        {!letter && <HeadFields kinds={kinds} kind={kind} />}
        <TableInput text={table} onText={setTable} onLines={add} />
        <ErrorAlert error={scan.error} />
        {lines.map((line, index) => (
          <LineCard
            key={line.key}
            number={index + 1}
            line={line}
            preview={preview}
            onChange={(changes) =>
              setLines((all) => all.map((other) => (other.key === line.key ? { ...other, ...changes } : other)))
            }
            onRemove={() => setLines(lines.toSpliced(index, 1))}
          />
        ))}
        <Button type="dashed" onClick={() => setLines([...lines, newLine()])}>
          {t("addLine")}
        </Button>
        <ErrorAlert error={!preview.errorKey && preview.error} onRetry={preview.retry} />
        {preview.patients && <PatientNumbers totals={preview.patients} isUnmatched={isUnmatched} />}
        {state === "ready" ? (
          <Alert type="warning" showIcon title={kind === "notice" ? t("noticeEffect") : measures("recallEffect")} />
        ) : (
          <strong role="status">{t(`state.${state}`)}</strong>
        )}
      </Flex>
    </FormDialog>
  );
}

function LineCard({
  number,
  preview,
  onRemove,
  ...props
}: LineProps & { number: number; preview: LivePreview; onRemove: () => void }): ReactNode {
  const title = useMessages(MESSAGES)("line", { number });
  const common = useMessages(COMMON);
  const read = preview.lines.get(props.line.key);
  return (
    <Card
      size="small"
      type="inner"
      role="group"
      aria-label={title}
      title={title}
      extra={
        <Button size="small" onClick={onRemove}>
          {common("remove")}
        </Button>
      }
    >
      <LineFields {...props} />
      <ErrorAlert error={preview.errorKey === props.line.key && preview.error} />
      {read && <LinePreview {...props} preview={read} isCurrent={preview.state !== "checking"} />}
    </Card>
  );
}

/** Keeps Enter in a field from recording a half-entered letter. */
function preventImplicitSubmit(event: KeyboardEvent): void {
  const { key, target } = event;
  if (key === "Enter" && target instanceof HTMLInputElement && target.type !== "file") event.preventDefault();
}
