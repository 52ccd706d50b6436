import type { Access } from "../../copy/places.ts";
import type { Hasher } from "../../../core/hasher.ts";
import type { BackupServer } from "../backup-ports.ts";
import type { Waiting } from "../places/place.ts";
import { openRemovalSource } from "./open-source.ts";
import { formatList } from "./removal-list.ts";
import type { Removal } from "./removal.ts";
import { serverSource } from "./server-source.ts";

export interface ListRequest {
  /** A running server, or the address of another source. */
  readonly source: BackupServer | string;
  readonly waiting: Waiting;
  readonly print: (line: string) => Promise<void>;
  /** Is told of each damaged part of the source. */
  readonly warn: (problem: string) => Promise<void>;
}

/** Prints the list of removals. Rejects with an Error that says why; the list then lacks its last line. */
export async function listRemovals(request: ListRequest, access: Access, hasher: Hasher): Promise<void> {
  const { source: from, waiting, print, warn } = request;
  await using source = await (typeof from === "string"
    ? openRemovalSource(from, { access, trusted: [], waiting, hasher })
    : serverSource(from, hasher));
  async function* removals(): AsyncGenerator<Removal, void> {
    for await (const removal of source.removals) {
      waiting.signal.throwIfAborted();
      if (removal.kind === "unreadable") await warn(removal.problem);
      yield removal;
    }
  }
  for await (const line of formatList({ ...source, removals: removals() })) await print(line);
}
