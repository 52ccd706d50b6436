import { randomBytes } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { asError, errorCode } from "../../core/errors.ts";
import { assert } from "../../core/assert.ts";
import { limits } from "../../core/limits.ts";
import { replaceDurably, writeDurably } from "../../system/replace-file.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import type { MemberTags } from "../membership/member.ts";
import { type Lineage, type PlacedRun, type Run, RunRegister } from "../rules/runs.ts";
import { runBytes } from "./messages.ts";

/** Earlier runs that a data directory remembers. A node that others have not seen for longer is a stranger to them. */
const lineageMax = 1024;
const fileName = "runs.json";
/** The file takes whole blocks, so that there is room in it when there is none on the disk. */
const blockBytes = 4096;

export interface RunFileContent {
  readonly own: Lineage;
  readonly others: Readonly<Record<string, PlacedRun>>;
}

const nothing: RunFileContent = { own: [], others: {} };

/**
 * The runs that a data directory knows, in a file of it: its own, which a copy of the directory has as well, and the last of
 * each other node that was let in here.
 */
export class RunFile {
  readonly directory: string;
  readonly #path: string;
  #own: Run[] = [];
  #register: RunRegister | undefined;
  /** What is on disk, as far as this process wrote it. */
  #written: string | undefined;

  constructor(directory: string) {
    this.directory = directory;
    this.#path = join(directory, fileName);
  }

  /**
   * Reads the file unless that was done, and begins the run of this process. Resolves with what is wrong with a damaged one, which
   * counts as if there were none: other nodes remember this one's runs. Rejects with Error if this user cannot read it.
   */
  async begin(): Promise<string | undefined> {
    if (this.#register !== undefined) return undefined;
    const { own, others, damage } = contentOf(await this.#read());
    this.#register = new RunRegister(Object.entries(others));
    this.#own = [...own.slice(1 - lineageMax), { run: randomBytes(runBytes).toString("hex"), step: 0 }];
    return damage === undefined ? undefined : `${this.#path} is damaged: ${damage}`;
  }

  /** The last is that of this process. */
  get lineage(): Lineage {
    return this.#own;
  }

  /** What this process says of itself once its run has begun. */
  get tag(): Pick<MemberTags, "run"> {
    return this.#register === undefined ? {} : { run: this.current.run };
  }

  get current(): Run {
    const current = this.#own.at(-1);
    assert(current !== undefined, "the run of this process has begun");
    return current;
  }

  /** What is remembered of other nodes. */
  get register(): RunRegister {
    assert(this.#register !== undefined, "the run of this process has begun");
    return this.#register;
  }

  /** This process goes one step on; nobody may be told before it is saved. */
  step(): void {
    const { run, step } = this.current;
    this.#own[this.#own.length - 1] = { run, step: step + 1 };
  }

  /** Resolves once everything that is known now is on disk. Rejects with the Error of the system. */
  readonly save: () => Promise<void> = singleFlight(() => this.#write());

  /** Resolves with undefined if there is no file. */
  async #read(): Promise<string | undefined> {
    try {
      return await readFile(this.#path, "utf8");
    } catch (error) {
      if (errorCode(error) === "ENOENT") return undefined;
      const remedy = "give this user the right to read and write it";
      throw new Error(`${this.#path} cannot be read: ${asError(error).message}; ${remedy}`, { cause: error });
    }
  }

  async #write(): Promise<void> {
    const { register } = this;
    while (register.known.size > limits.membersMax) register.forgetOldest();
    const content: RunFileContent = { own: this.#own, others: Object.fromEntries(register.known) };
    const json = JSON.stringify(content);
    const text = json.padEnd(Math.ceil(json.length / blockBytes) * blockBytes);
    if (text === this.#written) return;
    try {
      await replaceDurably(this.#path, `${this.#path}.new`, "w", text);
    } catch (error) {
      // A node whose disk is full takes part, so that its clients can read: what it has is enough, if it need not grow.
      const isFull = ["ENOSPC", "EDQUOT"].includes(errorCode(error));
      const { size } = await stat(this.#path).catch(() => ({ size: 0 }));
      if (!isFull || size < text.length) throw error;
      await writeDurably(this.#path, "r+", text.padEnd(size));
    }
    this.#written = text;
  }
}

/** Returns what a file says, or nothing and why if it is no such file. */
function contentOf(text: string | undefined): RunFileContent & { readonly damage?: string } {
  if (text === undefined) return nothing;
  try {
    const { own, others } = JSON.parse(text) as RunFileContent;
    const runs: readonly Run[] = [...own, ...Object.values(others)];
    if (!runs.every(({ run, step }) => /^[0-9a-f]{16}$/.test(run) && Number.isSafeInteger(step)))
      throw new TypeError("it names something that is no run");
    return { own, others };
  } catch (error) {
    return { ...nothing, damage: asError(error).message };
  }
}
