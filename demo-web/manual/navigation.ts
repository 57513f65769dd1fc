// The menus of each language. A part's sidebar is the list that ends its first page, so the repository has it too.

import { readFileSync, readdirSync } from "node:fs";
import { join, posix } from "node:path";
import type { DefaultTheme, LocaleConfig } from "vitepress";

type Language = "en" | "zh";

/** Returns the settings of one language. `folder` has the site's pages. */
export function locale(folder: string, language: Language): LocaleConfig<DefaultTheme.Config>[string] {
  const { parts, theme, ...site } = LOCALES[language];
  const root = language === "en" ? "/" : "/zh/";
  const nav = Object.entries(parts).map(([part, text]) => ({
    text,
    link: `${root}${part}/index.html`,
    activeMatch: `^${root}${part}/`,
  }));
  const sidebar = Object.fromEntries(Object.keys(parts).map((part) => [`${root}${part}/`, list(folder, root + part)]));
  sidebar[`${root}reference/`]?.push(types(folder, language));
  return { ...site, themeConfig: { ...theme, nav, sidebar } };
}

/** Reads the last section of a part's first page. Each `###` starts a group, and each list item links to a page. */
function list(folder: string, part: string): DefaultTheme.SidebarItem[] {
  const page = readFileSync(join(folder, part, "index.md"), "utf8");
  const items: DefaultTheme.SidebarItem[] = [{ text: /^# (.*)/.exec(page)?.[1] ?? "", link: `${part}/index.html` }];
  const lines = page.slice(page.lastIndexOf("\n## ")).matchAll(/^### (.*)|^- \[(.*?)\]\((.*?)\.md\)/gm);
  for (const [, group, text = "", file = ""] of lines) {
    if (group) items.push({ text: group, items: [] });
    else (items.at(-1)?.items ?? items).push({ text, link: posix.join(part, `${file}.html`) });
  }
  return items;
}

function types(folder: string, language: Language): DefaultTheme.SidebarItem {
  const files = readdirSync(join(folder, "reference/types"), { recursive: true, encoding: "utf8" });
  const pages = files.filter((file) => file.endsWith(".md")).map((file) => file.slice(0, -".md".length));
  return {
    text: language === "en" ? "JavaScript types" : "JavaScript 类型（英文）",
    items: pages.sort().map((page) => ({ text: page, link: `/reference/types/${page}.html` })),
  };
}

interface Locale {
  label: string;
  lang: string;
  description: string;
  /** The names of the parts, by folder. */
  parts: Record<string, string>;
  theme: DefaultTheme.Config;
}

const LOCALES: Record<Language, Locale> = {
  en: {
    label: "English",
    lang: "en",
    description: "Scan a medicine pack, and get a proof instead of a promise.",
    parts: {
      library: "Library",
      patients: "Patients",
      pharmacy: "Pharmacy",
      operating: "Operating",
      reference: "Reference",
    },
    theme: { outline: { level: [2, 3] } },
  },
  zh: {
    label: "中文",
    lang: "zh-Hans",
    description: "扫一扫药盒，得到可以核验的证明。",
    parts: { library: "核验库", patients: "患者", pharmacy: "药房", operating: "运维", reference: "参考" },
    theme: {
      outline: { level: [2, 3], label: "本页内容" },
      docFooter: { prev: "上一页", next: "下一页" },
      sidebarMenuLabel: "目录",
      returnToTopLabel: "回到顶部",
      langMenuLabel: "切换语言",
      skipToContentLabel: "跳到正文",
      notFound: {
        title: "页面不存在",
        quote: "请使用搜索，或从首页重新查找。",
        linkText: "返回首页",
        linkLabel: "返回首页",
      },
    },
  },
};
