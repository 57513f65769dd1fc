import type { ThemeConfig } from "antd";

const SECONDARY_TEXT = "#595959";

/** MedProof's colours. All text has a contrast of at least 4.5:1. */
export const THEME: ThemeConfig = {
  hashed: false,
  token: {
    colorPrimary: "#0b6e5f",
    colorPrimaryBg: "#e3f2ee",
    colorPrimaryBgHover: "#d3eae4",
    colorPrimaryHover: "#0d7f6e",
    colorPrimaryBorder: "#0b6e5f",
    colorLink: "#0a62b0",
    colorLinkHover: "#084c89",
    colorError: "#b3261e",
    colorErrorHover: "#c8372e",
    colorErrorBg: "#fbeceb",
    colorSuccess: "#1b7a3d",
    colorSuccessBg: "#e6f4ea",
    colorSuccessBorder: "#9fd0ae",
    colorWarning: "#9a6200",
    colorWarningBg: "#fff4d6",
    colorWarningBorder: "#e6c36a",
    colorInfo: "#0a62b0",
    colorInfoBg: "#e8f1fb",
    colorTextSecondary: SECONDARY_TEXT,
    colorTextTertiary: SECONDARY_TEXT,
    colorTextDescription: SECONDARY_TEXT,
    colorTextPlaceholder: "#6b6b6b",
    colorBgLayout: "#f4f6f5",
    fontFamily: 'system-ui, "PingFang SC", "Microsoft YaHei", "Noto Sans CJK SC", sans-serif',
    motion: false,
  },
  components: { Button: { primaryShadow: "none", dangerShadow: "none" } },
};
