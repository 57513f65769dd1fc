// What a page looks like in numbers; runs within the page.

/** The size of the smallest text, how far the page is too wide, and the smallest thing to press. */
export function measured() {
  const all = (root) => [...root.querySelectorAll("*")].flatMap((item) => [item, ...(item.shadowRoot ? all(item.shadowRoot) : [])]);
  const items = all(document.body).filter((item) => item.tagName !== "NOSCRIPT" && item.checkVisibility());
  const texts = items.filter((item) => [...item.childNodes].some((node) => node.nodeType === 3 && node.data.trim()));
  const pressed = items.filter((item) => item.matches("button, summary, textarea, input:is([type='text'], [type='password'], [type='tel'])") && !item.matches(".skip"));
  return {
    smallest: Math.min(...texts.map((item) => parseFloat(getComputedStyle(item).fontSize))),
    overflow: document.documentElement.scrollWidth - innerWidth,
    lowest: Math.min(...pressed.map((item) => item.getBoundingClientRect().height)),
    language: document.documentElement.lang,
    title: document.title,
  };
}
