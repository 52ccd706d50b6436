/**
 * What a fault has to work with. Beside the load, which it meets at any moment, it aims at one append, which it meets at the worst.
 *
 * @module
 */

import { until, within } from "../../test/support/until.ts";
import { oneOf } from "./chance.ts";
import type { Append, History } from "./history.ts";
import { sharedContexts } from "./load.ts";
import type { OrderFollower } from "./order-follower.ts";
import type { Direction, Link, TcpProxy } from "./proxy.ts";
import type { Server } from "./server.ts";
import type { World } from "./world.ts";
import type { Writer } from "./writer.ts";

/** The load leaves it alone, so a commit to it is never refused by chance. */
export const aimedContext = "aimed";

export interface Round {
  /** From 1 on. */
  readonly number: number;
  readonly isControl: boolean;
  readonly world: World;
  readonly history: History;
  readonly writer: Writer;
  readonly follower: OrderFollower | undefined;
  readonly victim: Server;
}

/** An append at the victim whose commit is held by the proxy. */
export interface Caught {
  readonly link: Link;
  /** Resolves when its client is done. */
  readonly answered: Promise<unknown>;
  /** Waits until the database has it. */
  stored(): Promise<void>;
}

export function victimsProxy({ victim, world }: Round): TcpProxy {
  return victim.proxies[world.hosts.primaryHost];
}

/** Resolves when that very server has acknowledged a new entry. */
export function appendAt(
  { writer }: Pick<Round, "writer">,
  at: Server,
  contextId = aimedContext,
): Promise<Append> {
  return until(`a server appends to ${contextId}`, async () => {
    const append = writer.draft(contextId);
    await writer.withoutKeys(append, { at });
    return append.answers.length > 0 && append;
  });
}

/** Resolves when each of the servers has appended to a context that all write to. */
export async function progress(round: Round, servers = round.world.servers): Promise<void> {
  for (const server of servers) await appendAt(round, server, oneOf(sharedContexts));
}

export async function catchCommit(
  round: Round,
  held: Direction,
  how: "withKeys" | "withoutKeys" = "withoutKeys",
): Promise<Caught> {
  const { world, writer, victim } = round;
  // The victim then knows the head.
  await appendAt(round, victim);
  const append = writer.draft(aimedContext);
  const payload = append.payloads.join("");
  const sprung = victimsProxy(round).trap(payload, held);
  const answered = writer[how](append, { at: victim });
  // It is awaited later, unless the round fails before.
  answered.catch(() => {});
  const isStored = `SELECT true FROM ledger.entry WHERE position('${payload}' IN wire) > 0
    AND log = (SELECT log FROM ledger.context WHERE id = '${aimedContext}')`;
  return {
    link: await within(`${payload} passes the proxy`, sprung),
    answered,
    stored: async () => void (await until(`${payload} is stored`, () => world.sql(isStored))),
  };
}

/** Resolves when a commit is in the database, and its answer is not at the victim. */
export async function loseAnswer(round: Round, how?: "withKeys"): Promise<Caught> {
  const caught = await catchCommit(round, "answers", how);
  await caught.stored();
  return caught;
}
