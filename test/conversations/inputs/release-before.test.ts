/** A chat that lies within one release is compared with a chat of the release before. */

import { afterAll, expect, spyOn, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { changeLinesOf } from "../../../src/client/input-lines.ts";
import { LedgerError } from "../../../src/core/errors.ts";
import { View } from "../../../src/indexes/catalog/view.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { cli, traceContext } from "../erasing.ts";
import { talk, traceCalls, type TracedCall } from "./traced-calls.ts";

const server = await startInProcessServer(
  new URL("../../../src/server/store-writer.ts", import.meta.url),
  {},
);
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

interface Call {
  readonly second: number;
  readonly release: string;
  readonly environment?: string;
  readonly agent?: string;
}

/** The instructions and the token limit differ by release. */
async function chat(service: string, name: string, ...calls: Call[]): Promise<string> {
  const traced = calls.map(({ second, release, environment = "production", agent }, at): TracedCall => ({
    instructions: `Be kind.\nRule ${release}.`,
    history: talk.slice(0, 2 * at + 1),
    answer: talk[2 * at + 1] ?? "",
    attributes: {
      "gen_ai.request.max_tokens": release === "2.4" ? 30 : 400,
      ...(agent && { "gen_ai.agent.name": agent }),
    },
    span: {
      startTimeUnixNano: `${1_798_000_000 + second}000000000`,
      endTimeUnixNano: `${1_798_000_000 + second}500000000`,
      resource: {
        attributes: {
          "service.name": service,
          "service.version": release,
          "deployment.environment.name": environment,
        },
      },
    },
  }));
  await traceCalls(url, name, traced);
  return `otel/${service}/${name}`;
}

async function changesOf(id: string): Promise<string[]> {
  // A list waits for the catalog.
  await client.conversations({ failed: true });
  return changeLinesOf(await client.input(id));
}

// Comes first: beside the traces of other services, such a token cannot use the catalog.
test("a token is shown only a release of the chats that it may read", async () => {
  await chat("scoped", "open", { second: 1, release: "2.2" });
  await chat("scoped", "closed", { second: 2, release: "2.3" });
  const id = await chat("scoped", "asked", { second: 3, release: "2.4" });
  expect(await changesOf(id)).toContain("release 2.3 → 2.4");
  const changesWith = async (...contexts: string[]): Promise<string[]> => {
    const scopes = [...contexts, traceContext("asked 0")].map((each) => `read:${each}`);
    const { token } = await client.access.issue("reader", scopes);
    return changeLinesOf(await createLedgerClient({ url, token }).input(id));
  };
  expect(await changesWith(id)).toEqual([]);
  expect(await changesWith("otel/scoped/*", traceContext("open 0"))).toContain("release 2.2 → 2.4");
});

test("the comparison is with the last earlier call of the same service, environment and agent", async () => {
  const first = await chat("shop", "first", { second: 1, release: "2.2" });
  await chat("shop", "resumed", { second: 2, release: "2.2" }, { second: 19, release: "2.4" });
  await chat("shop", "before", { second: 10, release: "2.3" });
  await chat("shop", "staging", { second: 11, release: "9.1", environment: "staging" });
  await chat("shop", "billing", { second: 12, release: "9.2", agent: "billing" });
  await chat("mail", "mail", { second: 13, release: "9.3" });
  await chat("shop", "later", { second: 30, release: "2.5" });
  const bad = await chat("shop", "bad", { second: 20, release: "2.4" }, { second: 21, release: "2.4" });
  expect(await changesOf(bad)).toEqual(["instructions", "max_tokens 400 → 30", "release 2.3 → 2.4"]);
  expect(await changesOf(first)).toEqual([]);
  const { out } = await cli(url, ["show", bad, "--input"]);
  expect(out).toContain("Instructions  changed since the release before\n");
  expect(out).toContain(`Changed       since ${traceContext("before 0")}@1: instructions`);
  expect(out).toContain("    - Rule 2.3.\n    + Rule 2.4.");
});

test("changes within the chat come first", async () => {
  await chat("own", "other", { second: 2, release: "2.3" });
  const id = await chat("own", "own", { second: 1, release: "2.2" }, { second: 3, release: "2.4" });
  expect(await changesOf(id)).toContain("release 2.2 → 2.4");
});

test("an erased chat gives nothing to the comparison", async () => {
  await chat("gone", "gone", { second: 1, release: "2.3" });
  const id = await chat("gone", "kept", { second: 2, release: "2.4" });
  expect(await changesOf(id)).toContain("release 2.3 → 2.4");
  await client.erase(traceContext("gone 0"), 1n);
  expect(JSON.stringify(await client.input(id))).not.toContain("Rule 2.3");
});

test("a catalog that fails does not hide the input", async () => {
  const id = await chat("failing", "failing", { second: 1, release: "2.4" });
  await changesOf(id);
  const error = new LedgerError("DATA_LOSS", "a row is damaged", { reason: "STORE_DAMAGED" });
  using rows = spyOn(View.prototype, "rows").mockRejectedValue(error);
  expect((await client.input(id)).instructions).toContain("Rule 2.4.");
  expect(rows).toHaveBeenCalled();
});

test("a slow search for the release before is given up", async () => {
  const id = await chat("slow", "slow", { second: 1, release: "2.4" });
  await changesOf(id);
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  using _ = spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
  using rows = spyOn(View.prototype, "rows").mockImplementation(() => {
    skippedMs += 2000;
    return Promise.resolve({ rows: [], next: { id, rank: 1n } });
  });
  expect((await client.input(id)).instructions).toContain("Rule 2.4.");
  expect(rows).toHaveBeenCalledTimes(1);
});
