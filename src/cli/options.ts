import { readFile } from "node:fs/promises";
import {
  configFile,
  configFileField,
  type Field,
  fields,
  type NamedFile,
  portFlag,
  resolveConfig,
  type Resolved,
  type Scope,
  type SettingsFile,
} from "../system/config.ts";
import { type EntryReference, parseReference } from "../core/causes.ts";
import { quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { fileText } from "../core/text-file.ts";
import { readingFailure } from "../system/file-access.ts";
import type { CliIo } from "./cli-io.ts";
import { UsageError } from "./errors.ts";
import type { OptionTable, Values } from "./grammar.ts";

/** Options as they were parsed, by the names of the settings. */
export type Flags = Readonly<Record<string, unknown>>;

/** Returns the settings of one scope from flags, environment and the settings file. */
export async function loadSettings<S extends Scope>(io: CliIo, scope: S, flags: Flags): Promise<Resolved<S>> {
  const named = configFile({ flags, env: io.env });
  const file = named === undefined ? undefined : await readSettingsFile(named);
  return resolveConfig(scope, { flags, env: io.env, file });
}

export async function readSettingsFile({ path, source }: NamedFile): Promise<SettingsFile> {
  try {
    const bytes = await readFile(path);
    const text = fileText(bytes);
    // Characters of a code page may stand in a comment, where they do no harm; whoever uses the text is told of them.
    return { path, text: text ?? bytes.toString("utf8"), isRepaired: text === undefined };
  } catch (error) {
    const { why, remedy } = readingFailure(path, error);
    return { path, source, unreadable: why, ...(remedy === undefined ? {} : { remedy }) };
  }
}

/** The option that names a settings file. */
export const configOption: OptionTable = {
  [`${configFileField.flag} <${configFileField.placeholder}>`]: `${configFileField.description} [env: ${configFileField.env}]`,
};

const portOption: OptionTable = { [`${portFlag.flag} <${portFlag.placeholder}>`]: portFlag.description };

export const jsonOption = { "--json": "print JSON, errors included" } as const;

/** The options of every command that talks to a server. */
export const serverOptions = { ...scopeOptions("client"), ...jsonOption };

/** Returns an option for every setting of a scope, the one that names a settings file, and for a server `--port`. */
export function scopeOptions(...scopes: readonly Scope[]): OptionTable {
  const keys = fields.filter(({ scope }) => scopes.includes(scope)).map(({ fileKey }) => fileKey);
  return { ...(scopes.includes("server") ? portOption : {}), ...settingOptions(...keys), ...configOption };
}

/** Returns the options of some settings, by the names that those have in a file. */
export function settingOptions(...keys: readonly string[]): OptionTable {
  return Object.fromEntries(fields.filter(({ fileKey }) => keys.includes(fileKey)).map(settingOption));
}

/** Returns the option of one setting. */
function settingOption({
  flag,
  kind,
  description,
  env,
  default: value,
}: Field): [string, OptionTable[string]] {
  if (kind.placeholder === undefined) return [flag, `${description} [env: ${env}]`];
  const initial = value === undefined ? "" : kind.toText(value);
  const help = `${description} [env: ${env}${initial === "" ? "" : `, default: ${initial}`}]`;
  // Values are checked with those of the environment and the file, all at once.
  return [`${flag} <${kind.placeholder}>`, kind.isList ? { help, parse: collect } : help];
}

/** Adds a value to those of the options before it. */
export function collect(value: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), value];
}

/** Returns the parser of an option that selects data. A second value would replace the first, and leave its data out unnoticed. */
export function single(flag: string): (value: string, before: string | undefined) => string {
  return (value, before) => {
    if (before === undefined || before === value) return value;
    throw new UsageError(
      `${flag} takes one value, but has ${quote(before)} and ${quote(value)}: run the command once for each`,
    );
  };
}

/** Where a command writes what it makes. */
export type OutputOptions = Values<typeof outputOptions>;

/** The options of commands that make a file of text. */
export const outputOptions = {
  "-o, --output <FILE>":
    "write to a file, which appears when it is complete; without it, or for -, standard output",
  "--force": "replace the file if it is a regular file that exists",
} as const;

/** Returns a parser of whole numbers from 0 to `max`. */
export function wholeNumber(max: bigint): (text: string) => bigint {
  return (text) => {
    if (/^\d{1,20}$/.test(text) && BigInt(text) <= max) return BigInt(text);
    throw new UsageError(`${JSON.stringify(text)} is not a whole number from 0 to ${max}`);
  };
}

/** Parses a number of things. */
export function count(text: string): number {
  return Number(wholeNumber(2n ** 32n - 1n)(text));
}

/** Returns a parser of an option's whole numbers from 1 to `max`. */
export function countUpTo(flag: string, max: number): (text: string) => number {
  return (text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    throw new UsageError(`${flag} ${quote(text)} is not a whole number from 1 to ${max}`);
  };
}

/** Parses `CTX@SEQ`. */
export function entryReference(text: string): EntryReference {
  const reference = parseReference(text);
  if (reference !== undefined) return reference;
  throw new UsageError(
    `${quote(text)} is not CTX@SEQ: name an entry by its context and sequence, such as facts@5; "converge-ledger show CTX" names the entry of each message`,
  );
}

/** Parses a sequence, or the size of a tree. */
export const sequence = wholeNumber(BigInt(limits.sequenceMax));

/** Adds a `name=value` to those of the options before it. */
export function metadataPair(text: string, before: Readonly<Record<string, string>>): Record<string, string> {
  const separator = text.indexOf("=");
  if (separator < 1) throw new UsageError(`${JSON.stringify(text)} is not name=value`);
  const name = text.slice(0, separator);
  if (Object.hasOwn(before, name)) throw new UsageError(`metadata ${JSON.stringify(name)} is given twice`);
  return { ...before, [name]: text.slice(separator + 1) };
}
