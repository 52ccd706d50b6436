import { Command } from "commander";
import type { BackupServer } from "../../backup/backup-tools.ts";
import { checkRemovalSource, tellNotice, withProgress, withServer } from "../backups.ts";
import type { CliIo } from "../cli-io.ts";
import { addSettings, loadSettings } from "../options.ts";
import { addServerOptions, loadTarget, type SessionOptions } from "../session.ts";
import type { Tools } from "../tools.ts";

const examples = `
Examples:
  converge-ledger removals > removals.jsonl
  converge-ledger removals ./ledger-data > removals.jsonl
  converge-ledger restore /mnt/backups/ledger --data ./restored --removals-from removals.jsonl

The list is lines of JSON. It has the hashes of erased entries and the ids of revoked tokens, and neither contents nor secrets.
Without SOURCE the server at --url is read, as by a first backup; that needs the right "operate".`;

/** `removals [SOURCE]`: prints the list that `restore --removals-from` reads. */
export function removalsCommand(io: CliIo, tools: Tools): Command {
  const command = new Command("removals")
    .description("print the erasures and token revocations of a ledger, for the restore of an older backup")
    .argument("[SOURCE]", "a backup, or a data directory or postgres:// address without a running server");
  addServerOptions(addSettings(command, "store-password-file")).addHelpText("after", examples);
  return command.action(async (address: string | undefined, options: SessionOptions) => {
    const { json = false } = options;
    const print = (line: string): Promise<void> => io.stdout.write(line);
    const warn = (problem: string): Promise<void> =>
      tellNotice(io, json, "unreadable", `the list lacks the removals of a damaged part: ${problem}`);
    const list = (source: BackupServer | string, passwordFile?: string): Promise<void> =>
      withProgress(io, json, (_, waiting) =>
        tools.listRemovals({ source, passwordFile, waiting, print, warn }),
      );
    if (address === undefined) return await withServer(io, await loadTarget(io, options), list);
    checkRemovalSource(address);
    await list(address, (await loadSettings(io, "server", options)).config.storePasswordFile);
  });
}
