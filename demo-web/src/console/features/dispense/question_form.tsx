import { Alert, Button, Flex, Form, type FormProps } from "antd";
import type { ReactNode } from "react";
import { COMMON } from "../../i18n/common.js";
import { useMessages, type Values } from "../../i18n/messages.js";
import { patientName } from "../patients/api.js";
import { isCountedBox, isPack, type Line } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { useDesk } from "./provider.js";
import { useLineWords } from "./wording.js";

interface QuestionFormProps<Answer> extends Pick<
  FormProps<Answer>,
  "form" | "initialValues" | "onFinish" | "disabled"
> {
  line: Line;
  title: keyof typeof MESSAGES;
  /** The title's values, beside the patient's name. */
  values?: Values;
  submitLabel?: string;
  children?: ReactNode;
}

/** The frame of a question about a scan. Without `onFinish`, it can only be cancelled. */
export function QuestionForm<Answer>({
  line,
  title,
  values,
  submitLabel,
  children,
  ...form
}: QuestionFormProps<Answer>): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const words = useLineWords();
  const desk = useDesk();
  const { check, round } = line;
  const reported = check ? words.hospitalWarnings(check) : [];
  const warnings = check && isPack(line) && !isCountedBox(line) ? words.objections(check) : reported;
  const description = (
    <Form<Answer>
      name={`question-${line.id}`}
      layout="vertical"
      requiredMark={false}
      validateTrigger="onSubmit"
      {...form}
    >
      <p>{[words.summary(line), ...warnings, t("notYet")].join(" · ")}</p>
      {children}
      <Flex gap="small" wrap>
        {form.onFinish && (
          <Button type="primary" htmlType="submit">
            {submitLabel ?? t(reported.length > 0 ? "dispenseAnyway" : "dispense")}
          </Button>
        )}
        <Button onClick={() => desk.cancel(line.id)}>{common("cancel")}</Button>
      </Flex>
    </Form>
  );
  const name = round ? patientName(round.patient) : "";
  return (
    <Alert
      className="dispense-alert"
      type="warning"
      showIcon
      title={t(title, { name, ...values })}
      description={description}
    />
  );
}
