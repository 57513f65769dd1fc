// A hospital on an empty node, whose stock comes from outside suppliers.

import { withDemo } from "../demo.js";
import { asked, entered } from "../staff.js";
import { openConsole, staffToken } from "./driver.js";
import { startEmpty } from "./empty_node.js";

const YEAR = new Date().getUTCFullYear() + 3;

/** The expiry date of every batch. */
export const EXPIRY = `${YEAR}-12-31`;

/** Builds the GS1 code of a batch, or of one box of it. */
export const gs1 = (gtin, lot, serial) => `]d201${gtin}17${YEAR % 100}123110${lot}${serial ? `\u001d21${serial}` : ""}`;

/** Starts the node before the file's tests. The result's methods act as its pharmacist. */
export function withHospital() {
  const hospital = {
    call: (path, body) => asked(hospital.node, path, body, hospital.token),
    open: (t, path, token = hospital.token) => openConsole(t, hospital.browser, hospital.node, token, { path }),
    receive: (...lines) => hospital.call("/v1/goods-in", { supplier: "Example Wholesale", lines }),
    /** Returns each stock line as `batch: on hand / usable`, in base units. */
    stock: async (product) =>
      (await hospital.call(`/v1/stock/lines?product=${product}`)).lines.map(
        (line) => `${line.lot}: ${line.on_hand.value} / ${line.usable.value}`,
      ),
    /** Registers a patient whose wristband has their name. */
    patient(family, more) {
      const identifier = [{ system: "urn:medproof:patient-number", value: family }];
      const node = { url: hospital.node.url, demo: { tokens: { nurse: hospital.token } } };
      return entered(node, { resourceType: "Patient", name: [{ family }], identifier, ...more });
    },
  };
  withDemo(
    ({ node, browser }) => {
      Object.assign(hospital, { node, browser, token: staffToken(node, { member: 1, roles: ["pharmacist", "qa"] }) });
    },
    { begin: startEmpty },
  );
  return hospital;
}
