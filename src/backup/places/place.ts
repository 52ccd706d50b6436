export interface ListedFile {
  readonly name: string;
  readonly bytes: number;
  /** By the clock of the place. */
  readonly modifiedMs: number;
}

/** Where a backup is: files by name, without folders. Methods reject with an Error for people. */
export interface Place {
  /** As the user named it. */
  readonly name: string;
  /** Returns nothing for a place that does not exist yet. */
  list(): Promise<ListedFile[]>;
  /** Returns undefined if there is no such file. */
  read(name: string): Promise<Uint8Array | undefined>;
  /** The file appears whole or not at all, and is durable when this resolves. */
  write(name: string, bytes: Uint8Array): Promise<void>;
  /** Files that are missing are no error. */
  remove(names: readonly string[]): Promise<void>;
  /** Tells if a file that was written is known to be readable by its owner only. */
  isPrivate(name: string): Promise<boolean>;
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && "code" in error && error.code === code;
}
