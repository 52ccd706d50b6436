/**
 * What nodes say to each other about gossip keys, as user messages over sealed streams: JSON behind four bytes that no
 * other application begins with.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { randomUUID } from "node:crypto";
import { base64, unbase64 } from "../../core/base64.ts";
import { asError, LedgerError } from "../../core/errors.ts";
import { jsonIfValid } from "../../core/unless-thrown.ts";
import type { KeyReport, KeyRequest } from "./member.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import type { KeyHolder } from "./key-holder.ts";
import { createSystemClock } from "../../system/system-clock.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { within } from "../../system/tasks/within.ts";

interface KeyRoundsParts {
  readonly selfName: string;
  readonly holder: KeyHolder;
  /** Members to ask, this node excepted; those that are no ledger nodes cannot answer. */
  readonly members: () => readonly { readonly name: string; readonly isLedgerNode: boolean }[];
  /** Sends bytes to one member over a sealed stream. Throws LedgerError if it is not there. */
  readonly send: (to: string, bytes: Uint8Array) => void;
  /** The keyring has changed. */
  readonly changed: () => void;
}

const answerWaitMs = 5000;
/** Requests of this node that wait for answers at the same time. */
const roundsMax = 16;

type Answer = Extract<KeyMessage, { kind: "answer" }>;

/** Asks every member about gossip keys, or to change them, and answers those that ask. */
export class KeyRounds {
  readonly #parts: KeyRoundsParts;
  readonly #waiting = new Map<string, (answer: Answer) => void>();

  constructor(parts: KeyRoundsParts) {
    this.#parts = parts;
  }

  /** Takes a user message. Returns false if it is not about keys. */
  receive(bytes: Uint8Array): boolean {
    const message = decodeKeyMessage(bytes);
    if (message === undefined) return false;
    if (message.kind === "answer") this.#waiting.get(message.round)?.(message);
    else this.#answer(message);
    return true;
  }

  /**
   * Does it here and asks every member for the same; resolves when all have answered, or at the latest after 5 s.
   * Rejects with LedgerError if it cannot be done here, or some need it otherwise, with nothing changed anywhere.
   */
  async ask(request: KeyRequest, signal: AbortSignal): Promise<KeyReport> {
    if (request.operation === "use" || request.operation === "remove")
      checkUsers(request, await this.ask({ operation: "list" }, signal));
    const { selfName, holder, members } = this.#parts;
    if (holder.isEmpty) throw notEncrypted();
    if (this.#waiting.size >= roundsMax)
      throw refused("GOSSIP_KEY_REQUESTS_TOO_MANY", `${roundsMax} requests about gossip keys are under way`, {
        limit: roundsMax,
      });
    this.#apply(request);
    const keys = new Map<string, { id: string; members: string[]; primaryOf: string[] }>();
    const heard = (member: string, { ids, primary }: KeyState): void => {
      for (const id of ids) {
        const key = keys.getOrInsert(id, { id, members: [], primaryOf: [] });
        key.members.push(member);
        if (id === primary) key.primaryOf.push(member);
      }
    };
    heard(selfName, holder.state);
    const failures: { member: string; error: string }[] = [];
    const asked = new Set<string>();
    for (const { name, isLedgerNode } of members()) {
      if (isLedgerNode) asked.add(name);
      else failures.push({ member: name, error: "it is no ledger node, and takes no requests about keys" });
    }
    await this.#collect(request, asked, signal, ({ from, state, error }) => {
      heard(from, state);
      if (error !== undefined) failures.push({ member: from, error });
    });
    for (const member of asked) failures.push({ member, error: "it did not answer in time" });
    return { keys: [...keys.values()], failures };
  }

  /** Takes those that answer, or cannot be asked, out of `asked`. */
  async #collect(
    request: KeyRequest,
    asked: Set<string>,
    signal: AbortSignal,
    answered: (answer: Answer) => void,
  ): Promise<void> {
    if (asked.size === 0 || signal.aborted) return;
    const round = randomUUID();
    const bytes = encodeKeyMessage({ kind: "request", round, from: this.#parts.selfName, request });
    const all = Promise.withResolvers<void>();
    this.#waiting.set(round, (answer) => {
      if (asked.delete(answer.from)) answered(answer);
      if (asked.size === 0) all.resolve();
    });
    for (const name of asked) this.#send(name, bytes);
    await within(createSystemClock(), answerWaitMs, orAborted(all.promise, signal), () => {}).catch(() => {});
    this.#waiting.delete(round);
  }

  #answer({ round, from, request }: Extract<KeyMessage, { kind: "request" }>): void {
    let error: string | undefined;
    try {
      this.#apply(request);
    } catch (failure) {
      error = asError(failure).message;
    }
    const { selfName, holder } = this.#parts;
    this.#send(from, encodeKeyMessage({ kind: "answer", round, from: selfName, state: holder.state, error }));
  }

  /** The keyring has changed without a request. */
  renewed(): void {
    this.#parts.changed();
  }

  #apply(request: KeyRequest): void {
    const { holder, changed } = this.#parts;
    const before = holder.ring;
    if (holder.isEmpty) throw notEncrypted();
    if (holder.apply(request) !== before) changed();
  }

  /** A member that has gone meanwhile does not answer, and that is said. */
  #send(to: string, bytes: Uint8Array): void {
    try {
      this.#parts.send(to, bytes);
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
    }
  }
}

