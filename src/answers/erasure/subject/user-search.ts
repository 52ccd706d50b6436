import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { ownDialectOf } from "../../../readers/formats/otel/own-dialect.ts";
import { userOf } from "../../../readers/formats/otel/span.ts";
import { recordIn, type TelemetryRecord } from "../../../readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import type { Application } from "./application.ts";
import type { ChatUsers } from "../copies/chat-users.ts";
import type { Part } from "../model/parts.ts";
import type { Erasure, ErasurePort, FoundEntry } from "../model/port.ts";
import type { Stays } from "../copies/stays.ts";

/** The search for a user's entries outside the planned conversations. */
export interface UserSearch extends Erasure {
  readonly user: string;
  readonly application: Application;
  /** The parts of the conversations, by context. */
  readonly planned: ReadonlyMap<string, readonly Part[]>;
  readonly stays: Stays;
  readonly chatUsers: ChatUsers;
}

/** One call takes so many contexts with items, and as many with records. */
const contextsMax = 10_000;

/** Tells if a further context may be planned. Otherwise the erasure is incomplete. */
export function hasRoom({ port }: Erasure, contexts: number): boolean {
  if (contexts < contextsMax) return true;
  port.gaps.add(
    `the user has entries in more than ${contextsMax} contexts outside conversations; repeat the erasure`,
  );
  return false;
}

/** Yields the ids that the list has for a user. */
export async function* listedIds({ port }: Erasure, user: string, prefix: string): AsyncGenerator<string> {
  let pageToken = "";
  do {
    const page = await port.chatsOf({ user, prefix, pageToken });
    yield* page.chats.map(({ id }) => id);
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
}

/** Yields the traces in `ROOT + traces/` that the list has for a user. */
export async function* listedTraces(erasure: Erasure, user: string, root: string): AsyncGenerator<string> {
  for await (const id of listedIds(erasure, user, `${root}traces/`)) if (tracePrefixOf(id) === root) yield id;
}

/** Returns the span or log record in an entry, if it names the user. */
export async function recordNaming(
  port: ErasurePort,
  user: string,
  { contextId, entry }: FoundEntry,
): Promise<TelemetryRecord | undefined> {
  const stored = recordIn(parseJson(entry.payload));
  const record = stored && ownDialectOf(await port.attributeNames(), contextId)(stored, entry.appendedAtNs);
  return record !== undefined && userOf(record) === user ? record : undefined;
}
