/** Returns true in the browser of a messaging or payment app, or in another Android WebView. These drop downloads silently. */
export const isInAppBrowser = (): boolean => IN_APP.test(navigator.userAgent);

const IN_APP =
  /MicroMessenger|wxwork|\bQQ\/|AlipayClient|DingTalk|Lark|Weibo|aweme|FBAN|FBAV|Instagram|\bLine\/|KAKAOTALK|Telegram|WhatsApp|; wv\)/i;
