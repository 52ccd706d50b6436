import { refused } from "../../core/reasons.ts";
import type { JoinOutcome } from "../../gen/converge/ledger/v1/membership_pb.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { printAnswer } from "../print.ts";
import { countText, escapeText, row } from "../text.ts";

const grammar = {
  description: "make the server join the cluster of the nodes at these addresses",
  arguments: [["<ADDR...>", "gossip address of a node: HOST or HOST:PORT, with port 7946 by default"]],
  examples: `
Examples:
  converge-ledger join 10.0.0.5
  converge-ledger join 10.0.0.5:7946 [fd00::6]:7946 ledger.example

One address of the cluster is enough: its nodes know each other. The exit code is 1 if none was reached. A server that is
started with --join does this by itself, and retries.`,
} as const satisfies Grammar;

/** `join ADDR...`: lets a server join others. Prints how each answered. Throws if none was reached. */
export const joinCommand = serverCommand(grammar, async (session, addresses) => {
  const { client, signal } = session;
  const answer = await client.membership.join(addresses, { signal });
  await printAnswer(session, answer, ({ outcomes }) => outcomes.map(outcomeLine).join(""));
  if (answer.outcomes.some(({ error }) => error === "")) return;
  if (answer.outcomes.every(({ reason }) => reason === "SETTINGS_DIFFER"))
    throw refused("SETTINGS_DIFFER", "the cluster there has other settings than the server");
  throw refused(
    "NONE_JOINED",
    `none of ${countText(answer.outcomes.length, "address", "addresses")} was reached`,
  );
});

function outcomeLine({ address, members, error }: JoinOutcome): string {
  const how = error === "" ? ["joined", members] : ["failed", escapeText(error)];
  return row([escapeText(address), ...how]);
}