function notEncrypted(): LedgerError {
  return refused("GOSSIP_NOT_ENCRYPTED", "gossip is not encrypted");
}

/** Throws LedgerError if some cannot read with a key that is to be used, or write with one that is to be removed. */
function checkUsers({ operation, id }: Extract<KeyRequest, { id: string }>, { keys }: KeyReport): void {
  const { members = [], primaryOf = [] } = keys.find((key) => key.id === id) ?? {};
  if (operation === "remove" && primaryOf.length > 0)
    throw refused("GOSSIP_KEY_PRIMARY", `${primaryOf.join(", ")} write with gossip key ${id}`, {
      field: "id",
      value: id,
    });
  const without = new Set(keys.flatMap((key) => key.members)).difference(new Set(members));
  if (operation === "use" && members.length > 0 && without.size > 0) throw notEverywhere(id, [...without]);
}

function notEverywhere(id: string, without: readonly string[]): LedgerError {
  const text = `gossip key ${id} is not known to ${without.join(", ")}`;
  return refused("GOSSIP_KEY_NOT_EVERYWHERE", text, { field: "id", value: id });
}

/** The keys of one node, by id, after a request. */
export interface KeyState {
  readonly ids: readonly string[];
  /** The one that seals. */
  readonly primary: string;
}

export type KeyMessage =
  | { readonly kind: "request"; readonly round: string; readonly from: string; readonly request: KeyRequest }
  | {
      readonly kind: "answer";
      readonly round: string;
      readonly from: string;
      readonly state: KeyState;
      /** Why nothing was done. */
      readonly error: string | undefined;
    };

const magic = [0xc1, 0x63, 0x6c, 0x6b];
const messageBytesMax = 16 * 1024;

export function encodeKeyMessage(message: KeyMessage): Uint8Array {
  // A Buffer would write itself before a replacer sees it.
  const request = message.kind === "request" ? message.request : undefined;
  const said =
    request?.operation === "add"
      ? { ...message, request: { ...request, key: base64(request.key) } }
      : message;
  return new Uint8Array([...magic, ...encodeUtf8(JSON.stringify(said))]);
}

/** Returns the message; undefined if `bytes` are none. */
export function decodeKeyMessage(bytes: Uint8Array): KeyMessage | undefined {
  if (magic.some((byte, index) => bytes[index] !== byte) || bytes.length > messageBytesMax) return undefined;
  const value = jsonIfValid(bytes.subarray(magic.length));
  const { kind, round, from, request, state, error } = fieldsOf(value);
  if (typeof round !== "string" || typeof from !== "string") return undefined;
  if (kind === "request") {
    const asked = readRequest(request);
    return asked && { kind, round, from, request: asked };
  }
  const keys = readState(state);
  if (kind !== "answer" || keys === undefined) return undefined;
  return { kind, round, from, state: keys, error: typeof error === "string" ? error : undefined };
}

function readRequest(value: unknown): KeyRequest | undefined {
  const { operation, key, id } = fieldsOf(value);
  if (operation === "list") return { operation };
  if (operation === "add" && typeof key === "string") {
    const bytes = unbase64(key);
    return bytes && { operation, key: bytes };
  }
  if ((operation === "use" || operation === "remove") && typeof id === "string") return { operation, id };
  return undefined;
}

function readState(value: unknown): KeyState | undefined {
  const { ids, primary } = fieldsOf(value);
  if (typeof primary !== "string" || !Array.isArray(ids)) return undefined;
  return { ids: ids.filter((id) => typeof id === "string"), primary };
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
}
