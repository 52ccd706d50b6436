// Runs the folder's claude-agent.mjs twice, each time with an empty home, against a mock of the Messages API. Start it in a network namespace.
import { mkdir } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { linkPackages } from "../../support/linked-packages.ts";

if (Object.keys(networkInterfaces()).join() !== "lo")
  throw new Error("this needs a network with only loopback");
const [executable = "", folder = ""] = process.argv.slice(2);

/** Answers with the plants that the conversation names. */
async function answer(request: Request): Promise<Response> {
  if (new URL(request.url).pathname !== "/v1/messages") return new Response(null, { status: 404 });
  const { messages, model } = (await request.json()) as { messages: unknown; model: string };
  const text =
    JSON.stringify(messages)
      .match(/(?<=plant-)\w+/g)
      ?.join(" and ") ?? "none";
  const usage = { input_tokens: 1, output_tokens: 1 };
  const events = [
    {
      type: "message_start",
      message: { id: crypto.randomUUID(), type: "message", role: "assistant", model, content: [], usage },
    },
    { type: "content_block_start", index: 0, content_block: { type: "text", text: "" } },
    { type: "content_block_delta", index: 0, delta: { type: "text_delta", text } },
    { type: "content_block_stop", index: 0 },
    { type: "message_delta", delta: { stop_reason: "end_turn" }, usage },
    { type: "message_stop" },
  ];
  const body = events.map((event) => `event: ${event.type}\ndata: ${JSON.stringify(event)}\n\n`).join("");
  return new Response(body, { headers: { "content-type": "text/event-stream" } });
}

using api = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: answer });
await using held = new AsyncDisposableStack();
held.use(Bun.spawn([executable, "serve", "--data", `${folder}/data`], { stdout: "ignore" }));
await linkPackages(folder);
for (const prompt of ["plant-fern", "plant-moss"]) {
  const home = `${folder}/${crypto.randomUUID()}`;
  await mkdir(home);
  const env = {
    PATH: process.env["PATH"],
    HOME: home,
    TMPDIR: home,
    ANTHROPIC_BASE_URL: api.url.origin,
    ANTHROPIC_API_KEY: "dummy",
    CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: "1",
  };
  await Bun.spawn(["node", "claude-agent.mjs", prompt], {
    cwd: folder,
    env,
    stdout: "inherit",
    timeout: 50_000,
  }).exited;
}
