import { expect, test } from "bun:test";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { bundled } from "../../adapters/ai-sdk/bundled.ts";
import { lacksChromium, until, useChromium } from "../../console/browser.ts";
import { codeBlocks } from "../../docs/code-blocks.ts";
import { startCliServer } from "../../support/cli-server.ts";
import { lines } from "../../support/lines.ts";
import { compilerSettings } from "../../support/server-process.ts";
import { copyExample } from "./application.ts";

const open = useChromium();
const guide = await Bun.file(`${projectRoot}/docs/guide/chat.md`).text();
const [beginning = ""] = guide.split("## Try the example");
const glue = codeBlocks(beginning).flatMap(({ language, text }) => (language === "js" ? [text] : []));
const [guideRoute = "", hook = ""] = glue;
const readme = codeBlocks(await Bun.file(`${projectRoot}/README.md`).text());
const routes: Readonly<Record<string, string>> = {
  "the guide's": guideRoute.replace('import { after } from "next/server";', "const after = () => {};"),
  "the README's": readme.find(({ text }) => text.includes("createChatStore"))?.text ?? "",
};

test("the guide's glue has at most 20 lines, with its imports", () => {
  const written = glue.flatMap((text) => text.split("\n")).filter((line) => line.trim() !== "");
  expect(glue.length).toBe(2);
  expect(written.length).toBeLessThanOrEqual(20);
  expect(written.filter((line) => line.length > 100)).toEqual([]);
});

const serverWith = (route: string): string => `
import { scriptedModel as model } from "./original-model.mjs";
const signedInUser = () => "u1";
${route.replace('"http://localhost:8080"', "process.env.LEDGER_URL")}
const page = new Response('<main></main><script src="/page.js"></script>', { headers: { "content-type": "text/html" } });
const routes = { "/": page, "/page.js": Bun.file("page.js"), "/api/chat": handle, "/api/chat/*": handle };
console.log(Bun.serve({ hostname: "127.0.0.1", port: 0, routes }).url.href);
`;

const page = `
import { createElement, StrictMode } from "react";
import { createRoot } from "react-dom/client";
${hook}
function Page() {
  const { status, messages } = (globalThis.chat = useStoredChat("c"));
  return [status, ...messages.map(({ parts }) => parts.map(({ text }) => text).join(""))].join("|");
}
createRoot(document.querySelector("main")).render(createElement(StrictMode, null, createElement(Page)));
`;

test.skipIf(lacksChromium).each(Object.entries(routes))(
  "%s route and the guide's hook make a chat that two tabs share (needs Chromium)",
  async (_page, route) => {
    await using ledger = await startCliServer();
    await copyExample(ledger.folder);
    await Bun.write(`${ledger.folder}/route.mjs`, serverWith(route));
    await Bun.write(`${ledger.folder}/page.js`, await bundled(page));
    await using application = Bun.spawn([process.execPath, "route.mjs"], {
      cwd: ledger.folder,
      env: { ...compilerSettings, LEDGER_URL: ledger.url },
    });
    const url = String((await lines(application.stdout).next()).value);
    await using first = await open(url);
    await using second = await open(url);
    const show = async (text: RegExp): Promise<void> => {
      for (const { page } of [first, second])
        await until(text.source, async () => text.test(await page.locator("main").innerText()));
    };
    await show(/^ready$/);
    await first.page.evaluate(`void chat.sendMessage({ text: "count to 9999" })`);
    await show(/^streaming\|count to 9999\|1 2 3/);
    await first.page.reload();
    await show(/^streaming\|count to 9999\|1 2 3/);
    await second.page.evaluate("chat.stop()");
    await show(/^ready\|count to 9999\|1 2 3/);
  },
);
