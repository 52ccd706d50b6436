/** Cursors of a history that is gone, in every reader of the client. */

import { create } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import {
  ContextService,
  GetResponseSchema,
  Read,
  WatchEventSchema,
} from "../../src/gen/converge/context/v1/context_pb.ts";
import { ErrorInfoSchema } from "../../src/gen/google/rpc/error_details_pb.ts";
import { fakeFetch } from "../support/fake-server.ts";

const replaced = { reason: "HISTORY_REPLACED", sequence: "2" };
const above = { reason: "SEQUENCE_ABOVE_HEAD", sequence: "0" };
const behind = { reason: "SEQUENCE_ABOVE_HEAD" };

function refusal({ reason, sequence }: { reason: string; sequence?: string }): ConnectError {
  const metadata = sequence === undefined ? {} : { sequence };
  const value = { domain: "converge-ledger", reason, metadata };
  return new ConnectError(reason, Code.OutOfRange, undefined, [{ desc: ErrorInfoSchema, value }]);
}

/** Returns a client of a server that refuses every resume token. `requests` gets where each request begins. */
function clientOf(error: ConnectError, requests: string[]): LedgerClient {
  const contentHash = new Uint8Array(32);
  const begin = (resumeToken: Uint8Array, sequence: bigint): void => {
    requests.push(resumeToken.length > 0 ? "token" : `after ${sequence}`);
    if (resumeToken.length > 0) throw error;
  };
  const fetch = fakeFetch((router) => {
    router.service(ContextService, {
      get({ resumeToken, afterSequence }) {
        begin(resumeToken, afterSequence);
        const entries = [{ sequence: afterSequence + 1n, contentHash }];
        return create(GetResponseSchema, {
          entries,
          more: afterSequence === 0n,
          resumeToken: new Uint8Array(16),
        });
      },
      async *watch({ resumeToken, fromSequence }) {
        begin(resumeToken, fromSequence);
        yield create(WatchEventSchema, { entry: { sequence: fromSequence + 1n, contentHash } });
      },
    });
  });
  return createLedgerClient({ url: "http://ledger.test", fetch, backoff: { firstMs: 1, maxMs: 1 } });
}

test.each([
  [replaced, "reset 2", "entry 3", "after 2"],
  [above, "reset 0", "entry 1", "after 0"],
])("a watch whose cursor is refused with %p begins again and says so", async (facts, reset, entry, from) => {
  const requests: string[] = [];
  const items: string[] = [];
  for await (const item of clientOf(refusal(facts), requests).watch("c")) {
    items.push(
      item.kind === "entry"
        ? `entry ${item.entry.sequence}`
        : item.kind === "reset"
          ? `reset ${item.sequence}`
          : item.kind,
    );
    if (items.length === 3) break;
  }
  expect(items).toEqual(["entry 1", reset, entry]);
  expect(requests).toEqual(["after 0", "token", from]);
});

test("a watch that a caller begins above the newest entry is refused", async () => {
  const fetch = fakeFetch((router) => {
    router.service(ContextService, {
      watch: () => {
        throw refusal(above);
      },
    });
  });
  const client = createLedgerClient({ url: "http://ledger.test", fetch });
  await expect(client.watch("c", { after: 9n }).next()).rejects.toThrow("SEQUENCE_ABOVE_HEAD");
});

test("a read begins again if its caller can be told, and fails otherwise", async () => {
  const requests: string[] = [];
  const resets: bigint[] = [];
  const range = { onReset: (sequence: bigint) => void resets.push(sequence) };
  const entries = await Array.fromAsync(clientOf(refusal(replaced), requests).get("c", range));
  expect([entries.length, resets, requests]).toEqual([2, [2n], ["after 0", "token", "after 2"]]);
  const untold = Array.fromAsync(clientOf(refusal(replaced), []).get("c"));
  await expect(untold).rejects.toThrow("HISTORY_REPLACED");
});

test("a read of any copy goes on at the home if the copy that answers lacks the cursor's entry", async () => {
  const reads: Read[] = [];
  const fetch = fakeFetch((router) => {
    router.service(ContextService, {
      get({ read, resumeToken }) {
        reads.push(read);
        if (resumeToken.length > 0 && read === Read.ANY) throw refusal(behind);
        return create(GetResponseSchema, {
          entries: [{}],
          more: reads.length === 1,
          resumeToken: new Uint8Array(16),
        });
      },
    });
  });
  const client = createLedgerClient({ url: "http://ledger.test", fetch });
  expect(await Array.fromAsync(client.get("c", { read: "any" }))).toHaveLength(2);
  expect(reads).toEqual([Read.ANY, Read.ANY, Read.UNSPECIFIED]);
});

test.each([
  ["MIN_SEQUENCE_NOT_REACHED", refusal({ reason: "MIN_SEQUENCE_NOT_REACHED", sequence: "5" }), 5n],
  ["timed out", new ConnectError("timed out", Code.DeadlineExceeded), 0n],
])("what was acknowledged and is gone is waited for once: %s", async (text, error, next) => {
  const waits: bigint[] = [];
  const fetch = fakeFetch((router) => {
    router.service(ContextService, {
      append: () => ({ entry: { sequence: 9n } }),
      get({ minSequence }) {
        waits.push(minSequence);
        if (minSequence > 5n) throw error;
        return {};
      },
    });
  });
  const client = createLedgerClient({ url: "http://ledger.test", fetch });
  await client.append("c", { key: "k" });
  await expect(Array.fromAsync(client.get("c"))).rejects.toThrow(text);
  expect(await Array.fromAsync(client.get("c"))).toEqual([]);
  expect(waits).toEqual([9n, next]);
});
