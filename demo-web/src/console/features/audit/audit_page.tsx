import { DownloadOutlined } from "@ant-design/icons";
import { useMutation } from "@tanstack/react-query";
import { Button, Card, DatePicker, Flex, Form, Input, Select } from "antd";
import dayjs, { type Dayjs } from "dayjs";
import { type ReactNode, useEffect } from "react";
import { download } from "../../../shared/download.js";
import { api, body, request } from "../../api/client.js";
import { queryClient } from "../../api/queries.js";
import { CursorPager, useCursorPage, useFilters } from "../../components/cursor_pages.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { formatDate } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { ACTIONS } from "./actions.js";
import { EntryTable } from "./entries.js";
import { MESSAGES } from "./messages.js";

type Filters = Record<"person" | "action" | "outcome" | "from" | "until", string>;

const NO_FILTERS: Filters = { person: "", action: "", outcome: "", from: "", until: "" };

/** Keeps a date in the form as `YYYY-MM-DD`, as the address has it. */
const DATE_FIELD = {
  getValueProps: (date: string) => ({ value: date ? dayjs(date) : null }),
  normalize: (date: Dayjs | null) => (date ? formatDate(date.valueOf()) : ""),
};

/** The audit log in words, with filters and export. */
export function AuditPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const [params, setFilters] = useFilters();
  const { person, action, outcome, from, until } = { ...NO_FILTERS, ...Object.fromEntries(params) };
  const filter = {
    ...(person && { person }),
    ...(action && { action }),
    ...(outcome && { outcome }),
    ...(from && { from_ms: startOfDay(from, 0) }),
    ...(until && { until_ms: startOfDay(until, 1) }),
  };
  const page = useCursorPage(["audit", filter], async (cursor) => {
    const { entries, next } = await body(api.GET("/v1/audit/entries", { params: { query: { ...filter, ...cursor } } }));
    return { rows: entries, next: next ?? null };
  });
  const save = useMutation({ mutationFn: exportLog, meta: { skipReload: true } });
  const apply = (values: Filters): void => {
    setFilters(values);
    // Applying the same filters again shows new entries.
    void queryClient.invalidateQueries({ queryKey: ["audit"] });
  };
  return (
    <Page
      title={t("audit")}
      actions={
        <Button icon={<DownloadOutlined aria-hidden />} loading={save.isPending} onClick={() => save.mutate()}>
          {t("export")}
        </Button>
      }
    >
      <ErrorAlert error={save.error} />
      <FilterForm values={{ person, action, outcome, from, until }} onApply={apply} />
      <Loaded query={page}>
        {({ rows, next }) => (
          <>
            <EntryTable entries={rows} />
            <CursorPager next={next} />
          </>
        )}
      </Loaded>
      <span className="secondary">{t("hint")}</span>
    </Page>
  );
}

/** Returns the Unix milliseconds at which the day `days` after `date` starts, in the device's time zone. */
const startOfDay = (date: string, days: number): string => String(Math.max(0, dayjs(date).add(days, "day").valueOf()));

function FilterForm({ values, onApply }: { values: Filters; onApply: (values: Filters) => void }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const [form] = Form.useForm<Filters>();
  const saved = JSON.stringify(values);
  useEffect(() => form.setFieldsValue(JSON.parse(saved) as Filters), [form, saved]);
  const all = { value: "", label: t("all") };
  const actions = ACTIONS.map(([value, name]) => ({ value, label: translate(name, language) }));
  const outcomes = (["done", "refused", "failed"] as const).map((value) => ({ value, label: t(value) }));
  const validator = (_: unknown, until: string): Promise<void> =>
    until && until < String(form.getFieldValue("from")) ? Promise.reject(new Error(t("badRange"))) : Promise.resolve();
  const reset = (): void => {
    form.setFieldsValue(NO_FILTERS);
    onApply(NO_FILTERS);
  };
  return (
    <Card size="small">
      <Form
        form={form}
        name="audit"
        layout="vertical"
        className="audit-filters"
        initialValues={values}
        onFinish={onApply}
      >
        <Form.Item name="person" label={t("person")}>
          <Input autoComplete="off" />
        </Form.Item>
        <Form.Item name="action" label={t("action")} className="wide">
          <Select
            showSearch={{ optionFilterProp: "label" }}
            popupMatchSelectWidth={300}
            options={[all, ...actions]}
            onChange={form.submit}
          />
        </Form.Item>
        <Form.Item name="outcome" label={t("result")}>
          <Select options={[all, ...outcomes]} onChange={form.submit} />
        </Form.Item>
        <Form.Item name="from" label={t("from")} {...DATE_FIELD}>
          <DatePicker />
        </Form.Item>
        <Form.Item name="until" label={t("until")} dependencies={["from"]} rules={[{ validator }]} {...DATE_FIELD}>
          <DatePicker />
        </Form.Item>
        <Flex gap="small">
          <Button type="primary" htmlType="submit">
            {t("apply")}
          </Button>
          <Button onClick={reset}>{t("reset")}</Button>
        </Flex>
      </Form>
    </Card>
  );
}

/** Saves the whole log, in as many files as the node's limit requires. */
async function exportLog(): Promise<void> {
  for (let from = 0, count = MAX_EXPORT; count === MAX_EXPORT; from += MAX_EXPORT) {
    const text = await (await request(`/v1/audit?from=${from}`, { headers: { accept: "text/plain" } })).text();
    count = text.trimEnd().split("\n").length - 1;
    if (count > 0 || from === 0) download(`audit-${formatDate(Date.now())}-${from}.log`, "text/plain", text);
  }
}

/** The number of entries in one export of the node. */
const MAX_EXPORT = 100_000;
