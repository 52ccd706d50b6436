/** The caller's vectors, in the client, over plain HTTP and on the command line. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { runCli } from "../../../src/cli/cli.ts";
import { createLedgerClient, type SearchOptions, vectorMetadata } from "../../../src/client/index.ts";
import { clientTools } from "../../cli/client-tools.ts";
import { workerUrl } from "../../store/sample-rows.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { patienceMs } from "../../support/until.ts";
import { found } from "../search-checks.ts";

setDefaultTimeout(patienceMs);

const server = await startInProcessServer(workerUrl);
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });
await client.append("a", "pet", "the puppy sleeps", { metadata: vectorMetadata([0.9, 0.1, 0], "m") });
await client.append("b", "sky", "a storm is coming", { metadata: vectorMetadata([0.1, 0.9, 0], "m") });
await client.append("c", "pet", "another model", { metadata: vectorMetadata([1, 0, 0], "other") });
await client.append("d", "sky", "storm without a vector");

interface Page {
  readonly hits: readonly { readonly context: string }[];
  readonly next?: string;
}

async function post(path: string, body: object): Promise<Page> {
  const init = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
  };
  return (await (await fetch(url + path, init)).json()) as Page;
}

test("a vector finds entries of its model, with or without text; phrases, filters and time hold", async () => {
  const near = (options: SearchOptions): Promise<string[]> =>
    found(client, { vector: [1, 0, 0], vectorModel: "m", ...options });
  expect(await near({})).toEqual(["a@1", "b@1"]);
  expect(await near({ vector: Int8Array.of(-1, 9, 0), text: "???" })).toEqual(["b@1", "a@1"]);
  expect(await near({ text: "storm" })).toEqual(["b@1", "d@1", "a@1"]);
  expect(await near({ text: 'puppy "a storm"' })).toEqual(["b@1"]);
  expect(await near({ text: "dog", key: "sky" })).toEqual(["b@1"]);
  expect(await near({ text: "dog", until: 1n })).toEqual([]);
  expect(await near({ vector: [1, 0] })).toEqual([]);
});

test("POST takes a list of floats, and next has it as base64", async () => {
  const first = await post("/v1/search", { vector: [1e-7, 0.5, -0.25], "vector-model": "m", limit: 1 });
  const second = (await (await fetch(url + first.next)).json()) as Page;
  expect([...first.hits, ...second.hits].map(({ context }) => context)).toEqual(["b", "a"]);
  expect(first.next).toContain("vector=AH%2FB");
  const longest = Array.from({ length: 4096 }, (_, at) => -Math.sin(at + 1) / 1000);
  expect((await post("/v1/search", { vector: longest, "vector-model": "m" })).hits).toEqual([]);
});

test.each([
  [{ vector: "no base64!", "vector-model": "m" }, "PARAMETER_INVALID", "vector"],
  [{ vector: [1, "x"], "vector-model": "m" }, "PARAMETER_INVALID", "vector"],
  [{ vector: [0, 0], "vector-model": "m" }, "VECTOR_INVALID", "vector"],
  [{ vector: new Uint8Array(4097).fill(1).toBase64(), "vector-model": "m" }, "VECTOR_INVALID", "vector"],
  [{ "vector-model": "m" }, "VECTOR_INVALID", "vector"],
  [{ vector: [1, 0] }, "VECTOR_INVALID", "vector-model"],
  [{ vector: [1, 0], "vector-model": "m", meaning: false }, "VECTOR_INVALID", "vector"],
])("a wrong vector is refused: %#", async (body, reason, field) =>
  expect(await post("/v1/search", body)).toMatchObject({ status: 400, reason, field }),
);

test("the client refuses a vector that could not be found", () => {
  expect(() => vectorMetadata([1, Number.NaN], "m")).toThrow("finite numbers");
  expect(() => vectorMetadata([], "m")).toThrow("0 dimensions");
  expect(() => vectorMetadata([1], "")).toThrow("no model");
});

test.each([
  ["[0, 1, 0]\n", 0, /^b@1/],
  ["fwAA\n", 0, /^a@1/],
  ['{"data":[]}', 2, /neither a JSON list/],
])("the command reads %j", async (input, code, printed) => {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, input });
  expect(await runCli(["search", "--vector-file", "-", "--vector-model", "m"], io, clientTools)).toBe(code);
  expect(io.written.out() + io.written.err()).toMatch(printed);
});
