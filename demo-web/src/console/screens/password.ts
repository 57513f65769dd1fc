import { element } from "../../shared/dom.js";
import { type Check, form, isRight } from "../../shared/fields.js";
import { Refusal } from "../../shared/hospital/node.js";
import type { About, App, Shown } from "../app.js";
import { secretField } from "./login.js";

/** Chooses another password. */
export function password(app: App, { isInitial }: About): Shown {
  const { text, changePassword, work, replace } = app;
  const old = secretField("old", isInitial ? text.passwordFirst : text.passwordOld, "current-password");
  const chosen = secretField("new", text.passwordNew, "new-password", text.passwordNewHint);
  const problems = element("div", {});
  const fail = (...found: Check[]) => isRight(text, problems, ...found);
  const send = () => work(async () => {
    if (!fail([old, old.input.value ? "" : text.loginPasswordMissing], [chosen, chosen.input.value ? "" : text.loginPasswordMissing])) return;
    try {
      await changePassword(old.input.value, chosen.input.value);
      replace("start");
    } catch (cause) {
      if (!(cause instanceof Refusal) || !cause.told.title) throw cause;
      const { code, title, detail } = cause.told;
      fail([code === "account.password" ? chosen : old, `${title}. ${detail}`]);
    }
  });
  return {
    title: text.passwordTitle,
    content: [isInitial === true && element("p", {}, text.passwordInitial), problems, form(text.passwordSave, send, old.whole, chosen.whole)],
  };
}
