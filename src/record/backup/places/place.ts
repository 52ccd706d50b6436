export interface ListedFile {
  readonly name: string;
  readonly bytes: number;
  /** By the clock of the place. */
  readonly modifiedMs: number;
}

/** How the user follows and ends the wait for a slow place. */
export interface Waiting {
  /** Ends every request with its reason. */
  readonly signal: AbortSignal;
  notice(message: string): void;
}

/**
 * Where a backup is: files by name, without folders. Methods reject with an Error for people. A `signal` replaces that of
 * {@link Waiting} for one call.
 */
export interface Place {
  /** As the user named it. */
  readonly name: string;
  /** Returns nothing for a place that does not exist yet. */
  list(): Promise<ListedFile[]>;
  /** Returns undefined if there is no such file. */
  read(name: string): Promise<Uint8Array | undefined>;
  /** The file appears whole or not at all, and is durable when this resolves. */
  write(name: string, bytes: Uint8Array, signal?: AbortSignal): Promise<void>;
  /** Files that are missing are no error. */
  remove(names: readonly string[], signal?: AbortSignal): Promise<void>;
  /** Tells if a file that was written is known to be readable by its owner only. */
  isPrivate(name: string): Promise<boolean>;
}

const tidyMs = 2000;

/** Deletes files if the place answers soon, also after an interrupt, and tells if it did. The next backup deletes the rest. */
export function tidy(place: Place, names: readonly string[]): Promise<boolean> {
  return place.remove(names, AbortSignal.timeout(tidyMs)).then(
    () => true,
    () => false,
  );
}
