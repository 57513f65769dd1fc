import { connect } from "./connection";

App({
  /** Updates the list of all recalls, so that later checks warn offline. */
  onShow(): Promise<unknown> {
    return connect()
      .then((medproof) => medproof.recheck([]))
      .catch(console.error);
  },
});
