import { drawn } from "./dom.js";

export type IconName = keyof typeof PATHS;

/** Returns a decorative line icon in the colour of the surrounding text. */
export function icon(name: IconName): SVGElement {
  const stroke = {
    fill: "none",
    stroke: "currentColor",
    "stroke-width": "2",
    "stroke-linecap": "round",
    "stroke-linejoin": "round",
  };
  return drawn(
    "svg",
    { viewBox: "0 0 24 24", class: "icon", "aria-hidden": "true", ...stroke },
    drawn("path", { d: PATHS[name] }),
  );
}

const PATHS = {
  shield: "M12 3l8 3v6c0 4.5-3.5 7.5-8 9-4.5-1.5-8-4.5-8-9V6zM9 12l2 2 4-4",
  scan: "M4 8V4h4M16 4h4v4M20 16v4h-4M8 20H4v-4M7 12h10",
  route: "M7 5h9a3.5 3.5 0 0 1 0 7H8a3.5 3.5 0 0 0 0 7h9M3 3h4v4H3zM17 17h4v4h-4z",
  book: "M12 6L3 4v14l9 2 9-2V4zv14",
  calendar: "M4 6h16v14H4zM4 11h16M8 3v4M16 3v4",
  flag: "M5 21V4h13l-3 4.5 3 4.5H5",
  person: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 21a8 6 0 0 1 16 0",
  factory: "M3 20V9l6 4V9l6 4V4h5v16z",
  truck:
    "M4 17H2V6h12v11H9M14 9h5l3 4v4h-2M14 17h1M6.5 15a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5zM17.5 15a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5z",
  box: "M12 3l8 4v10l-8 4-8-4V7zM4 7l8 4 8-4M12 11v10",
  cross: "M9 4h6v5h5v6h-5v5H9v-5H4V9h5z",
  alert: "M12 3l10 18H2zM12 10v5M12 18v.01",
};
