import { defineCommand, type Grammar } from "../command.ts";
import { UsageError } from "../errors.ts";
import { outputOptions, serverOptions } from "../options.ts";
import { writeOutput } from "../output.ts";
import { withSession } from "../session.ts";

const grammar = {
  description: "print or save a signed checkpoint of a context, or of the node's log of logs",
  arguments: [["[CTX]", "the context"]],
  options: {
    "--node": "the node's log of logs, which covers every context",
    ...outputOptions,
    ...serverOptions,
  },
  examples: `
Examples:
  converge-ledger checkpoint demo -o demo-monday.checkpoint
  converge-ledger checkpoint --node -o node-monday.checkpoint
  converge-ledger verify --old demo-monday.checkpoint --new demo-friday.checkpoint --key "$(converge-ledger key demo)"

A checkpoint is a signed note of a log's name, size and root (https://c2sp.org/tlog-checkpoint). With a saved
one you can prove later that nothing before it was changed.`,
} as const satisfies Grammar;

/** `checkpoint CTX`: saves a signed checkpoint. */
export const checkpointCommand = defineCommand(grammar, async ({ io }, context, options) => {
  if ((options.node ?? false) === (context !== undefined))
    throw new UsageError("name a context, or --node for the log of logs, and not both");
  await withSession(io, options, async (session) => {
    const { signedCheckpoint } = await import("../proofs.ts");
    await writeOutput(session, options, await signedCheckpoint(session, context));
  });
});
