// The stock's figures, chart and tasks on the dashboard.

import { useQuery } from "@tanstack/react-query";
import { Alert, Card } from "antd";
import type { ChartConfiguration } from "chart.js";
import dayjs from "dayjs";
import { type ReactNode, useMemo } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { queryClient } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Chart } from "../../components/chart.js";
import { Figure, LinkButton } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import type { Todo } from "../../feature.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { countBatches, linesQuery, NEAR_EXPIRY_DAYS, type StockLine, VIEWS } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { isLow, levelsQuery } from "./queries.js";

/** Loads the tasks for expired stock, stock near its expiry date, and medicines below their reorder level. */
export async function loadStockTodos(language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const [lines, levels] = await Promise.all([
    queryClient.fetchQuery(linesQuery(language)),
    queryClient.fetchQuery(levelsQuery),
  ]);
  const expired = countBatches(lines.filter(VIEWS.expired));
  const near = countBatches(lines.filter(VIEWS.nearExpiry));
  const low = levels.filter(isLow).length;
  const todos: (Todo | false)[] = [
    expired > 0 && {
      severity: "error",
      kind: t("expired"),
      task: t("todoExpired", { count: expired }),
      path: "/stock?view=expired",
    },
    low > 0 && {
      severity: "warning",
      kind: t("lowStock"),
      task: t("todoLow", { count: low }),
      path: "/stock?tab=levels",
    },
    near > 0 && {
      severity: "info",
      kind: t("nearExpiry"),
      task: t("todoNearExpiry", { count: near, days: NEAR_EXPIRY_DAYS }),
      path: "/stock?view=nearExpiry",
    },
  ];
  return todos.filter((todo) => todo !== false);
}

/** Leads a pharmacy without stock to the import. */
export function EmptyStockBanner(): ReactNode {
  const t = useMessages(MESSAGES);
  const action = <LinkButton to="/import">{t("importOpening")}</LinkButton>;
  return (
    useQuery(linesQuery(useLanguage())).data?.length === 0 && (
      <Alert type="info" showIcon title={t("noStockYet")} action={action} />
    )
  );
}

/** The number of batches on hand and near their expiry date. */
export function StockFigures(): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useQuery(linesQuery(useLanguage()));
  const figure = (label: string, lines: StockLine[], to: string): ReactNode => (
    <Figure
      label={label}
      value={countBatches(lines)}
      detail={t("medicineCount", { count: new Set(lines.map(({ medicine }) => medicine)).size })}
      to={to}
    />
  );
  return (
    <Loaded query={query}>
      {(lines) => (
        <>
          {figure(t("batchesOnHand"), lines, "/stock")}
          {figure(
            t("expireWithin", { days: NEAR_EXPIRY_DAYS }),
            lines.filter(VIEWS.nearExpiry),
            "/stock?view=nearExpiry",
          )}
        </>
      )}
    </Loaded>
  );
}

/** The packs received and dispensed in each of the last twelve months. */
export function MonthlyCard(): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useQuery({ queryKey: ["stock", "months"], queryFn: () => body(api.GET("/v1/stock/given")) });
  return (
    <Card size="small" title={<h2>{t("monthly")}</h2>}>
      <Loaded query={query}>{({ months }) => <MonthlyChart months={months} />}</Loaded>
    </Card>
  );
}

function MonthlyChart({ months }: { months: Schema<"Month">[] }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const dispenses = useUser().member_roles.some((role) => role === "hospital" || role === "pharmacy");
  const { label, config } = useMemo(() => {
    const year = Array.from({ length: 12 }, (_, index) =>
      dayjs()
        .subtract(11 - index, "month")
        .format("YYYY-MM"),
    ).map((month) => months.find((known) => known.month === month) ?? { month, packs: 0, received: 0 });
    const datasets = [
      {
        label: t(dispenses ? "received" : "receivedOrMade"),
        data: year.map(({ received }) => received),
        backgroundColor: "#8fc1b7",
      },
      ...(dispenses
        ? [{ label: t("dispensed"), data: year.map(({ packs }) => packs), backgroundColor: "#0b6e5f" }]
        : []),
    ];
    const monthName = new Intl.DateTimeFormat(language, { month: "short", timeZone: "UTC" });
    const chart: ChartConfiguration<"bar"> = {
      type: "bar",
      data: { labels: year.map(({ month }) => monthName.format(new Date(month))), datasets },
      options: {
        scales: { x: { grid: { display: false } }, y: { ticks: { precision: 0 } } },
        plugins: { legend: { position: "bottom" } },
      },
    };
    return {
      config: chart,
      label: year
        .map(
          ({ month }, index) => `${month}: ${datasets.map((set) => `${set.label} ${set.data[index] ?? 0}`).join(", ")}`,
        )
        .join("; "),
    };
  }, [months, dispenses, language, t]);
  return <Chart label={label} config={config} />;
}
