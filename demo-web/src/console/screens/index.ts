import type { Screen, ScreenName } from "../app.js";
import { accesses } from "./accesses.js";
import { account, accountMade, accountNew, accounts } from "./accounts.js";
import { alert } from "./alert.js";
import { alerts } from "./alerts.js";
import { apiKeyCreated, apiKeyNew, apiKeys } from "./api_keys.js";
import { ask } from "./ask.js";
import { audit } from "./audit.js";
import { charts } from "./charts.js";
import { collected } from "./collected.js";
import { confirm } from "./confirm.js";
import { delivered } from "./delivered.js";
import { delivery } from "./delivery.js";
import { done } from "./done.js";
import { give } from "./give.js";
import { goodsIn } from "./goods_in.js";
import { importList } from "./import.js";
import { invite } from "./invite.js";
import { levelList, levelOf } from "./levels.js";
import { medicineNew } from "./medicine_new.js";
import { medicines } from "./medicines.js";
import { health } from "./node.js";
import { open } from "./open.js";
import { opened } from "./opened.js";
import { order } from "./order.js";
import { orderNew } from "./order_new.js";
import { orders } from "./orders.js";
import { pack } from "./pack.js";
import { password } from "./password.js";
import { patient } from "./patient.js";
import { patientNew } from "./patient_new.js";
import { patients } from "./patients.js";
import { reached } from "./reached.js";
import { recall } from "./recall.js";
import { recallNew } from "./recall_new.js";
import { recalls } from "./recalls.js";
import { returns } from "./returns.js";
import { search } from "./search.js";
import { orderConfirm, orderSend } from "./sell.js";
import { aside, giveBack, sorted } from "./sorting.js";
import { start } from "./start.js";
import { stock } from "./stock.js";
import { waiting } from "./waiting.js";
import { ward, wardList, wardScan } from "./wards.js";

/** Every screen, whom the node lets do what it is for, and what it cannot be shown without. */
export const screens: Record<ScreenName, Screen> = {
  start: { draw: start },
  pack: { draw: pack, call: "post /v1/packs/verify", needs: "scan" },
  confirm: { draw: confirm, call: "post /v1/packs/verify", needs: "seen" },
  returns: { draw: returns, call: "post /v1/dispensings/undo", needs: "seen" },
  done: { draw: done, needs: "seen" },
  patients: { draw: patients, call: "post /fhir/{kind}/_search" },
  "patient-new": { draw: patientNew, call: "post /fhir/{kind}" },
  patient: { draw: patient, call: "get /fhir/{kind}", needs: "patient", instead: "patients" },
  invite: { draw: invite, call: "post /fhir/Patient/{id}/$invite", needs: "patient", instead: "patients" },
  give: { draw: give, call: "post /v1/dispensings", needs: "patient", instead: "patients" },
  open: { draw: open, call: "post /fhir/{kind}" },
  medicines: { draw: medicines, call: "get /v1/medicines" },
  "medicine-new": { draw: medicineNew, call: "post /v1/medicines" },
  import: { draw: importList, call: "post /v1/import" },
  stock: { draw: stock, call: "get /v1/stock" },
  opened: { draw: opened, call: "get /v1/packs/opened" },
  search: { draw: search, call: "get /v1/medicines" },
  ask: { draw: ask, needs: "question" },
  "goods-in": { draw: goodsIn, call: "post /v1/deliveries/check" },
  delivery: { draw: delivery, call: "post /v1/deliveries/check", needs: "delivery", instead: "goods-in" },
  delivered: { draw: delivered, call: "post /v1/deliveries/check", needs: "delivery", instead: "goods-in" },
  recalls: { draw: recalls, call: "get /v1/recalls" },
  recall: { draw: recall, call: "get /v1/recalls", needs: "recalled", instead: "recalls" },
  "recall-new": { draw: recallNew, call: "post /v1/recalls" },
  reached: { draw: reached, call: "get /fhir/{kind}", needs: "recalled", instead: "recalls" },
  aside: { draw: aside, call: "post /v1/packs/quarantine", needs: "recalled", instead: "recalls" },
  return: { draw: giveBack, call: "post /v1/packs/return", needs: "recalled", instead: "recalls" },
  sorted: { draw: sorted, call: "post /v1/packs/quarantine", needs: "batch", instead: "recalls" },
  alerts: { draw: alerts, call: "get /v1/alerts" },
  alert: { draw: alert, call: "get /v1/alerts", needs: "alert", instead: "alerts" },
  orders: { draw: orders, call: "get /v1/orders" },
  order: { draw: order, call: "get /v1/orders", needs: "trade", instead: "orders" },
  "order-new": { draw: orderNew, call: "post /v1/orders", needs: "medicine", instead: "medicines" },
  "order-confirm": { draw: orderConfirm, call: "post /v1/orders", needs: "trade", instead: "orders" },
  "order-send": { draw: orderSend, call: "post /v1/packs/ship", needs: "trade", instead: "orders" },
  collected: { draw: collected, needs: "collected" },
  ward: { draw: ward, call: "post /v1/packs/ward-issue" },
  "ward-scan": { draw: wardScan, call: "post /v1/packs/ward-issue", needs: "ward", instead: "ward" },
  wards: { draw: wardList, call: "post /v1/wards" },
  levels: { draw: levelList, call: "get /v1/stock/levels" },
  level: { draw: levelOf, call: "post /v1/stock/levels", needs: "medicine", instead: "levels" },
  charts: { draw: charts, call: "get /v1/stock/given" },
  audit: { draw: audit, call: "get /v1/audit" },
  node: { draw: health, call: "get /v1/node" },
  accesses: { draw: accesses, call: "get /fhir/AuditEvent", needs: "patient", instead: "patients" },
  password: { draw: password },
  accounts: { draw: accounts, call: "get /v1/accounts" },
  account: { draw: account, call: "post /v1/accounts/{name}", needs: "account", instead: "accounts" },
  "account-new": { draw: accountNew, call: "post /v1/accounts" },
  "account-made": { draw: accountMade, call: "post /v1/accounts", needs: "made", instead: "accounts" },
  "api-keys": { draw: apiKeys, call: "get /v1/api-keys" },
  "api-key-new": { draw: apiKeyNew, call: "post /v1/api-keys" },
  "api-key-created": { draw: apiKeyCreated, call: "post /v1/api-keys", needs: "apiKey", instead: "api-keys" },
  waiting: { draw: waiting, call: "get /v1/outbox" },
};
