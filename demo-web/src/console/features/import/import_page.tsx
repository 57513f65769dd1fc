import { DownloadOutlined, UploadOutlined } from "@ant-design/icons";
import { keepPreviousData, useMutation, useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Checkbox, Flex, Progress, Radio } from "antd";
import { type ReactNode, useRef, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { randomKey } from "../../api/client.js";
import { objectionsIn, objectionsOf, type Override } from "../../api/override.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { LeaveGuard } from "../../components/leave_guard.js";
import { OverrideOffer } from "../../components/override_offer.js";
import { Page } from "../../components/page.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { MESSAGES as STOCK } from "../stock/messages.js";
import { ColumnChoices } from "./columns.js";
import { MESSAGES } from "./messages.js";
import { hasNews, ListPreview, Problems } from "./preview.js";
import { type Choices, importList, type ImportResult, loadPreview, type Preview, type RowProblem } from "./requests.js";
// The templates' columns are formatted as text, which keeps Excel from turning codes into numbers.
import englishTemplate from "./template.en.xlsx?url&inline";
import chineseTemplate from "./template.zh.xlsx?url&inline";

/** Imports medicines, batches, packs and opening stock from a spreadsheet. */
export function ImportPage(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const input = useRef<HTMLInputElement>(null);
  const [chosen, setChosen] = useState<{ id: string; file: File }>();
  const [isBusy, setBusy] = useState(false);
  const choose = (field: HTMLInputElement): void => {
    const file = field.files?.[0];
    if (file) setChosen({ id: randomKey(), file });
    // Without this, choosing the corrected file again would fire no event.
    field.value = "";
  };
  return (
    <Page title={t("title")} parent={{ path: "/stock", label: translate(STOCK.stock, language) }}>
      <Card size="small">
        {t("intro")}
        <ul>
          {(["ruleProduct", "ruleLot", "ruleSerial", "ruleRelations"] as const).map((rule) => (
            <li key={rule}>{t(rule)}</li>
          ))}
        </ul>
        <Flex gap="small" wrap>
          <Button
            icon={<DownloadOutlined aria-hidden />}
            href={language === "en" ? englishTemplate : chineseTemplate}
            download={t("templateName")}
          >
            {t("template")}
          </Button>
          <Button
            icon={<UploadOutlined aria-hidden />}
            type={chosen ? "default" : "primary"}
            disabled={isBusy}
            onClick={() => input.current?.click()}
          >
            {t("choose")}
          </Button>
          <input
            ref={input}
            type="file"
            hidden
            accept=".xlsx,.xls,.ods,.csv,.tsv,.txt,.xml"
            onChange={({ target }) => choose(target)}
          />
        </Flex>
      </Card>
      {chosen && <FileImport key={chosen.id} {...chosen} onBusy={setBusy} />}
      {isBusy && <LeaveGuard />}
    </Page>
  );
}

function FileImport({ id, file, onBusy }: { id: string; file: File; onBusy: (isBusy: boolean) => void }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const [choices, setChoices] = useState<Choices>({ columns: [] });
  const [percent, setPercent] = useState(0);
  const isSending = useRef(false);
  const setSending = (value: boolean): void => onBusy((isSending.current = value));
  const run = useMutation({
    mutationFn: ({ seen, override }: { seen: Preview; override: Override | undefined }) =>
      importList(seen, setPercent, override),
    onSettled: () => setSending(false),
  });
  const preview = useQuery({
    queryKey: ["import", id, choices, language],
    queryFn: () => loadPreview(file, choices),
    staleTime: "static",
    gcTime: 0,
    placeholderData: keepPreviousData,
    enabled: !run.isSuccess,
  });
  const start = (seen: Preview, override?: Override): void => {
    if (isSending.current) return;
    setSending(true);
    run.mutate({ seen, override });
  };
  const [sent, objections] = [run.variables, objectionsOf(run.error, objectionsIn(run.data?.problems ?? []))];
  // While a new preview loads, the old one stays on screen but cannot be imported.
  const { data, isPlaceholderData: isOutdated } = preview;
  const isUnanswered = data?.stock.is_origin_assumed === true;
  const button = data && hasNews(data) && !run.isSuccess && (
    <Button type="primary" disabled={isOutdated || isUnanswered} loading={run.isPending} onClick={() => start(data)}>
      {t(data.refused_rows > 0 ? "submitRest" : "submit")}
    </Button>
  );
  let content = <Loaded query={preview}>{(loaded) => <ListPreview preview={loaded} />}</Loaded>;
  if (run.isSuccess) content = <Result result={run.data} />;
  else if (data?.question)
    content = <Question question={data.question} onDates={(dates) => setChoices({ ...choices, dates })} />;
  return (
    <Card title={<h2>{printable(file.name)}</h2>} extra={button}>
      <Flex vertical gap="middle">
        {run.isPending && <Progress aria-label={t("progress")} percent={percent} />}
        {run.isError && <Alert type="warning" showIcon title={t("interrupted")} />}
        {sent && objections.length > 0 ? (
          <OverrideOffer
            objections={[...(sent.override?.objections ?? []), ...objections]}
            scope={t("overrideScope")}
            reason={sent.override?.reason}
            onOverride={(override) => start(sent.seen, override)}
          />
        ) : (
          <ErrorAlert error={run.error} />
        )}
        {!run.isSuccess && (isUnanswered || choices.goods) && (
          <OriginQuestion
            value={choices.goods}
            isDisabled={run.isPending}
            onChange={(goods) => setChoices({ ...choices, goods })}
          />
        )}
        {!run.isSuccess && !preview.isPending && (
          <ColumnChoices
            choices={choices}
            layout={data?.layout ?? undefined}
            isDisabled={run.isPending}
            onChange={setChoices}
          />
        )}
        {!run.isSuccess && data && data.stock.batches.new + (data.stock.outside_products ?? 0) > 0 && (
          <Checkbox
            checked={choices.opening ?? data.stock.is_opening === true}
            disabled={run.isPending}
            onChange={({ target }) => setChoices({ ...choices, opening: target.checked })}
          >
            {t("opening")}
          </Checkbox>
        )}
        {content}
      </Flex>
    </Card>
  );
}

/** Asks whose goods the new medicines are. No answer is preselected, because a wrong one needs the regulator to undo. */
function OriginQuestion({
  value,
  isDisabled,
  onChange,
}: {
  value: Choices["goods"];
  isDisabled: boolean;
  onChange: (goods: Choices["goods"]) => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const options = (["outside", "own"] as const).map((goods) => ({
    value: goods,
    label: (
      <>
        <strong>{t(`goods.${goods}`)}</strong>
        <div>{t(`goods.${goods}.effect`)}</div>
      </>
    ),
  }));
  return (
    <Alert
      type={value === "outside" ? "info" : "warning"}
      showIcon
      title={t("goods")}
      description={
        <Radio.Group
          vertical
          aria-label={t("goods")}
          options={options}
          value={value}
          disabled={isDisabled}
          onChange={({ target }) => onChange(target.value as Choices["goods"])}
        />
      }
    />
  );
}

/** Says why the rows cannot be read yet: the columns or the order of dates are not clear, or the file needs correcting. */
function Question({
  question: { type, title, detail = "", next = "" },
  onDates,
}: {
  question: RowProblem;
  onDates: (order: string) => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  if (!type.startsWith("list.dates")) {
    const advice = /^list\.(column|heading)/.test(type) ? t("answerAbove") : next;
    return <Alert type="warning" showIcon title={printable(title)} description={printable(`${detail} ${advice}`)} />;
  }
  return (
    <>
      <Alert type="warning" showIcon title={t("dates")} description={printable(detail)} />
      <Flex gap="small" wrap>
        {(["dmy", "mdy", "ymd"] as const).map((order) => (
          <Button key={order} onClick={() => onDates(order)}>
            {t(order)}
          </Button>
        ))}
      </Flex>
    </>
  );
}

function Result({ result: { problems, ...counts } }: { result: ImportResult }): ReactNode {
  const t = useMessages(MESSAGES);
  const isWhole = problems.length === 0;
  const values = Object.fromEntries(Object.entries(counts).map(([kind, count]) => [kind, formatNumber(count)]));
  return (
    <>
      <Alert
        type={isWhole ? "success" : "warning"}
        showIcon
        title={t(isWhole ? "done" : "donePartly")}
        description={t("doneCounts", values) + (counts.cases > 0 ? ` · ${t("doneCases", values)}` : "")}
      />
      <Problems problems={problems} />
    </>
  );
}
