/**
 * Adds files to the folder of a coding agent. Their names come from the ledger, so they are not trusted.
 *
 * @module
 */

import { link, lstat, mkdir, open, realpath, rm } from "node:fs/promises";
import { dirname, join, sep } from "node:path";
import { errorCode, quote } from "../../core/errors.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { OutputError } from "../errors.ts";

export interface AgentFile {
  /** Relative to the agent's folder, with `/` between the names. */
  readonly path: string;
  readonly chunks: readonly string[];
}

const plainName = /^[\w-][\w.-]{0,254}$/;

export function transcriptFile(path: string, lines: readonly string[]): AgentFile {
  return { path, chunks: lines.map((line) => `${line}\n`) };
}

export class AgentFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Returns the relative path of a file that matches a glob: the last in alphabetical order. */
  find(pattern: string): string | undefined {
    const found = unlessThrown(() => [...new Bun.Glob(pattern).scanSync({ cwd: this.path })]);
    return found?.toSorted().at(-1)?.replaceAll(sep, "/");
  }

  /** Writes the files that do not exist, in order, and returns their absolute paths. If one path is refused, none is written. */
  async add(files: readonly AgentFile[], signal: AbortSignal): Promise<string[]> {
    for (const { path } of files) await this.#checkPath(path);
    const written: string[] = [];
    for (const file of files) {
      const path = join(this.path, file.path);
      if ((await lstat(path).catch(() => undefined)) !== undefined) continue;
      try {
        await mkdir(dirname(path), { recursive: true, mode: 0o700 });
        if (await createFile(path, file.chunks, signal)) written.push(path);
      } catch (error) {
        signal.throwIfAborted();
        throw new OutputError(path, error);
      }
    }
    return written;
  }

  async #checkPath(path: string): Promise<void> {
    const names = path.split("/");
    if (!names.every((name) => plainName.test(name)))
      throw new Error(
        `nothing is written: the conversation names the file ${quote(path)}, which no agent would write`,
      );
    let folder = this.path;
    for (const name of names.slice(0, -1)) {
      folder = join(folder, name);
      const stats = await lstat(folder).catch(() => undefined);
      if (stats?.isSymbolicLink() !== true) continue;
      const target = await realpath(folder).catch(() => "");
      if (!target.startsWith((await realpath(this.path)) + sep))
        throw new Error(
          `nothing is written: ${folder} is a symbolic link that leads out of ${this.path}; ` +
            "replace it with a folder, or name another folder in CLAUDE_CONFIG_DIR or CODEX_HOME",
        );
    }
  }
}

/** The file gets its name once it is complete. Returns false if the name is taken by then. */
async function createFile(path: string, chunks: readonly string[], signal: AbortSignal): Promise<boolean> {
  const partPath = join(dirname(path), `.${crypto.randomUUID()}.part`);
  await using held = new AsyncDisposableStack();
  held.defer(() => rm(partPath, { force: true }));
  const file = held.use(await open(partPath, "wx", 0o600));
  for (const chunk of chunks) await file.appendFile(chunk, { signal });
  await file.sync();
  try {
    // A rename would replace an existing file.
    await link(partPath, path);
    return true;
  } catch (error) {
    if (errorCode(error) === "EEXIST") return false;
    throw error;
  }
}
