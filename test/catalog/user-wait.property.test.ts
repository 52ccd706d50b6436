/** After random turns of recorded chats, the rows of a user after the narrow wait equal those of a reading of all entries. */

import { expect, test } from "bun:test";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll } from "./chats.ts";
import { appendEntries, freshRows } from "./fresh-reading.ts";
import { MemoryCatalog } from "./memory-catalog.ts";
import { rowsOfUser } from "./user-answers.ts";

const files = [...recordingFiles(), ...recordingFiles("twins"), ...recordingFiles("layouts")];
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

/** Gives some entries a user of their own, so that users come at any point of a chat and in any member. */
function withUser(entry: Entry, user: string): Entry {
  if (entry.key !== "span") return { ...entry, metadata: { ...entry.metadata, user } };
  const span = JSON.parse(decoder.decode(entry.payload)) as { attributes?: object };
  const attributes = { ...span.attributes, "user.id": user };
  return { ...entry, payload: encoder.encode(JSON.stringify({ ...span, attributes })) };
}

/** Two servers with one catalog. One is asked, and the other reads rows in the background, slowly and in any order. */
async function talk(contexts: Map<string, Entry[]>, random: SeededRandom): Promise<number> {
  const [world, store] = [ledgerWorld(), new MemoryCatalog()];
  const asked = catalogWorld(world, store);
  const slowly: CatalogWorld["ledger"]["get"] = async (request) => {
    const page = await world.ledger.get(request);
    for (let turns = random.pick([0, 0, 2, 20]); turns > 0; turns -= 1) await nextTurn();
    return page;
  };
  const ledger = { get: slowly, list: world.ledger.list.bind(world.ledger) };
  const { writer, refresher } = catalogWorld(world, store, { ledger }).catalog;
  const kept = Array.from(contexts, ([id, all]) => [id, all.filter(({ erased }) => !erased)] as const);
  const unsent = new Map(kept.filter(([, entries]) => entries.length > 0));
  const begun = new Set<string>();
  const turnEntries = Math.ceil([...contexts.values()].flat().length / 8);
  const send = async (): Promise<void> => {
    if (unsent.size === 0) return;
    const [id, left] = random.pick([...unsent]);
    const entries = left.splice(0, 1 + random.below(turnEntries));
    if (left.length === 0) unsent.delete(id);
    const named = entries.map((entry) =>
      random.below(turnEntries + 2) === 0 ? withUser(entry, `"é\\ ${random.below(1000)}`) : entry,
    );
    await appendEntries(world.ledger, id, named);
    begun.add(id);
    await writer.follow();
  };
  const { signal } = new AbortController();
  let comparisons = 0;
  let freshUsers: string[] = [];
  for (let round = 0; round < 12 && unsent.size > 0; round += 1) {
    await send();
    const readings = [...begun].filter(() => random.below(3) === 0);
    await Promise.all([refresher.refresh(readings, { signal }), nextTurn().then(send)]);
    if (random.below(15) === 0) await eraseAll(world.ledger, random.pick([...begun]));
    const call = asked.call();
    const before = new Set(freshUsers);
    const fresh = await freshRows(call);
    freshUsers = fresh.flatMap(({ users }) => users);
    // A stranger's question leaves findings behind, which the later ones must not take for current.
    const users = ["stranger", ...before.symmetricDifference(new Set(freshUsers))];
    for (const user of [...users, ...freshUsers.filter(() => random.below(4) === 0)]) {
      const { narrow, whole } = await rowsOfUser(call, user, fresh);
      expect(narrow).toEqual(whole);
      comparisons += whole.length;
    }
  }
  return comparisons;
}

test(
  "the narrow wait gives the rows of a full reading",
  async () => {
    let comparisons = 0;
    for (let seed = 0; seed < sized(1, 3) * files.length; seed += sized(13, 1)) {
      const file = files[seed % files.length] ?? expect.unreachable();
      comparisons += await talk(loadRecording(file).contexts, new SeededRandom(seed)).catch(
        (cause: unknown) => {
          throw new Error(`seed ${seed}, ${file.scenario}.${file.name}: ${String(cause)}`, { cause });
        },
      );
    }
    expect(comparisons).toBeGreaterThan(50);
  },
  sizedLimitMs(300_000),
);
