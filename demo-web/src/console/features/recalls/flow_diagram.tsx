// A Sankey diagram: holders on the left, the state of their packs on the right.

import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { addCounts, type Counts, distinctStages, type Stage, STAGES, sum } from "./counts.js";
import { MESSAGES } from "./messages.js";

interface Source {
  name: string;
  counts: Counts;
}

/** A band from a holder to a stage. `left` and `right` are its upper edges. */
interface Band {
  source: Source;
  stage: Stage;
  thickness: number;
  left: number;
  right: number;
}

/** Draws the largest holders one by one, and the others together. */
export function FlowDiagram({ holders }: { holders: Schema<"HolderProgress">[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const nameOf = useMemberNames();
  const stages = distinctStages(holders.length > 1);
  const countsOf = (some: Schema<"HolderProgress">[]): Counts => {
    const counts = addCounts(some);
    return Object.fromEntries(STAGES.map((stage) => [stage, stages.includes(stage) ? counts[stage] : 0])) as Counts;
  };
  const sorted = holders.toSorted((a, b) => total(countsOf([b])) - total(countsOf([a])));
  const rest = sorted.length > MAX_HOLDERS ? sorted.splice(MAX_HOLDERS - 1) : [];
  const sources = [
    ...sorted.map((holder) => ({ name: nameOf(holder.member), counts: countsOf([holder]) })),
    { name: t("otherHolders", { count: rest.length }), counts: countsOf(rest) },
  ].filter(({ counts }) => total(counts) > 0);
  if (sources.length === 0) return null;
  const { bands, height } = layOut(sources);
  const overall = countsOf(holders);
  return (
    <svg
      role="img"
      aria-label={t("flowLabel")}
      viewBox={`0 ${-GAP} ${WIDTH} ${height + GAP}`}
      width="100%"
      style={{ maxWidth: WIDTH }}
      fontSize={14}
    >
      {bands.map(({ source, stage, thickness, left, right }, index) => (
        <path
          key={index}
          d={`M${LEFT},${left + thickness / 2} C${MIDDLE},${left + thickness / 2} ${MIDDLE},${right + thickness / 2} ${RIGHT},${right + thickness / 2}`}
          fill="none"
          stroke={COLOURS[stage]}
          strokeOpacity={0.35}
          strokeWidth={thickness}
        >
          <title>{`${source.name} → ${t(stage)}: ${formatNumber(source.counts[stage])}`}</title>
        </path>
      ))}
      {sources.map((source, index) => (
        <Bar
          key={index}
          side="left"
          colour="#0b3d3a"
          label={shorten(source.name)}
          count={total(source.counts)}
          bands={bands.filter((band) => band.source === source)}
        />
      ))}
      {STAGES.map((stage) => (
        <Bar
          key={stage}
          side="right"
          colour={COLOURS[stage]}
          label={t(stage)}
          count={overall[stage]}
          bands={bands.filter((band) => band.stage === stage)}
        />
      ))}
    </svg>
  );
}

function Bar({
  side,
  colour,
  label,
  count,
  bands,
}: {
  side: "left" | "right";
  colour: string;
  label: string;
  count: number;
  bands: Band[];
}): ReactNode {
  const top = bands[0]?.[side];
  if (top === undefined) return null;
  const height = sum(bands.map(({ thickness }) => thickness));
  const isLeft = side === "left";
  return (
    <g>
      <rect x={isLeft ? LEFT - BAR : RIGHT} y={top} width={BAR} height={height} fill={colour} />
      <text
        x={isLeft ? LEFT - 2 * BAR : RIGHT + 2 * BAR}
        y={top + height / 2}
        textAnchor={isLeft ? "end" : "start"}
        dominantBaseline="central"
      >
        {label} <tspan fontWeight={600}>{formatNumber(count)}</tspan>
      </text>
    </g>
  );
}

/** Stacks the bands by holder on the left, and by stage on the right. */
function layOut(sources: Source[]): { bands: Band[]; height: number } {
  const scale = BANDS_HEIGHT / sum(sources.map(({ counts }) => total(counts)));
  const bands = sources.flatMap((source) =>
    STAGES.filter((stage) => source.counts[stage] > 0).map((stage): Band => ({
      source,
      stage,
      thickness: Math.max(MIN_THICKNESS, source.counts[stage] * scale),
      left: 0,
      right: 0,
    })),
  );
  const stack = (side: "left" | "right", groups: Band[][]): number => {
    let y = 0;
    for (const group of groups.filter(({ length }) => length > 0)) {
      for (const band of group) {
        band[side] = y;
        y += band.thickness;
      }
      y += GAP;
    }
    return y;
  };
  const left = stack(
    "left",
    sources.map((source) => bands.filter((band) => band.source === source)),
  );
  const right = stack(
    "right",
    STAGES.map((stage) => bands.filter((band) => band.stage === stage)),
  );
  return { bands, height: Math.max(left, right) };
}

const total = (counts: Counts): number => sum(STAGES.map((stage) => counts[stage]));

/** Cuts a name to the space beside the diagram. A Chinese character is twice as wide as a letter. */
function shorten(name: string): string {
  const max = /\p{Script=Han}/u.test(name) ? 16 : 32;
  return name.length > max ? `${name.slice(0, max - 1)}…` : name;
}

const COLOURS: Record<Stage, string> = {
  on_hand: "#b3261e",
  in_transit: "#c77700",
  dispensed: "#6b4fa0",
  quarantined: "#0b6e5f",
  returned: "#0a62b0",
  destroyed: "#3d4442",
  other: "#8a918f",
};
const [WIDTH, LEFT, MIDDLE, RIGHT] = [960, 320, 550, 780];
const [BAR, GAP, BANDS_HEIGHT, MIN_THICKNESS] = [8, 18, 160, 2];
const MAX_HOLDERS = 8;
