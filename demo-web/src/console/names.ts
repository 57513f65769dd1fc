// What medicines and members are called: the node answers with their codes and numbers.

import { catalogueOf } from "../shared/language.js";
import { printable } from "../shared/printable.js";
import { gtinOfPzn } from "../shared/product.js";
import type { App } from "./app.js";
import type { Medicine } from "./packs.js";

/** The digits of a product code, without the number of its scheme. */
export const codeOf = (product: string): string => product.replace(/^\d+:/, "");

/** A product code as people type it: the scheme is said where it is not GS1's. */
export const typedOf = (product: string): string => product.replace(/^1:/, "");

/** The GTIN of a product code, where it has one: in Germany the PZN stands in it. */
export function gtinOf(product: string): string | undefined {
  const [scheme, code = ""] = product.split(":");
  if (scheme !== "2") return scheme === "1" ? code : undefined;
  return gtinOfPzn(code);
}

export function medicineName({ info, product }: Medicine, language: string): string {
  if (!info) return codeOf(product);
  return printable([catalogueOf(language) === "en" ? info.name_en : info.name_zh, info.strength].filter(Boolean).join(" "));
}

/** The medicines with these product codes, without their lots. */
export async function medicinesOf({ node }: Pick<App, "node">, products: Iterable<string>): Promise<Map<string, Medicine>> {
  // Partners write into their documents what they like.
  const wanted = [...new Set(products)].filter((product) => /^\d+:[\w.-]{1,40}$/.test(product));
  const parts = Array.from({ length: Math.ceil(wanted.length / MOST) }, (_, part) => wanted.slice(part * MOST, (part + 1) * MOST));
  const found = await Promise.all(parts.map((codes) => node.get<{ medicines: Medicine[] }>(`/v1/medicines?codes=${encodeURIComponent(codes.join(","))}`)));
  return new Map(found.flatMap(({ medicines }) => medicines).map((medicine) => [medicine.product, medicine]));
}

/** What these products are called; one without a name by its code. */
export async function medicineNames(app: App, products: Iterable<string>): Promise<(product: string) => string> {
  const found = await medicinesOf(app, products);
  return (product) => {
    const medicine = found.get(product);
    return medicine ? medicineName(medicine, app.language) : codeOf(product);
  };
}

/** A member of the consortium. */
export interface Member {
  member: number;
  state: string;
  roles: string[];
  name_zh: string;
  name_en: string;
}

const members = async ({ node }: App): Promise<Member[]> => (await node.get<{ members: Member[] }>("/v1/members")).members;

/** Members from whom goods come. */
export async function suppliers(app: App): Promise<Member[]> {
  const isSupplier = ({ member, state, roles }: Member) =>
    member !== app.rights.me.member && state === "admitted" && roles.some((role) => role === "wholesaler" || role === "manufacturer");
  return (await members(app)).filter(isSupplier);
}

export const memberName = ({ name_zh: chinese, name_en: english }: Member, language: string): string =>
  printable(catalogueOf(language) === "en" ? english : chinese);

/** What members are called by their numbers. */
export async function memberNames(app: App): Promise<(member: number) => string> {
  const names = new Map((await members(app)).map((member) => [member.member, memberName(member, app.language)]));
  return (member) => names.get(member) ?? String(member);
}

/** The most codes that the node takes at once. */
const MOST = 200;
