import type { Choice } from "@medproof/verify/wechat";
import { labels } from "../../language";
import { takeEntry } from "../../navigation";
import { startCheck } from "./check";
import { detailsOf } from "./details";

/** Each open page's check. A page's `data` can hold only JSON. */
const checks = new WeakMap<object, ReturnType<typeof startCheck>>();

Component({
  data: { text: labels(), isBusy: true },
  methods: {
    onLoad() {
      const entry = takeEntry();
      if (!entry) return this.goHome();
      const check = startCheck(entry, (state) => {
        this.setData({
          ...state,
          text: labels(),
          typed: entry.typed,
          details: state.answer && detailsOf(state.answer),
        });
      });
      checks.set(this, check);
    },

    onShow() {
      checks.get(this)?.expire();
    },

    onUnload() {
      checks.get(this)?.close();
    },

    choose(event: WechatMiniprogram.BaseEvent<object, { choice: Choice }>) {
      checks.get(this)?.reply(event.currentTarget.dataset.choice);
      void wx.pageScrollTo({ scrollTop: 0 });
    },

    compare(event: WechatMiniprogram.CustomEvent<{ value: { batch: string } }>) {
      checks.get(this)?.compare(event.detail.value.batch);
    },

    editBatch() {
      checks.get(this)?.compare(null);
    },

    recheck() {
      checks.get(this)?.check();
      void wx.pageScrollTo({ scrollTop: 0 });
    },

    goBack() {
      void wx.navigateBack();
    },

    goHome() {
      void wx.reLaunch({ url: "/pages/start/start" });
    },
  },
});
