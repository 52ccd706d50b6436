import { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { printAnswer } from "../print.ts";
import { serverCommand } from "../session.ts";
import { sizeText } from "../text.ts";

const examples = `
Examples:
  converge-ledger compact

Erased space is reused even without this command. The server rewrites its storage, which needs free space on its disk,
and appends wait meanwhile. In a cluster, run it for each node.

On PostgreSQL this is also what removes erased bytes from the files of the table. Run it at one server; reads and appends of all
servers wait until it ends.`;

/** `compact`: makes the storage of one server smaller. */
export function compactCommand(io: CliIo): Command {
  const command = new Command("compact")
    .setOptionValue("takesLong", true)
    .description("give the space of erased entries back to the disk");
  return serverCommand(io, command, examples, async (session) => {
    const answer = await session.client.compact({ signal: session.signal });
    await printAnswer(
      session,
      answer,
      ({ bytesBefore, bytesAfter }) =>
        `compacted from ${sizeText(Number(bytesBefore))} to ${sizeText(Number(bytesAfter))}\n`,
    );
  });
}
