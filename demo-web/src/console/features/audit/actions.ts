import type { Text } from "../../i18n/messages.js";

/** An action in words: the routes that perform it, its name, and its English past tense. */
type Action = readonly [routes: string, name: Text, past: string];

/** The audited actions. Routes are separated by commas, as the node's filter takes them. */
export const ACTIONS: readonly Action[] = [
  ["POST /v1/login", ["Log in", "登录"], "Logged in"],
  ["POST /v1/setup", ["Set up the node", "初始化节点"], "Set up the node"],
  ["POST /v1/accounts", ["Create an account", "新增用户"], "Created the account"],
  ["POST /v1/accounts/{name}", ["Change an account", "修改用户"], "Changed the account"],
  [
    "POST /v1/accounts/{name}/unlink",
    ["Unlink an account from single sign-on", "解除统一登录绑定"],
    "Unlinked from single sign-on the account",
  ],
  ["POST /v1/api-keys", ["Create an API key", "创建 API 密钥"], "Created the API key"],
  ["POST /v1/api-keys/{name}/revoke", ["Revoke an API key", "吊销 API 密钥"], "Revoked the API key"],
  ["POST /v1/dispensings,POST /v1/packs/dispense,POST /v1/packs/dispense-partly", ["Dispense", "发药"], "Dispensed"],
  ["POST /v1/dispensings/undo", ["Undo a dispensing", "撤销发药"], "Undid a dispensing"],
  ["POST /v1/dispensings/return", ["Book a patient’s return", "患者退药"], "Booked a patient’s return"],
  ["POST /v1/packs/undo", ["Undo a step", "撤销操作"], "Undid a step"],
  [
    "POST /v1/goods-in,POST /v1/packs/receive,POST /v1/stock/receive",
    ["Receive a delivery", "收货"],
    "Received a delivery",
  ],
  ["POST /v1/packs/put-away,POST /v1/packs/ward-issue,POST /v1/stock/move", ["Move stock", "移库"], "Moved stock"],
  [
    "POST /v1/packs/return,POST /v1/packs/return-outside,POST /v1/stock/return",
    ["Return to the supplier", "退货"],
    "Returned to the supplier",
  ],
  [
    "POST /v1/packs/destroy,POST /v1/packs/write-off-partly,POST /v1/stock/write-off",
    ["Write off stock", "报损"],
    "Wrote off stock",
  ],
  ["POST /v1/packs/stolen", ["Report a theft", "报告失窃"], "Reported a theft"],
  ["POST /v1/packs/sample", ["Take a sample", "抽样"], "Took a sample"],
  ["POST /v1/packs/export", ["Export packs", "出口"], "Exported packs"],
  ["POST /v1/packs/ship", ["Ship packs", "发货"], "Shipped packs"],
  ["POST /v1/packs/ship-cancel", ["Cancel a shipment", "取消发货"], "Cancelled a shipment"],
  ["POST /v1/packs/quarantine,POST /v1/stock/holds", ["Quarantine stock", "隔离"], "Quarantined stock"],
  [
    "POST /v1/packs/release,POST /v1/stock/holds/{id}/release",
    ["Release stock from quarantine", "解除隔离"],
    "Released stock from quarantine",
  ],
  ["POST /v1/packs/lock", ["Lock packs", "锁定"], "Locked packs"],
  ["POST /v1/packs/unlock", ["Unlock packs", "解锁"], "Unlocked packs"],
  [
    "POST /v1/packs/register,POST /v1/packs/alias,POST /v1/serials",
    ["Register pack codes", "登记追溯码"],
    "Registered pack codes",
  ],
  [
    "POST /v1/packs/take-back",
    ["Cancel the registration of packs", "注销误登记的追溯码"],
    "Cancelled the registration of packs",
  ],
  ["POST /v1/packs/correct-batch", ["Correct a pack’s batch", "更正追溯码的批号"], "Corrected a pack’s batch"],
  ["POST /v1/ssccs", ["Generate case codes", "生成箱码"], "Generated case codes"],
  ["POST /v1/labels", ["Create labels", "生成标签"], "Created labels"],
  ["POST /v1/units/pack", ["Pack a case", "装箱"], "Packed a case"],
  ["POST /v1/units/unpack", ["Unpack a case", "拆箱"], "Unpacked a case"],
  ["POST /v1/medicines", ["Register a medicine", "登记药品"], "Registered a medicine"],
  [
    "POST /v1/medicines/change,POST /v1/medicines/alias,POST /v1/medicines/take-over",
    ["Change a medicine", "变更药品"],
    "Changed a medicine",
  ],
  ["POST /v1/medicines/link", ["Link or separate two codes", "关联或区分药品编码"], "Linked or separated two codes"],
  [
    "POST /v1/medicines/consent",
    ["Consent to a change of owner", "同意变更药品登记单位"],
    "Consented to a change of owner",
  ],
  ["POST /v1/medicines/give-up", ["Give up a medicine", "放弃药品登记"], "Gave up a medicine"],
  ["POST /v1/leaflets/preview", ["Preview a leaflet", "预览说明书"], "Previewed a leaflet"],
  ["POST /v1/leaflets", ["Publish a leaflet", "发布说明书"], "Published a leaflet"],
  ["POST /v1/leaflets/withdraw", ["Withdraw a leaflet", "撤回说明书"], "Withdrew a leaflet"],
  ["POST /v1/lots", ["Release a batch", "批次放行"], "Released a batch"],
  ["POST /v1/lots/correct", ["Correct an expiry date", "更正有效期"], "Corrected an expiry date"],
  ["POST /v1/import", ["Import a list", "导入清单"], "Imported a list"],
  [
    "POST /v1/import/mappings,POST /v1/import/mappings/remove",
    ["Change a supplier's columns", "变更供应商列设置"],
    "Changed a supplier's columns",
  ],
  ["POST /v1/catalogues", ["Import a catalogue", "导入药品目录"], "Imported a catalogue"],
  ["POST /v1/catalogues/remove", ["Remove a catalogue", "删除药品目录"], "Removed a catalogue"],
  [
    "GET /v1/readings/patients",
    ["List patients after an excursion", "查询超温药品的用药患者"],
    "Listed patients after an excursion",
  ],
  ["POST /v1/readings/import", ["Import temperatures", "导入温度记录"], "Imported temperatures"],
  ["POST /v1/stock/levels", ["Set a reorder level", "设置库存下限"], "Set a reorder level"],
  ["POST /v1/stock/prices", ["Set a selling price", "设置零售价"], "Set a selling price"],
  ["POST /v1/stock/costs", ["Enter a cost", "补录进价"], "Entered a cost"],
  [
    "POST /v1/stock/controlled",
    ["Change the controlled medicines", "修改特殊管理药品目录"],
    "Changed the controlled medicines",
  ],
  ["POST /v1/settings", ["Change the pharmacy's settings", "修改药房设置"], "Changed the pharmacy's settings"],
  ["GET /v1/prescriptions", ["Read prescriptions", "查看处方"], "Read prescriptions"],
  ["POST /v1/prescriptions", ["Enter a prescription", "录入处方"], "Entered a prescription"],
  ["POST /v1/prescriptions/{id}/stop", ["Stop a prescription", "停用处方"], "Stopped a prescription"],
  ["POST /v1/prescriptions/{id}/resume", ["Resume a prescription", "解除处方停用"], "Resumed a prescription"],
  ["POST /v1/dispensings/discard", ["Record a discarded rest", "登记残余量"], "Recorded a discarded rest"],
  [
    "GET /v1/stock/register/patients",
    ["Read a register with patients", "查看专册登记"],
    "Read a register with patients",
  ],
  ["POST /v1/prescription-codes", ["Map a prescription code", "处方编码对照"], "Mapped a prescription code"],
  [
    "GET /v1/sales,GET /v1/sales/export",
    ["List or export dispensings", "查看或导出发药明细"],
    "Listed or exported dispensings",
  ],
  ["POST /v1/sales/compare", ["Compare trace codes", "追溯码比对"], "Compared trace codes"],
  ["POST /v1/stock/anchor", ["Seal the stock journal", "库存台账存证"], "Sealed the stock journal"],
  ["POST /v1/wards", ["Change the wards", "修改病区"], "Changed the wards"],
  ["POST /v1/stocktakes", ["Start a stocktake", "开始盘点"], "Started a stocktake"],
  ["POST /v1/stocktakes/{number}/count", ["Count stock", "录入盘点数量"], "Counted stock in stocktake"],
  ["POST /v1/stocktakes/{number}/approve", ["Approve a stocktake", "审核盘点"], "Approved stocktake"],
  [
    "POST /v1/stocktakes/{number}/write-off",
    ["Write off missing packs", "盘亏报损"],
    "Wrote off the missing packs of stocktake",
  ],
  ["POST /v1/stocktakes/{number}/cancel", ["Cancel a stocktake", "取消盘点"], "Cancelled stocktake"],
  ["POST /v1/purchase-orders", ["Place an order", "下单"], "Placed an order"],
  ["POST /v1/purchase-orders/{order}/cancel", ["Cancel an order", "取消订单"], "Cancelled order"],
  ["POST /v1/orders", ["Process an order", "处理订单"], "Processed an order"],
  ["POST /v1/orders/{order}/invoices", ["Enter an invoice", "录入发票"], "Entered an invoice for order"],
  ["POST /v1/contracts", ["Switch on or change a contract", "启用或修改合约"], "Switched on or changed a contract"],
  ["POST /v1/contracts/{contract}/follow", ["Follow a contract", "加入合约"], "Followed contract"],
  ["POST /v1/contracts/{contract}/leave", ["Switch off a contract", "停用合约"], "Switched off contract"],
  ["POST /v1/contracts/{contract}/call", ["Call a contract", "调用合约"], "Called contract"],
  ["POST /v1/contract-code", ["Upload a contract’s code", "上传合约代码"], "Uploaded a contract’s code"],
  [
    "POST /v1/contract-code/{code}/freeze",
    ["Freeze or unfreeze a contract’s code", "冻结或解冻合约代码"],
    "Froze or unfroze, or asked to, the contract code",
  ],
  [
    "POST /v1/contract-proposals/{number}/accept",
    ["Accept a contract’s proposal", "采纳合约建议"],
    "Accepted a proposal of contract",
  ],
  [
    "POST /v1/contract-proposals/{number}/decline",
    ["Decline a contract’s proposal", "驳回合约建议"],
    "Declined a proposal of contract",
  ],
  [
    "POST /v1/recalls",
    ["Recall, hold or release a medicine", "发起或解除召回、停用"],
    "Recalled, held or released a medicine",
  ],
  ["POST /v1/recalls/letters", ["Enter a recall letter", "录入召回函"], "Entered a recall letter"],
  [
    "POST /v1/recalls/preview,POST /v1/recalls/table",
    ["Preview a recall letter", "预览召回函"],
    "Previewed a recall letter",
  ],
  ["POST /v1/recalls/letters/{id}/amend", ["Amend a recall letter", "变更召回函"], "Amended a recall letter"],
  ["POST /v1/recalls/letters/{id}/close", ["Close a recall letter", "召回函结案"], "Closed a recall letter"],
  ["POST /v1/recalls/letters/{id}/lift", ["Lift a recall letter", "解除召回函"], "Lifted a recall letter"],
  ["GET /v1/recalls/recipients", ["List the patients to contact", "查询待联系患者"], "Listed the patients to contact"],
  [
    "POST /v1/recalls/synonyms",
    ["Identify a brand or abbreviation", "药品名称对照"],
    "Identified a brand or abbreviation",
  ],
  ["POST /v1/recalls/notices", ["Enter a recall notice", "录入召回通知"], "Entered a recall notice"],
  ["POST /v1/recalls/notices/{id}/lift", ["Lift a recall notice", "解除召回通知"], "Lifted a recall notice"],
  ["POST /v1/recalls/reports/dismiss", ["Dismiss a recall report", "驳回召回上报"], "Dismissed a recall report"],
  [
    "POST /v1/lots/distinct",
    ["Declare a similar batch different", "确认为不同批次"],
    "Declared a similar batch different",
  ],
  ["POST /v1/alerts", ["Report a suspect pack", "报告可疑药品"], "Reported a suspect pack"],
  ["POST /v1/alerts/{id}", ["Settle an alert", "处理警报"], "Recorded an alert’s outcome"],
  ["read report,read report photo", ["Read a patient’s report", "查看患者报告"], "Read a patient’s report"],
  ["erase report,DELETE /v1/reports/{id}", ["Erase a patient’s report", "删除患者报告"], "Erased a patient’s report"],
  ["POST /fhir/{kind}", ["Create a patient or record", "新建患者档案或记录"], "Created"],
  ["PUT /fhir/{kind}/{id}", ["Correct a patient or record", "更正患者档案或记录"], "Corrected"],
  ["POST /fhir", ["Import patients or records", "批量导入患者档案或记录"], "Imported patients or records"],
  ["POST /fhir/Patient/$merge", ["Merge two patients", "合并患者档案"], "Merged two patients"],
  ["POST /fhir/Patient/{id}/$unmerge", ["Undo a merge of patients", "撤销患者档案合并"], "Undid a merge of patients"],
  ["POST /fhir/Patient/{id}/$invite", ["Give a patient a login code", "生成患者访问码"], "Gave a patient a login code"],
  ["POST /fhir/Patient/{id}/$erase", ["Erase a patient", "删除患者档案"], "Erased a patient"],
  ["POST /fhir/$give-up-lost", ["Remove unreadable records", "清除无法解密的记录"], "Removed unreadable records"],
  ["backup setup", ["Set up the backup", "设置持续备份"], "Set up the continuous backup"],
  ["backup off", ["Turn the backup off", "关闭持续备份"], "Turned the continuous backup off"],
  ["clock confirm", ["Confirm the clock", "确认服务器时间"], "Confirmed the date and time"],
  ["restore,recover", ["Restore the node", "从备份恢复节点"], "Restored the node from a backup"],
  ["standby promote", ["Promote the standby", "切换到备用节点"], "Promoted the standby"],
  ["paper-key new", ["Create a paper key", "生成纸质密钥"], "Created a paper key"],
  ["paper-key sign", ["Sign a successor chain", "为后继链签名"], "Signed a successor chain"],
  ["successor", ["Start a successor chain", "启用后继链"], "Started a successor chain"],
  ["POST /v1/members", ["Admit a member", "准入成员"], "Admitted a member"],
  ["POST /v1/members/{member}", ["Change a member", "变更成员"], "Changed the member"],
  ["POST /v1/members/{member}/keys", ["Change a member’s keys", "变更成员密钥"], "Changed the keys of"],
  [
    "POST /v1/validators,POST /v1/parameters",
    ["Request a change to the ledger", "申请变更账本设置"],
    "Requested a change to the ledger",
  ],
  ["POST /v1/approvals", ["Apply an approved request", "提交已批准的申请"], "Applied an approved request"],
  [
    "POST /v1/events,POST /epcis/capture,POST /epcis/events",
    ["Send events from another system", "对接系统上报事件"],
    "Sent events from another system",
  ],
  [
    "POST /epcis/queries,DELETE /epcis/queries/{name},POST /epcis/queries/{name}/subscriptions,DELETE /epcis/queries/{name}/subscriptions/{id}",
    ["Change an event subscription", "修改事件订阅"],
    "Changed an event subscription",
  ],
];

