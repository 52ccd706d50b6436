import { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { serverCommand } from "../session.ts";

const examples = `
Examples:
  converge-ledger leave

Other nodes take over every context that the server stores, and then show it as left, not as dead. If that takes longer than 10 s,
the command fails and they continue: repeat it until it succeeds. The server keeps running without any context, and is a member again after
"join", or a restart with --join. The last node of a cluster cannot leave, because no other node could take over: stop it instead.`;

/** `leave`: lets a server say good-bye to its cluster. */
export function leaveCommand(io: CliIo): Command {
  const command = new Command("leave").description(
    "hand the server's contexts over to other nodes, and remove it from its cluster",
  );
  return serverCommand(io, command, examples, async ({ client, io, json, signal }) => {
    await client.membership.leave({ signal });
    await io.stdout.write(json ? `${JSON.stringify({ left: true })}\n` : "left\n");
  });
}
