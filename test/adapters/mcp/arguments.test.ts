/** Calls of hosts that fill in every argument, searches in JSON, and patterns. */

import { afterAll, expect, test } from "bun:test";
import { uncheckedClient } from "../../../src/client/ledger-client.ts";
import { tools } from "../../../src/api/mcp/tools.ts";
import { startListeners } from "../../support/ledger-listeners.ts";
import type { Answer } from "./hosts.ts";

const server = await startListeners();
afterAll(() => server[Symbol.asyncDispose]());
const client = uncheckedClient({ url: `http://127.0.0.1:${server.httpPort}` });
const { signal } = new AbortController();

async function call(name: string, given: object, stopping = signal): Promise<Answer> {
  const tool = tools.find(({ definition }) => definition.name === name);
  return (await tool?.run({ ...given }, { client, signal, stopping })) as Answer;
}

interface Schema {
  readonly type: "string" | "integer" | "boolean" | "array";
  readonly default?: unknown;
  readonly minimum?: number;
}

function filledIn(name: string, fill: (schema: Schema) => unknown): object {
  const { properties = {} } =
    tools.find(({ definition }) => definition.name === name)?.definition.inputSchema ?? {};
  return Object.fromEntries(
    Object.entries(properties).map(([field, schema]) => [field, fill(schema as unknown as Schema)]),
  );
}

const sequences = ({ entries }: Answer): number[] => entries.map(({ sequence }) => sequence);

test.each<[string, (schema: Schema) => unknown]>([
  ["defaults", (schema) => schema.default],
  ["minimums", ({ type, minimum }) => ({ string: "", integer: minimum, boolean: false, array: [] })[type]],
  ["nulls", () => null],
])("a call filled in with %s means what it does without them", async (context, fill) => {
  // A follow does not wait while the server stops.
  const filled = (name: string, meant: object = {}): Promise<Answer> =>
    call(
      name,
      { ...filledIn(name, fill), ...(name !== "contexts" && { context }), ...meant },
      AbortSignal.abort(),
    );
  const { next: whileEmpty } = await filled("follow");
  for (const text of ["Monday", "cat", "Tuesday"]) await filled("remember", { text });
  expect(sequences(await filled("recall"))).toEqual([3, 2, 1]);
  expect(sequences(await filled("recall", { words: "cat" }))).toEqual([2]);
  expect(sequences(await filled("recall", { key: "note", limit: 1 }))).toEqual([3]);
  expect(sequences(await filled("recall", { from_start: true }))).toEqual([1, 2, 3]);
  expect(await filled("follow")).toMatchObject({ entries: [], next: { after: 3 } });
  expect(sequences(await filled("follow", whileEmpty))).toEqual([1, 2, 3]);
  expect((await filled("contexts")).contexts).toEqual((await call("contexts", {})).contexts);
});

test("after 0 reads from the beginning unless the call is filled in", async () => {
  const context = "zero";
  for (const text of ["a", "b"]) await client.append(context, "k", text);
  expect(sequences(await call("recall", { context, after: 0 }))).toEqual([1, 2]);
  expect(sequences(await call("follow", { context, after: 0, wait_seconds: 0 }))).toEqual([1, 2]);
  expect(sequences(await call("recall", { context, after: 0, sequence: 0 }))).toEqual([2, 1]);
  expect((await call("recall", { context, sequence: 1, words: "b" })).note).toContain("ignored");
});

test("recall finds escaped words, and shows their place", async () => {
  const context = "escaped";
  await client.append(
    context,
    "k",
    String.raw`{"a":"${"\\u00df".repeat(3000)}","name":"\u7530\u4e2d","in":"C:\\shop"}`,
  );
  const { entries } = await call("recall", { context, words: "田中 c:\\SHOP" });
  expect(entries[0]?.text).toContain(String.raw`"name":"\u7530\u4e2d"`);
});

test("a pattern is listed, and refused for one context unless it is an id", async () => {
  const context = "agents/*";
  await client.append("agents/a", "k", "");
  expect((await call("contexts", { prefix: context })).contexts).toMatchObject([{ context: "agents/a" }]);
  for (const name of ["recall", "follow", "prove"])
    await expect(call(name, { context })).rejects.toThrow('the tool contexts with the prefix "agents/"');
  await client.append(context, "k", "");
  expect(sequences(await call("recall", { context }))).toEqual([1]);
});
