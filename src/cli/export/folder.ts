import { createHash } from "node:crypto";
import { mkdir, open, readdir, rename, rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { OutputError } from "../errors.ts";

type Piece = string | Uint8Array;

/** Of new files and directories, before the umask. */
interface Modes {
  readonly file: number;
  readonly directory: number;
}

export const privateModes: Modes = { file: 0o600, directory: 0o700 };
const usualModes: Modes = { file: 0o666, directory: 0o777 };
const sumsName = "SHA256SUMS";
const writeLength = 256 * 1024;

/** A folder whose files get their names when all are on disk, SHA256SUMS last. Disposing of an unpublished one takes back what was written. */
export class Folder implements AsyncDisposable {
  readonly #path: string;
  readonly #isNew: boolean;
  readonly #modes: Modes;
  readonly #sums = new Map<string, string>();
  readonly #moved: string[] = [];
  #isPublished = false;

  private constructor(path: string, isNew: boolean, modes: Modes) {
    this.#modes = modes;
    this.#path = path;
    this.#isNew = isNew;
  }

  /** Throws unless `path` is an empty directory, or can be made. */
  static async open(path: string, modes = usualModes): Promise<Folder> {
    const failed = failure(path);
    const names = await readdir(path).catch((error: NodeJS.ErrnoException) =>
      error.code === "ENOENT" ? undefined : failed(error),
    );
    if (names === undefined) await mkdir(path, modes.directory).catch(failed);
    else if (names.length > 0) throw new Error(`${path} is not empty; name a new or empty directory`);
    const folder = new Folder(path, names === undefined, modes);
    await mkdir(folder.draft(""), modes.directory).catch(failed);
    return folder;
  }

  /** Returns where a file is until the folder is published. Other files there are removed then. */
  draft(name: string): string {
    return join(this.#path, "unfinished", name);
  }

  async write(name: string, content: Piece): Promise<void> {
    await using file = await this.create(name);
    await file.add(content);
    await file.end();
  }

  async create(name: string): Promise<FolderFile> {
    const failed = failure(join(this.#path, name));
    await mkdir(dirname(this.draft(name)), { recursive: true, mode: this.#modes.directory }).catch(failed);
    const handle = await open(this.draft(name), "wx", this.#modes.file).catch(failed);
    const digest = createHash("sha256");
    let waiting = "";
    const put = async (piece: Piece): Promise<void> => {
      digest.update(piece);
      await handle.writeFile(piece).catch(failed);
    };
    const flush = async (): Promise<void> => {
      await put(waiting);
      waiting = "";
    };
    return {
      add: async (piece) => {
        if (typeof piece === "string") waiting += piece;
        if (typeof piece !== "string" || waiting.length >= writeLength) await flush();
        if (typeof piece !== "string") await put(piece);
      },
      end: async () => {
        await flush();
        await handle.sync().catch(failed);
        this.#sums.set(name, digest.digest("hex"));
      },
      [Symbol.asyncDispose]: () => handle.close(),
    };
  }

  async publish(): Promise<void> {
    const names = [...this.#sums.keys()].toSorted();
    await this.write(sumsName, names.map((name) => `${this.#sums.get(name)}  ${name}\n`).join(""));
    for (const name of new Set([...names, sumsName].map((path) => path.replace(/\/.*/, "")))) {
      await rename(this.draft(name), join(this.#path, name)).catch(failure(this.#path));
      this.#moved.push(name);
    }
    this.#isPublished = true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.draft(""), { recursive: true, force: true });
    if (this.#isPublished) return;
    for (const name of this.#moved) await rm(join(this.#path, name), { recursive: true });
    if (this.#isNew) await rmdir(this.#path);
  }
}

interface FolderFile extends AsyncDisposable {
  add(piece: Piece): Promise<void>;
  /** Without this call the file is not published. */
  end(): Promise<void>;
}

function failure(path: string): (error: unknown) => never {
  return (error) => {
    throw new OutputError(path, error);
  };
}
