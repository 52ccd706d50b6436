import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { refusePattern } from "../patterns.ts";

const grammar = {
  description: "write a context with its evidence and a checker into a folder for an auditor",
  arguments: [
    ["<CTX>", "the context"],
    ["<DIR>", "a new or empty directory"],
  ],
  options: {
    "--unwitnessed": "do not wait for witnesses: evidence that the operator alone has signed",
    "--cosign-context": {
      help: "have the witnesses cosign the context itself, which rules out a second history; needs no other scope",
      conflicts: ["unwitnessed"],
    },
    "--with-node-log":
      "add the log of logs, to show that it has no second history of the context; needs read:*, and shows the ids of other contexts",
  },
  examples: `
Examples:
  converge-ledger export demo audit
  converge-ledger export demo audit --cosign-context
  converge-ledger export demo audit --with-node-log
  sh audit/check.sh audit --policy my.policy --timestamp-ca authority.pem

The check needs Go, OpenSSL and sha256sum, and neither this program nor a network. README.txt in the folder says what it proves.

If the server has witnesses, the command waits until they have seen the newest entry.

For a conversation with its traces and subagents, use "converge-ledger prove --conversation".

For the entries of one context or of many as JSON Lines or CSV, use "converge-ledger dump".`,
} as const satisfies Grammar;

export type ExportOptions = OptionsOf<typeof grammar>;

/** `export CTX DIR`: writes the auditor's folder. */
export const exportCommand = serverCommand(grammar, async (session, contextId, directory, options) => {
  if (directory === "" || directory === "-")
    throw new UsageError("an export is a folder: name a new or empty directory");
  await refusePattern(session, contextId);
  const { exportContext } = await import("../export/export-context.ts");
  await exportContext(session, await session.tools.loadHasher(), { ...options, contextId, directory });
  const { tellLeftOut } = await import("../left-out.ts");
  await tellLeftOut(session, contextId, "prove");
});
