import { Ledger, type LedgerParts } from "../../src/record/ledger/ledger.ts";
import { createZstd, inflate } from "../../src/system/decoders.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { FakeSigner } from "./fake-signer.ts";
import { LedgerClock } from "./ledger-clock.ts";
import { FaultyStore } from "./ledger-store.ts";
import { hasher } from "./ledger-world.ts";

/** A ledger that tells how many contexts are dated ahead, and which it told of. */
export function datedLedger<Kind extends Ledger = Ledger>(
  create: (parts: LedgerParts) => Kind = (parts) => new Ledger(parts) as Kind,
  store = new FaultyStore(),
): { ledger: Kind; clock: LedgerClock; told: (string | number)[] } {
  const clock = new LedgerClock();
  const told: (string | number)[] = [];
  const observer = {
    commit() {},
    found() {},
    healed() {},
    scrubFailed() {},
    datedAhead: (contextId: string) => void told.push(contextId),
    contextsAhead: (contexts: number) => void told.push(contexts),
  };
  const parts = { store, clock, hasher, observer, signer: new FakeSigner() };
  const random = new SeededRandom(7);
  const ledger = create({ ...parts, random, zstd: createZstd(), inflate, scrubRate: 0 });
  return { ledger, clock, told };
}
