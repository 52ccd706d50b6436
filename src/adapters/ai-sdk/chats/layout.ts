/**
 * The entries of a chat's context.
 *
 * @module
 */

import type { UiMessage } from "../../../core/ui-message/message.ts";
import type { StoredMessage } from "../../../core/ui-message/run.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { idOf, nameOf } from "../../names.ts";

export const keys = {
  message: "message",
  start: "start",
  chunks: "chunks",
  stop: "stop",
  branch: "branch",
} as const;

export type Metadata = Readonly<Record<string, string>>;

/** An entry with its parsed payload. */
export interface ChatValue {
  readonly key: string;
  readonly metadata: Metadata;
  readonly value: unknown;
}

/** The payload of a `start` entry. */
export interface Start {
  readonly silenceMs: number;
  readonly messageId: string;
}

/** A place in the tree of messages. An edit keeps its message's id, so places have ids of their own. */
export interface Place {
  readonly node: string;
  /** Undefined for a first message. */
  readonly parent: string | undefined;
}

export function newPlace(parent: string | undefined): Place {
  return { node: randomName(), parent };
}

export function randomName(): string {
  return crypto.randomUUID().replaceAll("-", "").slice(-16);
}

export function placeMetadata({ node, parent }: Place): Metadata {
  return parent === undefined ? { node } : { node, parent };
}

/** The name of a context has only the beginning of a long id, so the chat's messages carry it. */
export async function chatIdMetadata(id: string): Promise<Metadata> {
  return idOf(await nameOf(id)) === id ? {} : { chat: JSON.stringify(id) };
}

export function chatIdIn({ chat = "" }: Metadata): string | undefined {
  const id = unlessThrown((): unknown => JSON.parse(chat));
  return typeof id === "string" ? id : undefined;
}

/** Leaves out the leading parts that the previous version has too, so a message with many continuations is stored once. */
export function versionOf(message: UiMessage, previous: UiMessage | undefined): StoredMessage {
  const changed = message.parts.findIndex((part, at) => part !== previous?.parts[at]);
  const keeps = changed === -1 ? message.parts.length : changed;
  return keeps === 0 ? message : { ...message, parts: message.parts.slice(keeps), keeps };
}
