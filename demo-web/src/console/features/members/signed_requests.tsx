// Reviews and submits approval requests that the validators have signed.

import { skipToken, useQuery } from "@tanstack/react-query";
import { Descriptions, Form } from "antd";
import { type ChangeEvent, type ReactNode, useState } from "react";
import { api, body, randomKey, type Schema } from "../../api/client.js";
import { localText, useMemberNames } from "../../api/queries.js";
import { Code } from "../../components/display.js";
import { InputError } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useLanguage } from "../../i18n/language.js";
import { type Translate, translate, useMessages } from "../../i18n/messages.js";
import { readCodeChange } from "../contracts/approval.js";
import { kindLabel } from "../explorer/kinds.js";
import { MESSAGES } from "./messages.js";

type Request = Schema<"ApprovalRequest">;

/** Asks for the signed copies of a request, and shows what it changes. */
export function SubmitDialog({
  onResult,
  onClose,
}: {
  onResult: (result: Schema<"Changed">) => void;
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const [chosen, setChosen] = useState<{ id: string; files: File[] }>();
  const choose = ({ target }: ChangeEvent<HTMLInputElement>): File[] => {
    const files = [...(target.files ?? [])];
    setChosen({ id: randomKey(), files });
    return files;
  };
  // Submitting reports the files that cannot be read.
  const { data } = useQuery({
    queryKey: ["signed-request", chosen?.id],
    queryFn: chosen?.files.length ? () => mergeRequests(chosen.files, t) : skipToken,
    staleTime: "static",
    gcTime: 0,
  });
  const submit = async ({ files }: { files: File[] }): Promise<void> =>
    onResult(await body(api.POST("/v1/approvals", { body: await mergeRequests(files, t) })));
  return (
    <FormDialog title={t("submitSigned")} submitLabel={t("submit")} onSubmit={submit} onClose={onClose}>
      <Form.Item
        name="files"
        label={t("signedFiles")}
        extra={t("signedHint")}
        rules={[{ required: true, type: "array" }]}
        getValueProps={() => ({})}
        getValueFromEvent={choose}
      >
        <input type="file" accept=".json" multiple />
      </Form.Item>
      {data && <Review request={data} />}
    </FormDialog>
  );
}

function Review({ request }: { request: Request }): ReactNode {
  const [t, language, memberName] = [useMessages(MESSAGES), useLanguage(), useMemberNames()];
  const { data: code } = useQuery({
    queryKey: ["code-change", request.kind, request.body],
    queryFn: () => readCodeChange(request),
    staleTime: "static",
    gcTime: 0,
  });
  const facts: [string, ReactNode][] = [
    [t("change"), code ? t(`${code.action}Code`) : translate(kindLabel(request.kind), language)],
    [t("contract"), code?.title && localText(code.title, language)],
    [t("codeHash"), code?.hash && <Code key="hash">{code.hash}</Code>],
    [t("applicant"), memberName(request.member)],
    [t("signatures"), String(Object.keys(request.signatures).length)],
  ];
  return (
    <Descriptions
      className="spaced"
      size="small"
      column={1}
      items={facts.filter(([, value]) => Boolean(value)).map(([label, children]) => ({ label, children }))}
    />
  );
}

/** Reads signed copies of one request, and adds up their signatures. */
async function mergeRequests(files: File[], t: Translate<keyof typeof MESSAGES>): Promise<Request> {
  const read = async (file: File): Promise<Request> => {
    const parsed = (
      file.size > MAX_REQUEST_BYTES ? null : await new Response(file).json().catch(() => null)
    ) as Partial<Request> | null;
    const isRequest =
      parsed?.signatures &&
      typeof parsed.body === "string" &&
      typeof parsed.kind === "number" &&
      typeof parsed.member === "number";
    if (!isRequest) throw new InputError(t("notRequest", { name: file.name }));
    return parsed as Request;
  };
  const content = (request: Request): string =>
    JSON.stringify({ ...request, signatures: null }, Object.keys(request).toSorted());
  return (await Promise.all(files.map(read))).reduce((merged, copy) => {
    if (content(merged) !== content(copy)) throw new InputError(t("differentRequests"));
    return { ...merged, signatures: { ...merged.signatures, ...copy.signatures } };
  });
}

const MAX_REQUEST_BYTES = 1 << 20;
