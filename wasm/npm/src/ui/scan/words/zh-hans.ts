import type { ScanWords } from "./en.js";

/** 扫码界面的中文文字。 */
export const chinese: ScanWords = {
  scanCode: "扫一扫",
  choosePhoto: "从相册选择",
  typeCode: "手动输入",
  photoReading: "正在照片中找码……",
  photoCloser: "正在放大、旋转并提高对比度后再找一次，最多需要 10 秒……",
  photoNone: "照片中没有找到码。请靠近一些、光线亮一些，并保持不动。",
  shopCode: "这是商品条码，同一种药每盒都一样。请找另一个码：20 位的药品追溯码，或小方形码。",
  cameraTitle: "请把码对准摄像头",
  cameraHint: "请对准方形码，或 20 位药品追溯码（条形码）。",
  cameraStart: "正在打开摄像头……",
  cameraLooking: "正在识别…",
  cameraOther: "这不是药品的码。请找方形码，或 20 位药品追溯码（条形码）。",
  cameraRefused: "本页面不能使用摄像头。请在浏览器设置中允许，或选择照片，或输入码。",
  cameraNone: "没有找到摄像头。请从相册选择或手动输入。",
  cameraFault: "无法打开摄像头，可能正被其他应用使用。请从相册选择或手动输入。",
  scannerFault: "无法启动扫码功能。请重新打开页面，或输入码。",
  zoomIn: "放大画面",
  zoomOut: "还原画面",
  light: "开灯或关灯",
  productOnly: "只核验品种",
};
