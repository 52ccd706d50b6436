import { SeededRandom } from "../../../test/sim/harness/seeded-random.ts";
import type { Line } from "../line.ts";
import { compare } from "../measure/alternate.ts";
import { familyCpuMs } from "../measure/cpu-clock.ts";
import { type Ledger, releaseOf, startDefaultLedger } from "../peers/ledger.ts";
import type { Row } from "../run/bench.ts";
import { LedgerTarget } from "./live/ledger-target.ts";
import { RunningChat } from "./live/running-chat.ts";

const chatCount = 55;
const chatTurns = [2, 8, 4, 14, 3, 6, 11, 1, 5, 20, 4];
const warmingRounds = 3;
const searchesPerRound = 30;
/** So many chats get a turn before each round, so that the searches meet changed conversations too. */
const turnsPerRound = 5;

/** Both executables get the same traced chats and the same questions, each of one to three words that a chat has said. */
export const searchTraced: Row = {
  name: "search-traced",
  needs: [],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    if (bench.olderServer === undefined) throw new Error("give the older executable with --older-server");
    await using ledger = await startDefaultLedger(bench);
    await using older = await startDefaultLedger({ ...bench, server: [bench.olderServer] });
    const targets = [new LedgerTarget(ledger), new LedgerTarget(older)];
    const chats = await tracedChats(targets);
    const random = new SeededRandom(11);
    const pairs: [number, number][] = [];
    for (let round = 0; round < warmingRounds + bench.rounds; round += 1) {
      for (let turn = 0; turn < turnsPerRound; turn += 1) await random.pick(chats).sendTurn();
      await Promise.all(targets.map((target) => target.catchUp()));
      const questions = Array.from({ length: searchesPerRound }, () => questionAbout(chats, random));
      const [ours, theirs] = [await ask(ledger, questions), await ask(older, questions)];
      if (ours.hits < theirs.hits) throw new Error(`The questions had ${ours.hits} and ${theirs.hits} hits`);
      bench.log(`a search took ${ours.cpuMs.toFixed(1)} and ${theirs.cpuMs.toFixed(1)} ms of CPU`);
      pairs.push([ours.cpuMs, theirs.cpuMs]);
    }
    const { ours, theirs, ratio } = compare(pairs.slice(warmingRounds));
    return [
      {
        what: `CPU of a search in ${chatCount} traced chats`,
        ours: { value: ours, unit: "ms" },
        against: { name: await releaseOf(bench.olderServer), value: theirs, unit: "ms" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 0.6, aim: 0.25 },
      },
    ];
  },
};

async function tracedChats(targets: readonly LedgerTarget[]): Promise<RunningChat[]> {
  const deliver: LedgerTarget["deliver"] = async (delivery) => {
    await Promise.all(targets.map((target) => target.deliver(delivery)));
  };
  const chats = Array.from({ length: chatCount }, (_, at) => new RunningChat({ deliver }, at, "traced"));
  for (const [at, chat] of chats.entries()) await chat.sendHistory(chatTurns[at % chatTurns.length] ?? 1);
  return chats;
}

function questionAbout(chats: readonly RunningChat[], random: SeededRandom): string {
  const said = random.pick(chats).sentSteps.filter(({ kind, text }) => kind !== "tool" && text !== "");
  const words = random.pick(said).text.split(" ");
  return Array.from({ length: 1 + random.below(3) }, () => random.pick(words)).join(" ");
}

async function ask(ledger: Ledger, questions: readonly string[]): Promise<{ cpuMs: number; hits: number }> {
  const beforeMs = await familyCpuMs(ledger.pid);
  let hits = 0;
  for (const q of questions) {
    const answer = await fetch(
      `${ledger.url}/v1/search?${new URLSearchParams({ prefix: "", q }).toString()}`,
    );
    if (!answer.ok) throw new Error(`Cannot search: ${answer.status} ${await answer.text()}`);
    hits += ((await answer.json()) as { hits: readonly unknown[] }).hits.length;
  }
  return { cpuMs: ((await familyCpuMs(ledger.pid)) - beforeMs) / questions.length, hits };
}
