import type { RecallQuery } from "@medproof/verify/wechat";
import { connect, isWrongBatch } from "../../connection";
import { labels } from "../../language";

const PAGE_SIZE = 20;

/** Each open page's latest query. The result of an earlier one is dropped. */
const queries = new WeakMap<object, RecallQuery & { limit: number }>();

Component({
  data: { text: labels(), isBusy: true },
  methods: {
    onLoad() {
      this.setData({ text: labels() });
      void this.search({ limit: PAGE_SIZE });
    },

    submit(event: WechatMiniprogram.CustomEvent<{ value: { name: string; batch: string } }>) {
      void this.search({ ...event.detail.value, limit: PAGE_SIZE });
    },

    showMore() {
      const query = queries.get(this);
      if (query) void this.search({ ...query, limit: query.limit * 2 });
    },

    clear() {
      queries.delete(this);
      this.setData({ found: null, problem: "", isBusy: false });
    },

    async search(query: RecallQuery & { limit: number }) {
      queries.set(this, query);
      this.setData({ problem: "", isBusy: true });
      const result = await connect()
        .then(async (medproof) => ({ found: await medproof.searchRecalls(query) }))
        .catch((error: unknown) => ({
          found: null,
          problem: labels()[isWrongBatch(error) ? "printedBatchWrong" : "noStart"],
        }));
      if (queries.get(this) === query) this.setData({ ...result, isBusy: false });
    },
  },
});