const READING: Action = ["", ["Read data", "查看数据"], "Read data"];
const OTHER: Action = ["", ["Send another request", "其他操作"], "Sent another request"];

const RECORD_KINDS: Record<string, Text> = {
  Patient: ["a patient’s file", "患者档案"],
  MedicationDispense: ["a dispensing record", "发药记录"],
  MedicationRequest: ["a prescription", "处方"],
  MedicationAdministration: ["an administration record", "给药记录"],
  Immunization: ["a vaccination record", "接种记录"],
};

/** Returns the words for a route that succeeded, or that was only attempted. `target` is the name that the node logged. */
export function describeAction(route: string, isDone: boolean, target = ""): Text {
  const [, [english, chinese], past] =
    ACTIONS.find(([routes]) => routes.split(",").includes(route)) ?? (route.startsWith("GET ") ? READING : OTHER);
  if (!isDone) return [`Tried to ${english.charAt(0).toLowerCase()}${english.slice(1)}`, `尝试${chinese}`];
  if (!route.includes("/fhir/{kind}")) return [`${past} ${target}`.trim(), `${chinese} ${target}`.trim()];
  const record = RECORD_KINDS[target] ?? ["a patient’s record", "患者记录"];
  return [`${past} ${record[0]}`, `${chinese.slice(0, 2)}${record[1]}`];
}
