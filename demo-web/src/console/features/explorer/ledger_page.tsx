import { useMutation, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { Button, Card, Checkbox, Flex, Input, Radio, Select, Space } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate } from "react-router";
import { Refusal } from "../../api/client.js";
import { useOptionalUser } from "../../auth/user.js";
import { type CursorPage, CursorPager, useCursorPage, useFilters } from "../../components/cursor_pages.js";
import { Figure } from "../../components/display.js";
import { ErrorAlert, InputError, Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { EVENT_KINDS } from "./kinds.js";
import { MESSAGES } from "./messages.js";
import { type Block, loadBlock, loadBlocks, REFRESH_MS, useEvents, useLedgerKey } from "./queries.js";
import { BlockTable, countSigners, EventTable, formatSeconds, ValidatorTable } from "./tables.js";
import { useVerification, type Verification } from "./verification.js";

/** The ledger's blocks, events and validators, with live updates. */
export function LedgerPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const [filters] = useFilters();
  const [navigate, tab] = [useNavigate(), filters.get("tab")];
  const most = tab === "validators" ? RECENT_BLOCKS : "1";
  const recent = useQuery({
    queryKey: [...useLedgerKey(), "recent", most],
    queryFn: () => loadBlocks({ most }),
    refetchInterval: REFRESH_MS,
    placeholderData: (previous) => previous,
  });
  const newest = recent.isError ? undefined : recent.data?.rows[0];
  const search = useMutation({
    mutationFn: (text: string) => findBlock(text, t),
    onSuccess: ({ height }) => navigate(paths.block(height)),
    meta: { skipReload: true },
  });
  return (
    <Page title={t("ledger")} actions={<SearchForm onSearch={search.mutate} isBusy={search.isPending} />}>
      <ErrorAlert error={search.error} />
      {newest && (
        <div className="figures">
          <Figure
            label={t("newest")}
            value={newest.height}
            detail={formatSeconds(newest.time_ms)}
            to={paths.block(newest.height)}
          />
          <Figure label={t("eventTotal")} value={newest.log_size} to="/ledger?tab=events" />
          <Figure
            label={t("validators")}
            value={newest.validators.length}
            detail={t("signedNewest", { count: countSigners(newest) })}
            to="/ledger?tab=validators"
          />
        </div>
      )}
      {tab === "events" ? <Events /> : tab === "validators" ? <Validators recent={recent} /> : <Blocks />}
      <span className="secondary">{t("publicView")}</span>
    </Page>
  );
}

async function findBlock(text: string, t: (key: "badSearch" | "notFound") => string): Promise<Block> {
  // Accept a height as the page prints it, with thousands separators.
  const name = text
    .normalize("NFKC")
    .trim()
    .replace(/^(#|0x)/i, "")
    .replace(/,(?=\d{3}\b)/g, "");
  if (!/^(\d{1,19}|[\da-f]{64})$/i.test(name)) throw new InputError(t("badSearch"));
  return loadBlock(name).catch((error: unknown) => {
    throw error instanceof Refusal && error.status === 404 ? new InputError(t("notFound")) : error;
  });
}

function SearchForm({ onSearch, isBusy }: { onSearch: (text: string) => void; isBusy: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  const [text, setText] = useState("");
  return (
    <Space.Compact>
      <Input
        className="table-filter"
        aria-label={t("search")}
        placeholder={t("search")}
        autoComplete="off"
        value={text}
        onChange={({ target }) => setText(target.value)}
        onPressEnter={() => onSearch(text)}
      />
      <Button loading={isBusy} onClick={() => onSearch(text)}>
        {t("find")}
      </Button>
    </Space.Compact>
  );
}

/** The tabs, the current tab's filters, and the verification. */
function Toolbar({ verification, children }: { verification: Verification; children?: ReactNode }): ReactNode {
  const t = useMessages(MESSAGES);
  const [filters, setFilters] = useFilters();
  const options = (["blocks", "events", "validators"] as const).map((value) => ({ value, label: t(value) }));
  return (
    <>
      <Flex justify="space-between" align="center" gap="small" wrap>
        <Flex align="center" gap="middle" wrap>
          <Radio.Group
            optionType="button"
            aria-label={t("ledger")}
            options={options}
            value={filters.get("tab") ?? "blocks"}
            onChange={({ target }) => setFilters({ tab: String(target.value) })}
          />
          {children}
        </Flex>
        {verification.button}
      </Flex>
      {verification.result}
    </>
  );
}

function Blocks(): ReactNode {
  const t = useMessages(MESSAGES);
  const [filters, setFilters] = useFilters();
  const showsEmpty = filters.has("empty");
  const page = useCursorPage(
    [...useLedgerKey(), "blocks", showsEmpty],
    (query) => loadBlocks({ ...query, with_events: String(!showsEmpty) }),
    REFRESH_MS,
  );
  const verification = useVerification(page.isError ? [] : page.data?.rows);
  return (
    <>
      <Toolbar verification={verification}>
        <Checkbox checked={showsEmpty} onChange={({ target }) => setFilters({ empty: target.checked ? "1" : "" })}>
          {t("showEmpty")}
        </Checkbox>
      </Toolbar>
      <Loaded query={page}>
        {({ rows, next }) => (
          <>
            <BlockTable blocks={rows} column={verification.column} />
            <CursorPager next={next} />
          </>
        )}
      </Loaded>
    </>
  );
}

function Events(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const [filters, setFilters] = useFilters();
  const maySeeOwn = useOptionalUser()?.may("get /v1/events/stream") ?? false;
  const [kind, own] = [filters.get("kind") ?? "", maySeeOwn && filters.has("own")];
  const page = useEvents({ own: String(own), ...(kind && { kind }) });
  const verification = useVerification([], page.isError ? [] : page.data?.rows);
  const kinds = [
    { value: "", label: t("allKinds") },
    ...EVENT_KINDS.map(([, value, label]) => ({ value, label: translate(label, language) })),
  ];
  return (
    <>
      <Toolbar verification={verification}>
        <Select
          className="table-filter"
          aria-label={t("kind")}
          showSearch={{ optionFilterProp: "label" }}
          options={kinds}
          value={kind}
          onChange={(value) => setFilters({ kind: value })}
        />
        {maySeeOwn && (
          <Checkbox checked={own} onChange={({ target }) => setFilters({ own: target.checked ? "1" : "" })}>
            {t("onlyOwn")}
          </Checkbox>
        )}
      </Toolbar>
      <Loaded query={page}>
        {({ rows, next }) => (
          <>
            <EventTable events={rows} column={verification.column} />
            <CursorPager next={next} />
          </>
        )}
      </Loaded>
    </>
  );
}

function Validators({ recent }: { recent: UseQueryResult<CursorPage<Block>> }): ReactNode {
  const verification = useVerification(recent.isError ? [] : recent.data?.rows);
  return (
    <>
      <Toolbar verification={verification} />
      <Loaded query={recent}>
        {({ rows }) =>
          rows[0] && (
            <Card size="small">
              <ValidatorTable block={rows[0]} recent={rows} />
            </Card>
          )
        }
      </Loaded>
    </>
  );
}

const RECENT_BLOCKS = "20";
