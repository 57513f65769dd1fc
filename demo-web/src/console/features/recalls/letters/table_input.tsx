import { useMutation } from "@tanstack/react-query";
import { Button, Flex, Input } from "antd";
import { type ReactNode, useId } from "react";
import type { Schema } from "../../../api/client.js";
import { uploadFile } from "../../../api/files.js";
import { ErrorAlert } from "../../../components/error_alert.js";
import { FileField } from "../../../components/file_field.js";
import { useMessages } from "../../../i18n/messages.js";
import { type DraftLine, newLine } from "./draft.js";
import { ENTRY_MESSAGES } from "./messages.js";

interface TableInputProps {
  /** The pasted text that is not read yet. */
  text: string;
  onText: (text: string) => void;
  onLines: (lines: DraftLine[]) => void;
}

/** Turns a pasted table or a file into lines. */
export function TableInput({ text, onText, onLines }: TableInputProps): ReactNode {
  const t = useMessages(ENTRY_MESSAGES);
  const id = useId();
  const read = useMutation({
    mutationFn: (table: Blob) => uploadFile<Schema<"LetterTable">>("/v1/recalls/table", table),
    meta: { skipReload: true },
    onSuccess: ({ lines }) => onLines(lines.map((line) => newLine(line))),
  });
  const readText = (): void => read.mutate(new Blob([text]), { onSuccess: () => onText("") });
  return (
    <Flex vertical gap="small">
      <label htmlFor={id}>{t("table")}</label>
      <Input.TextArea
        id={id}
        rows={2}
        spellCheck={false}
        placeholder={t("tableHint")}
        disabled={read.isPending}
        value={text}
        onChange={({ target }) => onText(target.value)}
      />
      <Flex gap="small" align="center" wrap>
        <Button disabled={!text.trim()} loading={read.isPending} onClick={readText}>
          {t("readTable")}
        </Button>
        <label htmlFor={`${id}-file`}>{t("tableFile")}</label>
        <FileField id={`${id}-file`} onChange={(file) => file && read.mutate(file)} />
      </Flex>
      <ErrorAlert error={read.error} />
    </Flex>
  );
}
