import { expect } from "bun:test";
import { builtExecutable } from "../support/built-executable.ts";
import { bearer, clientOf } from "../access/guarded-server.ts";
import type { ServerProcess } from "../support/server-process.ts";
import { type ModelLog, tracedConversation } from "../conversations/trace-recording.ts";

/** Checks the sums and the failed tool of the server's only chat, and then erases it. */
export async function expectChat(
  server: ServerProcess,
  token: string,
  setup: string,
  log: ModelLog,
): Promise<void> {
  const [{ url }, admin] = [server, clientOf(server, token)];
  const [prefix, hasTools] = ["otel/", setup !== "litellm"];
  const executable = await builtExecutable();
  const run = async (...args: string[]): Promise<string> =>
    await Bun.$`${executable} ${args} --url ${url}`.env({ CONVERGE_LEDGER_TOKEN: token }).text();

  const tokens = log.reduce((sum, { input, output }) => sum + input + output, 0);
  for (const [where, sum] of [
    ["span.kind=llm", "span.total_tokens"],
    ["step.kind=model", "step.total_tokens"],
  ] as const) {
    const query = `prefix=${prefix}&${where}&sum=${sum}`;
    const counted = await fetch(`${url}/v1/count?${query}`, { headers: bearer(token) });
    expect(await counted.json()).toMatchObject({ count: log.length, sums: { [sum]: tokens } });
  }
  expect(await run("show", tracedConversation)).toMatch(/Where is order 7\?.*timed out.*Support knows\./s);

  if (hasTools) {
    const where = { "step.tool": "refund_order", "step.status": "error" };
    const [failed] = await Array.fromAsync(admin.scan({ prefix, where }));
    const { entries } = await admin.why(`${failed?.contextId}@${failed?.entry.sequence}`, { inferred: true });
    expect([entries[0]?.text, entries.at(-1)?.text]).toEqual([expect.stringContaining("timed out"), "Yes."]);
  }

  const byUser = setup.startsWith("openai");
  await run("erase", ...(byUser ? ["--user", "user-42"] : ["--conversation", tracedConversation]), "--yes");
  const left = await Array.fromAsync(admin.scan({ prefix: `${prefix}traces/` }));
  expect(left.filter(({ entry }) => entry.key === "span" && !entry.erased)).toEqual([]);
}
