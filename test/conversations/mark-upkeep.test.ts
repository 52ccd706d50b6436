/** The marks of erasures expire, and their secret survives a race and damage. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { digestOf } from "../../src/answers/erasure/model/chat-link.ts";
import { MarkerFollower } from "../../src/answers/erasure/late/marker-follower.ts";
import { MarkerStore } from "../../src/answers/erasure/late/marker-store.ts";
import { lateContextId, secretContextId } from "../../src/core/own-contexts.ts";
import { entryDamaged } from "../../src/record/ledger/data-loss.ts";
import { Seal } from "../../src/record/own-contexts/seal.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { entriesOf, ledgerWorld } from "../support/ledger-world.ts";
import { patienceMs } from "../support/until.ts";
import { expireMarks, markPartsOf } from "./expiring-marks.ts";
import { Shop, spanOf } from "./late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());

const parts = await markPartsOf(new Shop(server.url));

async function marksOf({ client }: Shop): Promise<unknown[]> {
  return await Array.fromAsync(client.get(lateContextId, { key: "mark" }), (entry) => entry.json());
}

test("marks are JSON, like the other entries that a follower of all contexts gets, and go after eight days", async () => {
  const shop = new Shop(server.url);
  for (const user of ["u1", "u2"]) {
    await shop.forget(user);
    await expireMarks(parts, 7);
    expect(await marksOf(shop)).not.toEqual([]);
    await expireMarks(parts, 9);
    expect(await marksOf(shop)).toEqual([]);
  }
});

test("a doubt outlasts the marks, unless the trace has turned out to be another user's", async () => {
  const shop = new Shop(server.url);
  await shop.export(spanOf("first", { chat: "b", user: "u3" }), spanOf("other", { chat: "b", user: "u4" }));
  const [open, settled] = [spanOf("", { chat: "b", user: "u3" }), spanOf("", { chat: "b", user: "u4" })];
  const children = [spanOf("mine", { chat: "b" }, open), spanOf("theirs", { chat: "b" }, settled)];
  await shop.forget("u3", `otel/${shop.name}/`);
  await shop.export(...children, settled);
  await expireMarks(parts, 9);
  const leads = await new MarkerStore(parts).leadsOf(digestOf("u3"));
  expect(leads).toMatchObject([{ role: "trace", contextId: `otel/traces/${open.traceId}` }]);
});

test("a damaged secret does not make each export read the marks again", async () => {
  await new Shop(server.url).forget("u5");
  const reads: string[] = [];
  const get: typeof parts.ledger.get = (request) => {
    reads.push(request.contextId);
    return request.contextId === secretContextId
      ? Promise.reject(entryDamaged(1))
      : parts.ledger.get(request);
  };
  const follower = MarkerFollower.of({ ...parts, ledger: { ...parts.ledger, get } });
  using _ = spyOn(performance, "now").mockReturnValue(performance.now());
  for (let request = 0; request < 3; request += 1) await follower.refresh();
  expect(reads).toEqual([lateContextId, secretContextId]);
});

test("many calls that need the first secret at once agree on one", async () => {
  const { ledger } = ledgerWorld();
  const texts = await Promise.all(Array.from({ length: 200 }, () => new Seal(ledger).seal("user")));
  expect(await new Seal(ledger).open(texts.at(-1) ?? "")).toBe("user");
  expect([new Set(texts).size, (await entriesOf(ledger, secretContextId)).length]).toEqual([1, 1]);
});
