import { Form, Input, Radio, Select } from "antd";
import type { ReactNode } from "react";
import { useMessages } from "../../../i18n/messages.js";
import { useCauseOptions, useClassOptions } from "../labels.js";
import { MESSAGES as RECALLS } from "../messages.js";
import type { Letter } from "./api.js";
import { ENTRY_MESSAGES, MESSAGES } from "./messages.js";

/** The values of `HeadFields`. */
export interface HeadValues {
  kind?: Letter["kind"];
  issuer?: string;
  reference?: string;
  date?: string;
  severity?: number;
  cause?: number;
}

/** The fields for everything in a letter but its lines. */
export function HeadFields({ kinds, kind }: { kinds: Letter["kind"][]; kind: Letter["kind"] }): ReactNode {
  const t = useMessages(ENTRY_MESSAGES);
  const words = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const classes = useClassOptions();
  const causes = useCauseOptions();
  // A letter that a hospital receives does not always state a class or a cause.
  const isNotice = kind === "notice";
  return (
    <div className="letter-fields">
      {kinds.length > 1 && (
        <Form.Item name="kind" className="letter-wide">
          <Radio.Group
            aria-label={recalls("kind")}
            options={kinds.map((value) => ({ value, label: words(`kind.${value}`) }))}
          />
        </Form.Item>
      )}
      <Form.Item name="issuer" label={recalls("issuer")} rules={[{ required: isNotice, whitespace: true }]}>
        <Input maxLength={200} />
      </Form.Item>
      <Form.Item name="reference" label={words("reference")}>
        <Input maxLength={200} />
      </Form.Item>
      <Form.Item name="date" label={words("date")}>
        <Input placeholder={t("dateHint")} autoComplete="off" />
      </Form.Item>
      <Form.Item name="severity" label={recalls("class")} rules={[{ required: !isNotice }]}>
        <Select allowClear popupMatchSelectWidth={false} options={classes} />
      </Form.Item>
      {kind !== "withdrawal" && (
        <Form.Item name="cause" label={recalls("cause")} rules={[{ required: !isNotice }]}>
          <Select allowClear popupMatchSelectWidth={false} options={causes} />
        </Form.Item>
      )}
    </div>
  );
}
