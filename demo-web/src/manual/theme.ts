// The manual's theme: the default one, with the parts that run the library.

import { type Theme, useData } from "vitepress";
import DefaultTheme from "vitepress/theme-without-fonts";
import { type VNode, defineComponent, h, onMounted, ref } from "vue";
import "../playground/playground.css";
import "./live.css";
import "./site.css";
import { showFailure } from "./failure.js";

/** The parts load in the browser only, so other pages do not fetch the verifier. */
const PARTS: Record<string, () => Promise<{ mount: (root: HTMLElement, language: string) => Promise<void> }>> = {
  sample: () => import("./sample.js"),
  playground: () => import("../playground/mount.js"),
};

const LivePart = defineComponent(
  ({ name }: { name: string }) => {
    const root = ref<HTMLElement>();
    const language = useData().lang.value === "en" ? "en-GB" : "zh-Hans";
    onMounted(() => {
      const place = root.value;
      if (import.meta.env.SSR || !place) return;
      PARTS[name]?.()
        .then(({ mount }) => mount(place, language))
        .catch((cause: unknown) => showFailure(place, language, cause));
    });
    return (): VNode => h("div", { ref: root, id: name, class: "live" });
  },
  { props: ["name"] },
);

export const theme: Theme = {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => void app.component("LivePart", LivePart),
};
