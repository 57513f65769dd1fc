// Runs on admin pages when the anchor is due. includes/Renewal.php explains why, and receives the result.

/** @type {{ widget: string, anchor: string, nodes: string[], endpoint: string }} */
const task = JSON.parse(decodeURIComponent(document.getElementById("medproof-renewal")?.dataset["task"] ?? ""));

/** @type {typeof import("../../src/widget/renewal.js")} */
const widget = await import(task.widget);
const renewal = await widget.renewAnchor(task.anchor, task.nodes).catch(() => ({ result: "not-proved" }));
const response = await fetch(task.endpoint, {
  method: "POST",
  body: new URLSearchParams({ previous: task.anchor, ...renewal }),
});

/** @type {{ success?: boolean }} */
const { success } = await response.json();
if (success) {
  document.getElementById("medproof-warning")?.remove();
  // Only the plug-in's own page shows the date. Any other page may hold unsaved work.
  if (document.getElementById("medproof-nodes")) location.reload();
}

export {};
