// The questions that a contract answers. The node computes the answers, so they have no proof.

import { useMutation } from "@tanstack/react-query";
import { Button, Card, Descriptions, Flex, Form } from "antd";
import { type ReactNode, useId } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { localText } from "../../api/queries.js";
import { StatusTag } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { useLanguage } from "../../i18n/language.js";
import { type Text, translate, useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { initialParameters, ParameterFields, type ParameterValues, toParameters, valueText } from "./parameters.js";

/** A form for each of a contract's queries. */
export function Queries({ contract, queries }: { contract: string; queries: Schema<"ContractQuery">[] }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Card size="small" title={<h2>{t("queries")}</h2>}>
      <Flex vertical gap="large">
        {queries.map((query) => (
          <Query key={query.name} contract={contract} query={query} />
        ))}
      </Flex>
    </Card>
  );
}

function Query({
  contract,
  query: { name, label, parameters },
}: {
  contract: string;
  query: Schema<"ContractQuery">;
}): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const ask = useMutation({
    mutationFn: (values: ParameterValues) =>
      body(
        api.POST("/v1/contracts/{contract}/query", {
          params: { path: { contract } },
          body: { name, parameters: toParameters(parameters, values) },
        }),
      ),
    meta: { skipReload: true },
  });
  return (
    <Form
      className="contract-form contract-query"
      name={useId()}
      layout="vertical"
      initialValues={{ parameters: initialParameters(parameters) }}
      onValuesChange={() => ask.reset()}
      onFinish={ask.mutate}
    >
      <h3>{localText(label, language)}</h3>
      <ParameterFields form={parameters} />
      <Flex vertical gap="small" align="start">
        <Button htmlType="submit" loading={ask.isPending}>
          {t("ask")}
        </Button>
        <ErrorAlert error={ask.error} />
        <div role="status">
          {ask.data && (
            <>
              <Answer answer={ask.data.answer} />
              <StatusTag tone="neutral">{t("noProof")}</StatusTag>{" "}
              <span className="secondary">{t("noProofDetail")}</span>
            </>
          )}
        </div>
      </Flex>
    </Form>
  );
}

function Answer({ answer }: { answer: unknown }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  if (typeof answer !== "object" || answer === null || Array.isArray(answer))
    return (
      <p className="contract-value">
        <strong>{answer === null ? t("noAnswer") : valueText(answer)}</strong>
      </p>
    );
  const labelOf = (name: string): string => {
    const known = FIELD_LABELS.get(name);
    return known ? translate(known, language) : printable(name);
  };
  return (
    <Descriptions
      className="spaced"
      size="small"
      column={1}
      items={Object.entries(answer).map(([name, value]) => ({
        label: labelOf(name),
        children: <strong>{valueText(value)}</strong>,
      }))}
    />
  );
}

/** A manifest has no labels for the fields of an answer. These are the fields of the standard contracts. */
const FIELD_LABELS = new Map<string, Text>([
  ["shipped", ["Shipped", "已发"]],
  ["remaining", ["Remaining", "剩余"]],
]);
