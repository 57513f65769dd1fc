// The live camera with a printed label that is not held in the centre, and with a code that needs zoom.

import { test } from "node:test";
import { expect } from "./expect.js";
import { withLiar } from "./liar.js";
import { codeRead, home, picture } from "./person.js";
import { squareMatrix } from "./symbols.js";

const here = withLiar();

/** Replaces the camera by a portrait film of `window.label`. Chromium's own fake camera cannot zoom a film. Runs in the page. */
function installCamera({ data, width, capabilities }) {
  const canvas = Object.assign(document.createElement("canvas"), { width: 720, height: 1280 });
  const context = canvas.getContext("2d");
  const modules = new Path2D();
  data.forEach(
    (shade, at) => shade === 0 && modules.rect((at % width) - width / 2, Math.floor(at / width) - width / 2, 1, 1),
  );
  const draw = () => {
    const { x, y, angle, modulePixels } = window.label;
    const zoom = window.controls?.zoom ?? 1;
    context.reset();
    context.fillStyle = "#776655";
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.setTransform(zoom, 0, 0, zoom, canvas.width / 2, canvas.height / 2);
    context.translate(x, y);
    context.rotate(angle);
    context.scale(modulePixels, modulePixels);
    context.fillStyle = "#e6e6e6";
    context.fillRect(-60, -40, 140, 80);
    context.fillStyle = "#222222";
    context.fill(modules);
    context.font = "5px sans-serif";
    ["PC 09504000059101", "SN CALLED-BACK", "Lot LOT-RECALLED", "EXP 05/2031"].forEach((line, row) =>
      context.fillText(line, width / 2 + 3, 6 * row - 8),
    );
    context.fillText("Amoxicillin 500 mg, 24 hard capsules. For oral use.", -55, -22);
    context.fillText("Keep out of the sight and reach of children.", -55, 25);
  };
  navigator.mediaDevices.getUserMedia = async () => {
    draw();
    const stream = canvas.captureStream();
    const [track] = stream.getVideoTracks();
    track.getCapabilities = () => capabilities;
    track.applyConstraints = async ({ advanced }) => {
      [window.controls] = advanced;
    };
    const timer = setInterval(() => (track.readyState === "live" ? draw() : clearInterval(timer)), 200);
    return stream;
  };
}

async function openPage(t, capabilities) {
  const page = await here.open(["honest"]);
  t.after(() => page.context().close());
  const { data, width } = await squareMatrix(here.liar.outcomes.recalled.scan);
  await page.evaluate(installCamera, { data: [...data], width, capabilities });
  return page;
}

async function aimAt(page, label) {
  await home(page);
  await page.evaluate((shown) => {
    window.label = shown;
  }, label);
  await page.locator("#way-camera").click();
}

test("a code in each corner of the aiming frame is read", async (t) => {
  const page = await openPage(t, {});
  for (const [x, y, angle] of [
    [-150, -120, 0.15],
    [150, -120, -0.1],
    [-150, 120, -0.17],
    [150, 120, 0.05],
  ]) {
    await aimAt(page, { x, y, angle, modulePixels: 3.7 });
    await expect.poll(() => codeRead(page), `${x}, ${y}`).toMatch(/CALLED-BACK/);
  }
});

test("the camera zooms in by itself, and reads a code that is too small without", async (t) => {
  const page = await openPage(t, { zoom: { min: 0.5, max: 8 } });
  await aimAt(page, { x: 60, y: -50, angle: 0.1, modulePixels: 1.45 });
  await expect.poll(() => codeRead(page)).toMatch(/CALLED-BACK/);
  await expect.poll(() => page.evaluate(() => window.controls)).toStrictEqual({ zoom: 2 });
});

test("zoom and light do not reset each other", async (t) => {
  const page = await openPage(t, { zoom: { min: 1, max: 1.5 }, torch: true });
  await aimAt(page, { x: 900, y: 0, angle: 0, modulePixels: 3 });
  for (const [name, zoom] of [
    ["Light on or off", 1.5],
    ["Zoom out", 1],
    ["Zoom in", 1.5],
  ]) {
    await page.getByRole("button", { name }).click();
    await expect.poll(() => page.evaluate(() => window.controls), name).toStrictEqual({ zoom, torch: true });
  }
  await picture(page, "camera-en-zoom");
});
