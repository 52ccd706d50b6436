/**
 * Compares the prefixes of a stored and a traced conversation. A tenant may stand anywhere in them: `acme/langgraph/` is as near to
 * `otel/acme/` as to `acme-traces/`.
 *
 * @module
 */

import { idOf } from "../../adapters/names.ts";
import { frameworkFormatOf, frameworks } from "../formats/formats.ts";
import type { HalfSteps } from "./step-pairs.ts";

export interface PrefixWords {
  /** Of the prefix that the writer has chosen. */
  readonly chosen: ReadonlySet<string>;
  /** Also those of the service, the application, the user or the project. */
  readonly all: ReadonlySet<string>;
}

/** They name a kind of data or a framework, and no tenant. */
export const commonWords: ReadonlySet<string> = new Set([
  ...["otel", "otlp", "opentelemetry", "telemetry", "trace", "traces", "traced", "tracing", "spans", "logs"],
  ...Object.keys(frameworks).flatMap((id) => id.split("-")),
  ...[
    "chat",
    "chats",
    "conversations",
    "histories",
    "sessions",
    "threads",
    "checkpoints",
    "stored",
    "streams",
  ],
]);

export type Place = Pick<HalfSteps, "id"> & Partial<Pick<HalfSteps, "source" | "users">>;

export function prefixWordsOf(place: Place): PrefixWords {
  const { id, source } = place;
  const folders = id.split("/").slice(0, -1);
  const idFolders = source === "otel" ? 1 : (frameworkFormatOf(source ?? "plain")?.idFolders ?? 0);
  const chosenCount =
    ownerOf(place) === undefined ? Math.max(1, folders.length - idFolders) : folders.length - 1;
  return { chosen: wordsIn(folders.slice(0, chosenCount)), all: wordsIn(folders) };
}

/** Returns the user of a chat that lies in that user's own folder, as in `chats/USER/ID`. Nobody else takes part in such a chat. */
export function ownerOf(place: Place): string | undefined {
  const user = folderUserOf(place);
  return place.users?.length === 1 && place.users[0] === user ? user : undefined;
}

/** Returns the user that the last folder stands for, if it is a user's. */
export function folderUserOf({ id, source }: Place): string | undefined {
  const mayBeUser = frameworkFormatOf(source ?? "plain")?.senderGuide.showsUserFolder !== undefined;
  return mayBeUser ? idOf(id.split("/").at(-2) ?? "") : undefined;
}

/** Tells if each prefix names something that the other does not, as those of two tenants do. */
export function areApart(one: PrefixWords, other: PrefixWords): boolean {
  return !one.chosen.isSubsetOf(other.all) && !other.chosen.isSubsetOf(one.all);
}

/** Fewer words in only one prefix are nearer. Among equals, more shared words are. */
export function nearnessOf(one: PrefixWords, other: PrefixWords): number {
  const unshared = one.chosen.difference(other.all).size + other.chosen.difference(one.all).size;
  return -unshared - 1 / (2 + one.all.intersection(other.all).size);
}

function wordsIn(folders: readonly string[]): Set<string> {
  const words = folders.flatMap((folder) => folder.split(/[-_.:]/));
  return new Set(words.filter((word) => word !== "" && !commonWords.has(word)));
}
