import { Command } from "commander";
import type { RestoreResult } from "../../backup/backup-tools.ts";
import type { ServerConfig } from "../../config.ts";
import { withoutPassword } from "../../core/postgres-url.ts";
import {
  addTrustOption,
  checkPlace,
  lostLines,
  summaryCells,
  tell,
  trustedKeys,
  withProgress,
} from "../backups.ts";
import type { CliIo } from "../cli-io.ts";
import { UsageError } from "../errors.ts";
import { addConfigOption, addSettings, type Flags, loadSettings } from "../options.ts";
import { row } from "../text.ts";
import type { Tools } from "../tools.ts";

const examples = `
Examples:
  converge-ledger restore /mnt/backups/ledger --data ./ledger-data
  converge-ledger restore s3://backups/ledger --store postgres://ledger@db.example.org/ledger --key-file node.key

The target must be empty. Everything is read back and verified. If the command is interrupted, run it again: it continues,
and until then no server starts on the target.

The ledger signs in a new generation, so that it contradicts nothing that was signed before. Its key is that of --key-file,
else that in the backup, else a new one. To restore one context from a snapshot, use "converge-ledger load".`;

const tokensLine =
  'the tokens in the backup stay valid, and admin.token is not restored or issued again: copy the old one into the data directory. If it is lost, serve on loopback with --auth off, and run "converge-ledger token new admin --allow all" (docs/security.md)';

interface RestoreOptions extends Flags {
  readonly json?: boolean;
  readonly key?: readonly string[];
}

/** `restore PLACE`: makes a ledger of a backup. */
export function restoreCommand(io: CliIo, tools: Tools): Command {
  const command = new Command("restore")
    .description("restore a backup into an empty data directory or PostgreSQL database")
    .argument("<PLACE>", "the directory or s3://BUCKET/PREFIX of the backup");
  addConfigOption(addTrustOption(addSettings(command, "data", "store", "store-password-file", "key-file")))
    .option("--json", "print JSON, errors included")
    .addHelpText("after", examples);
  return command.action(async (place: string, options: RestoreOptions) => {
    const { json = false } = options;
    checkPlace(place);
    const { config } = await loadSettings(io, "server", options);
    const { data, store, keyFile, storePasswordFile: passwordFile } = config;
    if (data.includes("://")) throw new UsageError("--data is a directory; name a database with --store");
    const request = { data, store, keyFile, passwordFile, trusted: await trustedKeys(options.key, tools) };
    const backup = await tools.backupAt(place);
    const result = await withProgress(io, json, (progress, waiting) =>
      backup.restore({ ...request, progress }, waiting),
    );
    if (json) return await io.stdout.write(`${JSON.stringify({ ...result, verified: true })}\n`);
    await io.stdout.write(row(summaryCells(withoutPassword(store ?? data), "restored", result)));
    await tell(
      io,
      ...lostLines(result),
      result.isNewKey
        ? `the backup holds no signing key, so a new one is in ${result.keyFile}: verifiers must be told to trust it. To keep the former key, restore again with --key-file`
        : "the signing key is the same as before",
      `it signs in generation ${result.generation}; earlier evidence stays valid with the earlier verifier keys`,
      `key for verifiers: ${result.verifierKey}`,
      `repeat the erasures and token revocations that were made after ${result.takenAt}`,
      ...(result.hasTokens ? [tokensLine] : []),
      `start it with: ${serveLine(config, result)}`,
    );
  });
}

function serveLine(config: ServerConfig, { keyFile, logName, nodeName }: RestoreResult): string {
  const { data, store } = config;
  const flags = [
    ...(store === undefined ? ["--data", data] : ["--store", withoutPassword(store), "--key-file", keyFile]),
    ...(logName === config.logName ? [] : ["--log-name", logName]),
    ...(nodeName === undefined ? [] : ["--node-name", nodeName]),
  ];
  const words = flags.map((word) =>
    /^[\w@:./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`,
  );
  return `converge-ledger serve ${words.join(" ")}`;
}
