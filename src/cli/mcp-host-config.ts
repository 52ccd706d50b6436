/**
 * `--print-config`: the settings for an MCP host and for a hook. Hosts start a command in another folder, with a bare PATH and without
 * the variables of the user's shell. So paths are absolute, and settings from the environment become flags.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import { configFile, configFileField, type Resolved, type Setting, tokenVariable } from "../system/config.ts";
import { assert } from "../core/assert.ts";
import type { CliIo } from "./cli-io.ts";
import { findTls, loadCredentials, refuseServerFlags } from "./credentials.ts";
import { UsageError } from "./errors.ts";
import { type Flags, loadSettings } from "./options.ts";

interface HostCommand {
  /** The program and its arguments. */
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string>> | undefined;
}

/** Returns how a host starts the command `name`. Throws the errors that it would throw in the host, where few people see them. */
export async function hostCommand(
  io: CliIo,
  name: string,
  flags: Flags,
  isLocal: boolean,
): Promise<HostCommand> {
  assert(io.ownCommand !== undefined, "a process knows its own command");
  const resolved = await loadSettings(io, "client", flags);
  if (isLocal) refuseServerFlags(resolved);
  // The local memory has its own token.
  const settings = resolved.settings.filter(({ field }) => !isLocal || field.name !== "tokenFile");
  // Reading the files also refuses a token or key that stands in the place of its file's name.
  if (isLocal) await findTls(resolved.config);
  else await loadCredentials({ ...io, env: { ...io.env, [tokenVariable]: undefined } }, resolved);
  // The setting would name a file whose token has other rights than the one in use.
  const tokenFile = settings.find(({ field, text }) => field.name === "tokenFile" && text !== undefined);
  if (tokenFile !== undefined && tokenFile.from !== "flag" && io.env[tokenVariable])
    throw new UsageError(
      `both ${tokenVariable} and ${tokenFile.source} give a token; unset one, or name the file with --token-file`,
    );

  const file = configFile({ flags, env: io.env });
  const words = [
    ...io.ownCommand,
    name,
    ...(file === undefined ? [] : [configFileField.flag, resolve(file.path)]),
    ...settings.flatMap(flagOf),
  ];
  return { words, env: isLocal ? undefined : tokenEnvironment(io, resolved) };
}

export async function printHostConfig(io: CliIo, flags: Flags, isLocal: boolean): Promise<void> {
  const { words, env } = await hostCommand(io, "mcp", flags, isLocal);
  const [command, ...args] = words;
  await io.stdout.write(`${JSON.stringify({ mcpServers: { ledger: { command, args, env } } }, null, 2)}\n`);
  const variables = Object.entries(env ?? {}).map(([name, value]) => ` -e ${name}=${quoted(value)}`);
  await io.stderr.write(
    `add this to your host's MCP settings (see docs/guide/mcp.md); for Claude Code, run:\n  claude mcp add --scope user ledger${variables.join("")} -- ${words.map(quoted).join(" ")}\n`,
  );
  if (env?.[tokenVariable] !== undefined)
    await io.stderr.write(
      `the value of ${tokenVariable} is not printed: fill it in, or name a file with --token-file\n`,
    );
}

/** Quotes a word for a shell. */
export function quoted(word: string): string {
  return /^[\w./:-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** Values of the settings file stay there, but for relative paths. */
function flagOf({ field, text, from }: Setting): readonly string[] {
  if (text === undefined || from === "default") return [];
  const isRelativePath = field.kind.placeholder === "FILE" && !isAbsolute(text);
  if (isRelativePath) return [field.flag, resolve(text)];
  return from === "file" ? [] : [field.flag, text];
}

/** Returns the variables for a token without a token file. */
function tokenEnvironment(
  { env }: CliIo,
  { config, data, adminToken }: Resolved<"client">,
): Readonly<Record<string, string>> | undefined {
  if (config.tokenFile !== undefined) return undefined;
  // While this variable is empty, the admin's token does not take its place.
  if (env[tokenVariable] !== undefined) return { [tokenVariable]: "" };
  if (config.clientCert !== undefined) return undefined;
  if (adminToken !== undefined)
    return {
      CONVERGE_LEDGER_DATA: resolve(data),
      CONVERGE_LEDGER_ADMIN_TOKEN_FILE: resolve(adminToken.path),
    };
  return existsSync(join(data, "admin.token")) ? { CONVERGE_LEDGER_DATA: resolve(data) } : undefined;
}
