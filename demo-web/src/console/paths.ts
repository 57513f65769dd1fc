// Addresses that one feature uses to link to another.

const encode = encodeURIComponent;

export const paths = {
  /** A pack or case, by its code. */
  item: (code: string): string => `/scan/${encode(code)}`,
  medicine: (product: string): string => `/medicines/${encode(product)}`,
  batch: (product: string, lot: string): string => `/medicines/${encode(product)}/batches/${encode(lot)}`,
  newLeaflet: (product: string): string => `/medicines/${encode(product)}/leaflets/new`,
  patient: (id: string): string => `/patients/${encode(id)}`,
  dispense: (patientId: string): string => `/dispense?patient=${encode(patientId)}`,
  order: (id: string): string => `/orders/${encode(id)}`,
  newOrder: (product: string): string => `/orders/new?product=${encode(product)}`,
  receive: (orderId: string): string => `/receive?order=${encode(orderId)}`,
  /** The recall of a batch, or without `lot` of the whole medicine. */
  recall: (product: string, lot?: string | null): string =>
    `/recalls/${encode(product)}${lot ? `/${encode(lot)}` : ""}`,
  newRecall: (product: string, lot?: string | null): string =>
    `/recalls/new?product=${encode(product)}${lot ? `&lot=${encode(lot)}` : ""}`,
  letters: "/recalls?tab=letters",
  letter: (id: string): string => `/recalls/letters/${encode(id)}`,
  /** The dialog for a recall letter, with its first line filled in. */
  newLetter: (product: string, lot?: string | null): string =>
    `/recalls?product=${encode(product)}${lot ? `&lot=${encode(lot)}` : ""}`,
  stockCard: (product: string, lot?: string | null): string =>
    `/stock/card?product=${encode(product)}${lot ? `&lot=${encode(lot)}` : ""}`,
  /** The form that puts a batch on hold, or without `lot` the whole medicine. */
  newHold: (product: string, lot?: string | null): string =>
    `/quarantine/new?product=${encode(product)}${lot ? `&lot=${encode(lot)}` : ""}`,
  temperature: (code: string): string => `/temperature?code=${encode(code)}`,
  alert: (id: string | number): string => `/alerts/${encode(id)}`,
  contract: (id: string | number): string => `/contracts/${encode(id)}`,
  member: (member: number): string => `/members/${member}`,
  block: (height: number): string => `/ledger/blocks/${height}`,
};
