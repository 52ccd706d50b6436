import { type Grammar, serverCommand } from "../command.ts";
import { printAnswer } from "../print.ts";
import { sizeText } from "../text.ts";

const grammar = {
  description: "give the space of erased entries back to the disk",
  takesLong: true,
  examples: `
Examples:
  converge-ledger compact

Erased space is reused even without this command. The server rewrites its storage, which needs free space on its disk,
and appends wait meanwhile. In a cluster, run it for each node. It also compresses the entries that versions up to 0.6.0
have loaded, or copied from other nodes.

On PostgreSQL this is also what removes erased bytes from the files of the table. Run it at one server; reads and appends of all
servers wait until it ends.`,
} as const satisfies Grammar;

/** `compact`: makes the storage of one server smaller. */
export const compactCommand = serverCommand(grammar, async (session) => {
  const answer = await session.client.compact({ signal: session.signal });
  await printAnswer(
    session,
    answer,
    ({ bytesBefore, bytesAfter }) =>
      `compacted from ${sizeText(Number(bytesBefore))} to ${sizeText(Number(bytesAfter))}\n`,
  );
});
