// Recall letters: their requests, and who may work on them.

import { api, body, type Schema } from "../../../api/client.js";
import { actsAsRegulator, type User } from "../../../auth/user.js";

export type Letter = Schema<"RecallLetter">;
export type LetterDetails = Schema<"LetterDetails">;
export type LetterLoader = (id: string) => Promise<LetterDetails>;

/** Loads a letter with the stock and the numbers of patients that it matches now. */
export const loadLetter: LetterLoader = (id) => body(api.GET("/v1/recalls/letters/{id}", { params: { path: { id } } }));

/** Returns a loader that asks for each letter once, for lists in which many batches share a letter. */
export function letterLoader(): LetterLoader {
  const requests = new Map<string, Promise<LetterDetails>>();
  return (id) => {
    const request = requests.get(id) ?? loadLetter(id);
    requests.set(id, request);
    return request;
  };
}

/** Loads the member's letters, newest first. */
export async function loadLetters(query: { open?: "true"; before?: string }): Promise<Schema<"LetterSummary">[]> {
  const { letters, next } = await body(api.GET("/v1/recalls/letters", { params: { query } }));
  return next ? [...letters, ...(await loadLetters({ ...query, before: next }))] : letters;
}

/** Adds lines, a higher class or a decision about a medicine. */
export const amendLetter = ({ id }: Letter, amendment: Schema<"LetterAmendment">): Promise<Letter> =>
  body(api.POST("/v1/recalls/letters/{id}/amend", { params: { path: { id } }, body: amendment }));

/** Lists the kinds of letter that the user may enter, the usual one first. */
export function allowedKinds(user: User): Letter["kind"][] {
  if (!user.may("post /v1/recalls/letters")) return [];
  const onLedger: Letter["kind"][] = user.may("post /v1/recalls") ? ["recall", "withdrawal"] : [];
  if (!user.may("post /v1/recalls/notices")) return onLedger;
  // A wholesaler may be recalling batches that it has issued, which a notice would block only in its own stock.
  const isCareProvider = user.member_roles.some((role) => role === "hospital" || role === "pharmacy");
  return isCareProvider ? ["notice", ...onLedger] : [...onLedger, "notice"];
}

/** Returns true if the letter is in force and the user may change it. */
export const mayChange = (user: User, { kind, status, is_received, is_by_regulator }: Letter): boolean =>
  status !== "lifted" &&
  allowedKinds(user).includes(is_received ? "notice" : kind) &&
  (is_received || !is_by_regulator || actsAsRegulator(user));

/** Returns the state that a letter gives its goods. */
export const stateOf = ({ kind }: Pick<Letter, "kind">): string => (kind === "withdrawal" ? "withdrawn" : "recalled");

/** Returns true if a line certainly covers the whole batch. */
export const isWhollyCovered = ({ doubt, serials }: Schema<"MatchedBatch">): boolean => !doubt && serials.length === 0;

/** Finds a batch, spelt as the node spells it, among those that a letter wholly covers. */
export const coveredBatch = (
  { matches }: LetterDetails,
  { product, lot }: { product: string; lot?: string },
): Schema<"MatchedBatch"> | undefined =>
  matches
    .flatMap(({ batches }) => batches)
    .find((batch) => batch.product === product && batch.lot === lot && isWhollyCovered(batch));

/** Returns true if a line may mean a medicine that it does not block: an unidentified one or, if it blocks none, any offered one. */
export const hasOpenOffers = ({ medicines }: Schema<"LineMatches">): boolean =>
  medicines.some(({ is_unidentified }) => is_unidentified) ||
  (medicines.some(({ relation }) => relation === "offered") &&
    !medicines.some(({ relation, info }) => (relation === "named" || relation === "possible") && info));
