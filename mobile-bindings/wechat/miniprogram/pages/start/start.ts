import { labels, switchLanguage } from "../../language";
import { openAnswer } from "../../navigation";
import { scanCode } from "../../scanner";

Component({
  data: { text: labels(), hasFailed: false },
  methods: {
    onLoad() {
      this.setData({ text: labels() });
    },

    async scan() {
      this.setData({ hasFailed: false });
      try {
        const scan = await scanCode();
        if (scan !== null) openAnswer({ scan, typed: false });
      } catch {
        this.setData({ hasFailed: true });
      }
    },

    openForm() {
      void wx.navigateTo({ url: "/pages/type/type" });
    },

    openRecalls() {
      void wx.navigateTo({ url: "/pages/recalls/recalls" });
    },

    switchLanguage() {
      switchLanguage();
      this.setData({ text: labels() });
    },
  },
});
