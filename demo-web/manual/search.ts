// The search, which runs in the browser on an index that is built with the site.
//
// The browser gets these functions as source text, so each uses nothing outside itself.

import type { DefaultTheme } from "vitepress";

/** Splits text into words. Chinese has no spaces, so it becomes overlapping pairs of characters. */
const tokenize = (text: string): string[] =>
  text
    .replace(/怎么办|怎么|怎样|如何|什么|哪里|哪些|可以|能不能|能否|是否|[的了吗呢]/g, " ")
    .split(/(\p{Script=Han}+)|[^\p{L}\p{N}]+/u)
    .flatMap((part: string | undefined) => {
      if (!part) return [];
      if (part.length < 3 || !/\p{Script=Han}/u.test(part)) return [part];
      return Array.from({ length: part.length - 1 }, (_, at) => part.slice(at, at + 2));
    });

/** Drops the filler words of a question and common endings, so that "dispensing" finds "dispensed". */
const processTerm = (term: string): string | null => {
  const word = term.toLowerCase();
  const filler = "a an and are be can do does for how i if in is it me my of on or our the this to we what when with";
  if (filler.split(" ").includes(word)) return null;
  return word.length > 4 ? word.replace(/(ing|ed|es|e|(?<!s)s)$/, "") : word;
};

/** Ranks the guides first, and last the generated pages and specifications, whose many sections would fill the list. */
const boostDocument = (id: unknown): number => {
  if (!String(id).includes("reference/")) return 1;
  return /reference\/(types\/|(commands|format|events|threats|client|architecture)\.)/.test(String(id)) ? 0.3 : 0.8;
};

export const SEARCH: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  miniSearch: {
    options: { tokenize, processTerm },
    searchOptions: { boostDocument, fuzzy: (term: string) => term.length > 5 && 0.2 },
  },
  locales: {
    zh: {
      translations: {
        button: { buttonText: "搜索", buttonAriaLabel: "搜索" },
        modal: {
          displayDetails: "显示摘要",
          resetButtonTitle: "清除",
          backButtonTitle: "关闭搜索",
          noResultsText: "没有找到",
          footer: { selectText: "打开", navigateText: "切换", closeText: "关闭" },
        },
      },
    },
  },
};
