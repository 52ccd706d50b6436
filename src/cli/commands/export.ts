import { Command, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { UsageError } from "../errors.ts";
import type { ExportOptions } from "../export/export-context.ts";
import { refusePattern } from "../patterns.ts";
import { serverCommand, type Session } from "../session.ts";
import type { Tools } from "../tools.ts";

const examples = `
Examples:
  converge-ledger export demo audit
  converge-ledger export demo audit --cosign-context
  converge-ledger export demo audit --with-node-log
  sh audit/check.sh audit --policy my.policy --timestamp-ca authority.pem

The check needs Go, OpenSSL and sha256sum, and neither this program nor a network. README.txt in the folder says what it proves.

If the server has witnesses, the command waits until they have seen the newest entry.

For a conversation with its traces and subagents, use "converge-ledger prove --conversation".

For the entries of one context or of many as JSON Lines or CSV, use "converge-ledger dump".`;

/** `export CTX DIR`: writes the auditor's folder. */
export function exportCommand(io: CliIo, tools: Tools): Command {
  const command = new Command("export")
    .description("write a context with its evidence and a checker into a folder for an auditor")
    .argument("<CTX>", "the context")
    .argument("<DIR>", "a new or empty directory")
    .option("--unwitnessed", "do not wait for witnesses: evidence that the operator alone has signed")
    .addOption(
      new Option(
        "--cosign-context",
        "have the witnesses cosign the context itself, which rules out a second history; needs no other scope",
      ).conflicts("unwitnessed"),
    )
    .option(
      "--with-node-log",
      "add the log of logs, to show that it has no second history of the context; needs read:*, and shows the ids of other contexts",
    );
  const work = async (
    session: Session,
    contextId: string,
    directory: string,
    options: ExportOptions,
  ): Promise<void> => {
    if (directory === "" || directory === "-")
      throw new UsageError("an export is a folder: name a new or empty directory");
    await refusePattern(session, contextId);
    const { exportContext } = await import("../export/export-context.ts");
    await exportContext(session, await tools.loadHasher(), { ...options, contextId, directory });
    const { tellLeftOut } = await import("../left-out.ts");
    await tellLeftOut(session, contextId, "prove");
  };
  return serverCommand(io, command, examples, work);
}
