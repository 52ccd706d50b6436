/**
 * Ways to take a protection away. The ledger has no switches for that: its functions are rewritten in the database of the trial.
 *
 * @module
 */

import type { Kind } from "./check.ts";
import { aimedContext } from "./round.ts";
import type { World } from "./world.ts";

export interface Control {
  readonly without: string;
  /** What must become of an append that the fault aims at. */
  readonly shows: Kind;
  readonly rewrites: readonly (readonly [name: string, text: string, replacement: string])[];
  /** Set if the ledger itself is whole: then the load runs, and nothing but this may be found. */
  readonly allows?: readonly Kind[];
}

export const withoutGate: Control = {
  without: "the gate",
  shows: "doubled",
  rewrites: [["commit", "WHERE g.commits < _number", ""]],
};

export const withoutFence: Control = {
  without: "the fence",
  shows: "lost",
  rewrites: [
    [
      "commit",
      "ARRAY[c.log, c.latest, c.appended_at_ns] = excluded.based_on",
      `(c.id = '${aimedContext}' OR $&)`,
    ],
    // The primary key is a second fence.
    ["commit", "WHERE r.log <> ALL (_moved)", "$& ON CONFLICT DO NOTHING"],
  ],
};

export const withoutLookUp: Control = {
  without: "the look-up of ids",
  shows: "doubled",
  rewrites: [["by_ids_or_erased", "x.id = asked.id", "false"]],
};

export const withoutFlush: Control = {
  without: "synchronous commits",
  shows: "lost",
  rewrites: [["commit", "_is_flushed := true;", "$& SET LOCAL synchronous_commit = off;"]],
};

export const withoutSynchronousStandby: Control = {
  without: "a synchronous standby",
  shows: "lost",
  rewrites: [],
  allows: ["lost", "stale-read", "watch-reset", "new-generation"],
};

/** Throws if a function is not as the control expects. */
export async function takeAway(world: World, { rewrites }: Control): Promise<void> {
  for (const [name, text, replacement] of rewrites) {
    const definition = String(await world.sql(`SELECT pg_get_functiondef('ledger.${name}'::regproc)`));
    if (definition.split(text).length !== 2)
      throw new Error(`ledger.${name} must have this exactly once: ${text}`);
    await world.sql(definition.replace(text, replacement));
  }
}
