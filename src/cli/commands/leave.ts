import { type Grammar, serverCommand } from "../command.ts";

const grammar = {
  description: "hand the server's contexts over to other nodes, and remove it from its cluster",
  examples: `
Examples:
  converge-ledger leave

Other nodes take over every context that the server stores, and then show it as left, not as dead. If that takes longer than 10 s,
the command fails and they continue: repeat it until it succeeds. The server keeps running without any context, and is a member again after
"join", or a restart with --join. The last node of a cluster cannot leave, because no other node could take over: stop it instead.`,
} as const satisfies Grammar;

/** `leave`: lets a server say good-bye to its cluster. */
export const leaveCommand = serverCommand(grammar, async ({ client, io, json, signal }) => {
  await client.membership.leave({ signal });
  await io.stdout.write(json ? `${JSON.stringify({ left: true })}\n` : "left\n");
});
