// Two agents that work together by following one context: the first asks, the second answers, and the first goes on from there.
//
//   npm install git+file:///path/to/converge-ledger
//   npx --no-install converge-ledger serve    in one terminal
//   node two-agents.mjs                       in another
//
// They are in one file to be read together. They share nothing but the ledger, so each could be a program on a machine of its own.
import { createLedgerClient } from "converge-ledger";

const url = process.env.LEDGER_URL ?? "http://127.0.0.1:8080";
const context = `talks/${new Date().toISOString()}`; // a new one for each run

async function teacher() {
  const ledger = createLedgerClient({ url });
  await ledger.append(context, "question", { a: 1, b: 2 });

  // entries() yields what is there already, and then whatever anybody adds, as it arrives.
  for await (const entry of ledger.entries(context)) {
    if (entry.key !== "answer") continue;
    /** @type {{ sum: number }} */
    const { sum } = entry.json();
    console.log(`teacher: I read ${sum}`);
    if (sum > 20) return await ledger.append(context, "end", "Well done!");
    await ledger.append(context, "question", { a: sum, b: sum });
  }
}

async function pupil() {
  const ledger = createLedgerClient({ url });
  for await (const entry of ledger.entries(context)) {
    if (entry.key === "end") return console.log(`pupil: I read "${entry.text()}"`);
    if (entry.key !== "question") continue;
    /** @type {{ a: number, b: number }} */
    const { a, b } = entry.json();
    console.log(`pupil: ${a} + ${b} = ${a + b}`);
    await ledger.append(context, "answer", { sum: a + b });
  }
}

await Promise.all([teacher(), pupil()]);
