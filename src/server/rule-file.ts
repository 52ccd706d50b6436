import { readFileSync, statSync } from "node:fs";
import { ConfigError, type ConfigProblem } from "../system/config.ts";
import { asError, quote } from "../core/errors.ts";
import type { Log } from "../core/log.ts";
import { asWritten, decodeTextFile } from "../core/text-file.ts";
import { readingFailure } from "../system/file-access.ts";
import type { Renewals } from "../system/renewals.ts";

const bytesMax = 16 * 1024 * 1024;

/** The setting that names a file. */
export interface NamedFile {
  readonly field: string;
  readonly flag: string;
  readonly path: string;
}

export function fileProblem(file: NamedFile, said: string, remedy: string): ConfigError {
  return new ConfigError([settingProblem(file, `${quote(file.path)} ${said}`, remedy)]);
}

export function settingProblem(
  { field, flag, path }: NamedFile,
  said: string,
  remedy: string,
): ConfigProblem {
  return { field, source: flag, value: path, remedy, message: `${flag}: ${said}; ${remedy}` };
}

/** Returns the text of a file, however an editor has saved it. Throws ConfigError. */
export function readSettingFile(file: NamedFile): string {
  const { path } = file;
  try {
    const stats = statSync(path);
    if (!stats.isFile() || stats.size > bytesMax)
      throw new Error(`it is not a regular file of at most ${bytesMax} bytes`);
    return asWritten(decodeTextFile(readFileSync(path)));
  } catch (error) {
    const { why, remedy = "name a file in UTF-8 that the server may read" } = readingFailure(path, error);
    throw fileProblem(file, `cannot be read (${why})`, remedy);
  }
}

/** Reads a file with a rule on each line, blank lines and `#` comments. Throws ConfigError, also for what `parse` throws. */
export function readRuleFile<Rule>(file: NamedFile, parse: (line: string) => Rule): Rule[] {
  const text = readSettingFile(file);
  // That is what a file looks like whose writer has only begun, or has failed.
  if (text === "") throw fileProblem(file, "is empty", "write a line with # if it is to have no rules");
  return text.split("\n").flatMap((line, index) => {
    const rule = line.trim();
    try {
      return rule === "" || rule.startsWith("#") ? [] : [parse(rule)];
    } catch (error) {
      throw fileProblem(file, `line ${index + 1}: ${asError(error).message}`, "correct that line");
    }
  });
}

/** Hands the rules of a file to `use`, now and whenever it has changed. Throws ConfigError if it cannot be used now. */
export function followRuleFile<Rule>(
  { renewals, log }: { readonly renewals: Renewals; readonly log: Log },
  file: NamedFile,
  parse: (line: string) => Rule,
  use: (rules: readonly Rule[]) => void,
): void {
  const renew = (): void => {
    const rules = readRuleFile(file, parse);
    use(rules);
    log.info("rules were read", { setting: file.flag, rules: rules.length });
  };
  renewals.follow({ name: file.flag.slice(2), paths: [file.path], renew });
  renew();
}
