import type { english } from "./en.js";

/** The labels of the API key screens, in Chinese. */
export const chinese: typeof english = {
  apiKeysTitle: "程序的 API 密钥",
  apiKeysIntro: "每个程序使用自己的密钥调用节点。密钥在吊销之前一直有效。",
  apiKeyNew: "创建 API 密钥",
  apiKeyName: "程序名称",
  apiKeyRoles: "程序的岗位",
  apiKeyPurpose: "该程序是否发药或处理患者记录？",
  apiKeyTreat: "发药，并处理患者记录",
  apiKeyOperations: "只处理患者记录",
  apiKeyNoPurpose: "都不涉及",
  apiKeySave: "创建密钥",
  apiKeyFor: "{name} 的 API 密钥",
  apiKeyOnce: "请立即把密钥复制到程序中，此后不再显示。",
  apiKeyCreated: "{name} 于 {time} 创建",
  apiKeyRevoked: "{name} 于 {time} 吊销",
  apiKeyRevoke: "吊销 {name} 的密钥",
  apiKeyRevokeDetail: "该程序将立即无法访问节点，且不能恢复。",
  apiKeyRevokeYes: "吊销密钥",
};
