// The search, which runs in the browser on an index that is built with the site.
//
// The browser gets these functions as source text, so each uses nothing outside itself.

import type { DefaultTheme } from "vitepress";

/** Splits text into words. Chinese has no spaces, so it becomes overlapping pairs of characters. */
const tokenize = (text: string): string[] => {
  // Everyday words become the manual's own, in questions and in pages alike.
  const terms: [RegExp, string][] = [
    [/\bback(ing)? up\b/gi, "backup"],
    [/\b(expir\w+ soon|short-dated)\b/gi, "near expiry"],
    [/\b(sell(ing)?|giv(e|ing) a dose|hand(ing)? out)\b/gi, "dispense"],
    [/\bfridge\b/gi, "refrigerator"],
    [/\b(fake|counterfeit)\b/gi, "falsified"],
    [/\b(drug|medication)s?\b/gi, "medicine"],
    [/\blots?\b/gi, "batch"],
    [/病人/g, "患者"],
    [/员工/g, "用户"],
    [/[账帐]号/g, "账户"],
    [/添加|增加|新建/g, "新增"],
    [/卖药|售药|给药/g, "发药"],
    [/温度超标|温度过高/g, "超温"],
    [/临期|快过期/g, "近效期"],
    [/怎么办|怎么|怎样|如何|什么|哪里|哪些|可以|能不能|能否|是否|还能|[的了吗呢]/g, " "],
  ];
  return terms
    .reduce((changed, [words, term]) => changed.replace(words, term), text)
    .split(/(\p{Script=Han}+)|[^\p{L}\p{N}]+/u)
    .flatMap((part: string | undefined) => {
      if (!part) return [];
      if (part.length < 3 || !/\p{Script=Han}/u.test(part)) return [part];
      return Array.from({ length: part.length - 1 }, (_, at) => part.slice(at, at + 2));
    });
};

/** Drops the filler words of a question and common endings, so that "dispensing" finds "dispensed". */
const processTerm = (term: string): string | null => {
  const word = term.toLowerCase();
  const filler = `a an and are at be can do does for how i if in is it me my of on or our should the this to we what when
    where which why with`;
  if (filler.split(/\s+/).includes(word)) return null;
  return word.length > 4 ? word.replace(/(ing|ed|es|e|y|(?<!s)s)$/, "") : word;
};

/** Ranks the guides first, and last the generated pages and specifications, whose many sections would fill the list. */
const boostDocument = (id: unknown): number => {
  if (!String(id).includes("reference/")) return 1;
  return /reference\/(types\/|(commands|format|events|threats|client|architecture)\.)/.test(String(id)) ? 0.3 : 0.8;
};

export const SEARCH: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  // The list that ends a part's first page names every topic, and answers nothing.
  _render: (source, env, markdown) =>
    markdown.renderAsync(source.replace(/^## (Next|接下来|Pages|页面)$[^]*/m, ""), env),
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
