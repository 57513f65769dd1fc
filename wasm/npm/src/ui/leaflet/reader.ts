// The leaflet reader of the patient page, the widget and the console. Load it on demand.

import type { LeafletEdition } from "../../index.js";
import type { Catalogue } from "../../explain.js";
import type { LeafletAnswer } from "../../flow/index.js";
import { element } from "../dom.js";
import { button } from "../fields.js";
import { isSameEdition, preferredEdition } from "./edition.js";
import { editionName, type Locale, localeOf } from "./locale.js";
import type { PictureSource } from "./pictures.js";
import { absence, caution, provenance } from "./status.js";
import { type Content, View, type Warning } from "./view.js";

export type { Warning };

/** A reader. Put `element` on the page, and call `dispose` when you remove it. */
export type Reader = Pick<View, "element" | "setWarning" | "dispose">;

export interface ReaderOptions {
  /** The language of the controls. */
  language: string;
  catalogue: Catalogue;
  /** Fetches and verifies a leaflet, usually with `Checker.leaflet`. `isChosen` is true if the user picked the edition. */
  load: (edition: LeafletEdition, isChosen: boolean) => Promise<LeafletAnswer>;
  picture: PictureSource;
  /** The edition to request first. The default follows `language` and the browser. */
  edition?: LeafletEdition | undefined;
  /** The medicine's name. */
  medicine?: string | undefined;
  warning?: Warning | null;
  /** Runs when an answer is shown. It may return cautions to show with it. */
  onShow?: (answer: LeafletAnswer, isChosen: boolean) => string[];
}

/** Creates a reader that loads a proved leaflet, or explains why there is none. */
export function leafletReader(options: ReaderOptions): Reader {
  const { catalogue, picture } = options;
  const locale = localeOf(options.language);
  const view = new View(locale, options.medicine);
  let editions: LeafletEdition[] = [];
  let isDisposed = false;
  const open = async (edition: LeafletEdition, isChosen = false) => {
    view.show("loading", [element("p", {}, locale.text.loading)]);
    const answer = await options.load(edition, isChosen).catch(() => null);
    if (isDisposed) return;
    // After a failure the user can still go back to the previous edition.
    if (answer && answer.status !== "not-proved") ({ editions } = answer);
    const publication = answer?.publication;
    const cautions = ((answer && options.onShow?.(answer, isChosen)) ?? []).map((words, index) =>
      caution(`caution-${index}`, words),
    );
    if (isChosen && publication && !isSameEdition(edition, publication.edition))
      cautions.push(caution("other-edition", locale.text.editionNotSaved));
    const controls = [
      editions.length > 1 && editionChoice(locale, editions, publication?.edition, (chosen) => void open(chosen, true)),
      answer?.is_current !== true && button(locale.text.retry, "", () => void open(edition, isChosen), "retry"),
    ];
    if (answer && publication) {
      const content = {
        blocks: answer.blocks,
        pictures: answer.pictures,
        textLanguage: publication.edition.language,
        photo: publication.photo,
        picture,
      };
      view.show(answer.status, [...cautions, ...provenance(locale, catalogue, answer, publication)], controls, content);
    } else view.show(answer?.status ?? "not-proved", [...cautions, absence(locale, catalogue, answer)], controls);
  };
  view.setWarning(options.warning ?? null);
  void open(options.edition ?? preferredEdition(options.language));
  const dispose = () => {
    isDisposed = true;
    view.dispose();
  };
  return {
    element: view.element,
    setWarning: (warning) => {
      view.setWarning(warning);
    },
    dispose,
  };
}

/** Creates a reader for a text without a proof. `note` replaces the caution that it is an unpublished preview. */
export function leafletPreview(options: Content & { language: string; note?: string }): Reader {
  const locale = localeOf(options.language);
  const view = new View(locale);
  view.show("preview", [caution("preview", options.note ?? locale.text.preview)], [], options);
  return view;
}

function editionChoice(
  locale: Locale,
  editions: LeafletEdition[],
  shown: LeafletEdition | undefined,
  onChoose: (edition: LeafletEdition) => void,
): HTMLElement {
  const select = element("select", { id: "edition", "aria-label": locale.text.edition }) as HTMLSelectElement;
  if (!shown) select.add(new Option(locale.text.edition, "-1"));
  for (const [index, edition] of editions.entries())
    select.add(new Option(editionName(locale, edition), String(index), false, isSameEdition(edition, shown)));
  select.addEventListener("change", () => {
    const chosen = editions[Number(select.value)];
    if (chosen) onChoose(chosen);
  });
  return select;
}
