// Bars, drawn by a library that is fetched when somebody looks at them.

import { BarController, BarElement, CategoryScale, Chart, LinearScale } from "chart.js";
import { printable } from "../shared/printable.js";

Chart.register(BarController, BarElement, CategoryScale, LinearScale);
Chart.defaults.font.size = 14;

/** Draws a bar for each of the rows; a long name stands in a list of names from the top down. */
export function drawBars(canvas: HTMLCanvasElement, rows: [name: string, count: number][], isList: boolean): void {
  const colour = (name: string) => getComputedStyle(document.documentElement).getPropertyValue(name);
  const [ink, line] = [colour("--ink"), colour("--tint")];
  const names = { grid: { display: false }, ticks: { color: ink, autoSkip: !isList } };
  const counts = { beginAtZero: true, grid: { color: line }, ticks: { color: ink, precision: 0 } };
  new Chart(canvas, {
    type: "bar",
    data: { labels: rows.map(([name]) => printable(name.length > MOST_LETTERS ? `${name.slice(0, MOST_LETTERS - 1)}…` : name)), datasets: [{ data: rows.map(([, count]) => count), backgroundColor: colour("--act") }] },
    options: { animation: false, events: [], indexAxis: isList ? "y" : "x", maintainAspectRatio: false, scales: isList ? { x: counts, y: names } : { x: names, y: counts } },
  });
}

/** The table beside the bars has the whole name. */
const MOST_LETTERS = 18;
