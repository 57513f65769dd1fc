// The confirmation that a link or a mapping needs if its medicines differ.

import { Checkbox, Form } from "antd";
import { type ReactNode, useState } from "react";
import { Refusal } from "../../api/client.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

interface Confirmation {
  /** Sends the change with the value of its `confirm` parameter. */
  send: (change: (confirm: string) => Promise<unknown>) => Promise<unknown>;
  /** The checkbox, once the node has found a difference. */
  field: ReactNode;
}

/** Asks for the confirmation. It applies only to the `chosen` medicines that the node has objected to. */
export function useDifferenceConfirmation(chosen: string): Confirmation {
  const t = useMessages(MESSAGES);
  const [asked, setAsked] = useState<{ chosen: string; isConfirmed: boolean }>();
  const answer = asked?.chosen === chosen ? asked : undefined;
  return {
    send: (change) =>
      change(String(answer?.isConfirmed ?? false)).catch((error: unknown) => {
        if (error instanceof Refusal && error.told.code === "request.medicines-differ")
          setAsked({ chosen, isConfirmed: false });
        throw error;
      }),
    field: answer && (
      <Form.Item>
        <Checkbox
          checked={answer.isConfirmed}
          onChange={({ target }) => setAsked({ chosen, isConfirmed: target.checked })}
        >
          {t("confirmDifference")}
        </Checkbox>
      </Form.Item>
    ),
  };
}
