/**
 * Reads a conversation for a value that is derived from it, so that only this value leaves a reading thread.
 *
 * @module
 */

import type { Conversation } from "./conversation.ts";
import { LedgerPort } from "./ledger-port.ts";
import { ownsMembers } from "./members.ts";
import { type Reading, readLean, readWhole } from "./shared-reading.ts";
import type { ReadingTask } from "./threads/reading-task.ts";

type Sized<Value> = readonly [Value, bytes: number];

interface Rule<Value> {
  readonly name: string;
  /** True if `derive` needs only the steps, so that a conversation may have any size in bytes. */
  readonly isLean: boolean;
  /** Returns the value with the memory that it takes. */
  readonly derive: (
    conversation: Conversation,
    reading: Reading,
    port: LedgerPort,
  ) => Sized<Value> | Promise<Sized<Value>>;
}

export interface Derived<Value> {
  readonly value: Value;
  readonly bytes: number;
  /** By member: true if other conversations share it. */
  readonly members: ReadonlyMap<string, boolean>;
  readonly ownsMembers: boolean;
}

/** Takes the id of a context, and gives undefined unless that is the main one of a conversation. */
export interface Derivation<Value> extends ReadingTask<string, Promise<Derived<Value> | undefined>> {
  /** Like `run`, with a port that may have the first entries already. */
  read(port: LedgerPort, id: string): Promise<Derived<Value> | undefined>;
}

export function derivation<Value>({ name, isLean, derive }: Rule<Value>): Derivation<Value> {
  const read: Derivation<Value>["read"] = async (port, id) => {
    const [reading] = isLean ? [await readLean(port, id)] : await readWhole(port, [id]);
    if (reading?.conversation === undefined) return undefined;
    const { conversation, reads } = reading;
    const [value, bytes] = await derive(conversation, reading, port);
    const members = new Map(conversation.members.map((each) => [each.contextId, each.sharedWith.length > 0]));
    return { value, bytes, members, ownsMembers: await ownsMembers(port.outlines(reads), conversation) };
  };
  return {
    name,
    read,
    async run(call, id) {
      using port = new LedgerPort(call);
      return await read(port, id);
    },
  };
}
