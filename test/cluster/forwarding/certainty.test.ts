/** What a node says of contexts when it cannot know, and what it tries again because nothing was written. */

import { expect, test } from "bun:test";
import { LedgerError } from "../../../src/core/errors.ts";
import { listAll } from "../../../src/cluster/forwarding/cluster-ledger.ts";
import { forwardedList } from "../../../src/cluster/forwarding/calls.ts";
import { type ClusterParts, clusterTiming } from "../../../src/cluster/forwarding/cluster-parts.ts";
import { mayAppendAgain } from "../../../src/cluster/forwarding/outcomes.ts";
import { ClusterWorld } from "../support/cluster-world.ts";
import { factsOf } from "../../support/ledger-world.ts";
import { turnClock } from "../../support/turn-clock.ts";

const nobodyKnows = new LedgerError("UNAVAILABLE", "others may have it", {
  reason: "NO_HOME",
  remedy: "wait",
});

test("a read does not say that there is nothing if others may have the context", async () => {
  const world = new ClusterWorld({ nodes: 3, holders: 3 });
  const { routing, ledger } = world.node(2);
  routing.home = undefined;
  routing.keepers = () => Promise.reject(nobodyKnows);
  const unset = { key: "", afterSequence: 0n, limit: 0, maxBytes: 0, minSequence: 0n };
  const read = ledger.get({ contextId: "c", ...unset, resumeToken: new Uint8Array() });
  expect(await factsOf(read)).toMatchObject({ code: "UNAVAILABLE", reason: "NO_HOME" });
});

test("a node that has left lists nothing, and says why", async () => {
  const view = { selfId: "a", hasExchanged: false, roster: () => ["a"] };
  const local = { list: async () => ({ contexts: [], more: false }) };
  const parts = { view, local, timing: clusterTiming } as unknown as ClusterParts;
  const listed = listAll(parts, { prefix: "", startAfter: "", limit: 0 }, () => expect.unreachable());
  expect(await factsOf(listed)).toMatchObject({ code: "UNAVAILABLE", reason: "NOT_JOINED" });
});

test("the contexts of nodes behind cut links are listed too", async () => {
  const view = {
    selfId: "a",
    hasExchanged: true,
    roster: () => ["a", "b"],
    isAlive: () => true,
    isSilent: () => false,
  };
  const page = { contexts: [], more: true };
  const relays = { call: async () => ({ body: forwardedList.answer.encode(page) }) };
  const peers = {
    call: () => {
      throw new LedgerError("UNAVAILABLE", "cut", { reason: "PEER_UNREACHABLE" });
    },
  };
  const local = { list: async () => ({ contexts: [], more: false }) };
  const parts = {
    view,
    local,
    peers,
    relays,
    clock: turnClock,
    timing: clusterTiming,
  } as unknown as ClusterParts;
  expect(
    await listAll(parts, { prefix: "", startAfter: "", limit: 0 }, () => expect.unreachable()),
  ).toMatchObject({ unanswered: [] });
});

test.each([
  ["nothing is written while the storage restarts", "STORAGE_RESTARTING", [true, true, true, true]],
  ["nothing is written where another commit came first", "HEAD_MOVED", [true, true, true, true]],
  ["a full disk is left to another holder, if one can write", "DISK_FULL", [true, true, false, false]],
  ["so is a failing one", "STORAGE_FAILED", [true, true, false, false]],
  ["what was lost may have been written", "OUTCOME_UNKNOWN", [true, false, true, false]],
  ["a copied data directory stays one", "DATA_DIRECTORY_COPIED", [false, false, false, false]],
])("%s: %s", (_, reason, expected) => {
  const error = new LedgerError("UNAVAILABLE", reason, { reason });
  const answers = [true, false].flatMap((canWrite) => {
    const view = {
      roster: () => ["a", "b"],
      isAlive: () => true,
      canWrite: (id: string) => canWrite && id === "b",
    };
    return [true, false].map((isIdempotent) => mayAppendAgain(error, isIdempotent, { view }));
  });
  expect(answers).toEqual(expected);
});
