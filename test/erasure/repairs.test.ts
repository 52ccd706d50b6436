/** A repair may bring back the contents of an erased entry, from a node that has not erased it yet. */

import { expect, spyOn, test } from "bun:test";
import { sharedWorld } from "../cluster/support/shared-world.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { append } from "../support/ledger-world.ts";
import { request, shape } from "./erasing.ts";

test.each(["the files are wiped", "the mark is being taken off"])(
  "an entry that is repaired while %s is erased again",
  async (when) => {
    const { ledger, store } = sharedWorld();
    for (const payload of ["secret", "kept"]) await append(ledger, "c", { payload });
    await ledger.erasures.record(request("c", 1));
    const state = await ledger.replicas.acquire("c");
    const [original] = await ledger.replicas.rows(state, { after: 0, through: 1, bytesMax: 1 });

    let repaired: Promise<unknown> | undefined;
    const repair = async (): Promise<void> => {
      store.editPage = (page) => {
        store.editPage = (next) => next;
        return page.map((row) => ({ ...row, wire: row.wire.slice(1) }));
      };
      repaired = ledger.replicas.repairs.repair(state, 1, original, false);
      await nextTurn();
    };
    const erase = store.erase.bind(store);
    if (when === "the files are wiped") spyOn(store, "wipe").mockImplementationOnce(repair);
    else
      spyOn(store, "erase").mockImplementation(async (steps) => {
        if (repaired === undefined && steps[0]?.done !== undefined) await repair();
        await erase(steps);
      });

    await ledger.erasures.finishPending();
    expect(await repaired).toMatchObject({ kind: "intact", isWritten: true });
    await ledger.erasures.finishPending();
    expect(await shape(ledger, "c")).toBe("- kept R");
    expect(await store.pendingErasures({ log: 0, sequence: 0 }, 1)).toEqual([]);
  },
);
