import { expect, test } from "bun:test";
import { startServerProcess } from "../../support/server-process.ts";
import { bundled } from "./bundled.ts";

const worker = `
import { createResumableStreamContext } from "converge-ledger/ai-sdk";
globalThis.resume = async (url) => {
  const streams = createResumableStreamContext({ url, attemptsMax: 1 });
  const { readable, writable } = new TransformStream();
  const stored = streams.record("chat")({ stream: readable });
  const response = await streams.resumeResponse("chat");
  const writer = writable.getWriter();
  await writer.write("data: hello\\n\\n");
  await writer.close();
  await stored;
  return await response.text();
};`;

const host = `
const code = require("node:fs").readFileSync(0, "utf8");
const { EdgeVM } = require("@edge-runtime/vm");
new EdgeVM({ initialCode: code }).context.resume(process.argv[1]).then((text) => process.stdout.write(text, () => process.exit()));`;

test.skipIf(Bun.which("node") === null)(
  "an answer is resumed in the edge runtime of Next.js (needs node)",
  async () => {
    await using server = await startServerProcess();
    const code = await bundled(worker);
    const said = await Bun.$`node -e ${host} ${server.url} < ${new Response(code)}`
      .cwd(import.meta.dir)
      .text();
    expect(said).toContain("data: hello\n\n");
  },
);
