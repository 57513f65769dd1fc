/** The English labels of the demonstration's start page. */
export const english = {
  intro: "Your browser checks a proof itself. It does not have to trust this server.",
  links: "More of the demonstration",
  manual: "Library and manual",
  shops: "For shops",
  playground: "Try to cheat it",
  samplesTitle: "No pack at hand? Press one, or scan it from the screen",
  samplesHint: "Each box shows the current answer for a buyer.",
  sample: "Sample pack",
  traceCode: "Trace code",
  checking: "Checking…",
  unchecked: "Not checked",
  recallTitle: "Recall a batch, and watch the answer change",
  recallHint: "You act as the regulator. The recall goes on the ledger. You can lift it.",
  recall: "Recall this batch",
  release: "Put this batch back on sale",
  recording: "Recording on the ledger…",
  recalled: "Recalled in block {height}. Press the box for the full answer.",
  released: "Released in block {height}. You can recall it again.",
  failed: "That did not work. {cause}",
  noNode: "The node did not answer.",
  rolesTitle: "Or enter the console as",
  rolesHint: "No login is needed on this computer. Do not enter real patients' data.",
  localOnly:
    "Recalls and the console need no login only on the computer that runs the demonstration. Its terminal shows the address.",
  roles: {
    pharmacist: ["Pharmacist", "Receive and dispense"],
    nurse: ["Nurse", "Give medicines on a ward"],
    "goods-in": ["Goods in", "Check deliveries"],
    qa: ["Quality", "Handle alerts and recalls"],
    records: ["Records", "Keep patients' records"],
    auditor: ["Auditor", "Read the audit log"],
    admin: ["Administrator", "Manage accounts"],
    manufacturer: ["Manufacturer", "Add medicines, recall batches"],
    wholesaler: ["Wholesaler", "See orders and stock"],
    regulator: ["Regulator", "Follow recalls and alerts"],
  },
};

/** The labels in any language. */
export type DemoWords = typeof english;
