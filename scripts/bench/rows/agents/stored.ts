import type { Line } from "../../line.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import type { Row } from "../../run/bench.ts";
import { Contestant } from "./contestant.ts";
import { checkStoredEntries, fillLedger } from "./ledger-state.ts";
import { agentMessages } from "./messages.ts";
import { rateLine, runRounds } from "./rounds.ts";
import { appendTemplates } from "./templates.ts";

/** 100 entries on average. The store indexes a context once in 64 entries: contexts of one length would all be far from that. */
const contextLengths = Array.from({ length: 65 }, (_, index) => 68 + index);

/** The load of agents on a ledger with 100 entries in each context, against a ledger with one in each. */
export const agentsStored: Row = {
  name: "agents-stored",
  needs: ["gcc"],
  run: async (bench): Promise<readonly Line[]> => {
    const contexts = bench.agentContexts;
    const templates = await appendTemplates(bench, agentMessages());
    const contestant = (name: string, { pid, ports }: Ledger): Contestant =>
      new Contestant(bench, { name, pid, port: ports.grpc, templates, contexts });
    await using full = await startDefaultLedger(bench);
    const stored = await fillLedger(bench, full, contexts, contextLengths);
    using toFull = contestant("full", full);
    await using empty = await startDefaultLedger(bench);
    await fillLedger(bench, empty, contexts);
    using toEmpty = contestant("nearly empty", empty);

    const [ours, theirs] = await runRounds(bench, [toFull, toEmpty]);
    await toFull.whileRunning(() => checkStoredEntries(full, stored + toFull.acknowledged));
    await toEmpty.whileRunning(() => checkStoredEntries(empty, contexts + toEmpty.acknowledged));
    const rounded = stored.toLocaleString("en", { maximumSignificantDigits: 3 });
    const what = `agents' Append with ${rounded} entries stored`;
    return [rateLine({ what, ours, against: "with one entry a context", theirs, atLeast: 0.8, aim: 1 })];
  },
};
