/**
 * Takes other people out of the planned halves of a chat: their traced turns, and a stored chat that is joined to a shared id.
 *
 * @module
 */

import type { PlannedHalf } from "../chats.ts";
import { isTraced } from "../halves/note.ts";
import type { Stay } from "../parts.ts";
import { usersIn } from "../plan.ts";
import type { Erasure } from "../request.ts";
import { Person } from "./person.ts";
import { withoutOthersTurns } from "./sparing.ts";

export interface SparedHalves {
  readonly halves: readonly PlannedHalf[];
  readonly stays: readonly Stay[];
  /** True if a stored half is left out. */
  readonly keepsStored: boolean;
}

const doubtfulStored =
  "is joined to traces that several users share, and may be the user's; erase it by its id if it is";

/** The person is the request's user, or else the user of the stored half that the request names. */
export async function withoutOtherPeople(
  erasure: Erasure,
  planned: readonly PlannedHalf[],
): Promise<SparedHalves> {
  const { port, request } = erasure;
  const unchanged = { halves: planned, stays: [], keepsStored: false };
  const { traced = [], stored = [] } = Object.groupBy(planned, ({ plan }) =>
    isTraced(plan) ? "traced" : "stored",
  );
  const hasPerson =
    request.user !== undefined || stored.some(({ standsForUsers }) => standsForUsers === true);
  if (!hasPerson || request.wholeTraces === true || traced.length === 0) return unchanged;
  const users = new Map<PlannedHalf, string[]>();
  for (const half of stored) users.set(half, half.users ?? (await usersIn(port, half.plan)));
  const own = stored.filter((half) =>
    request.user === undefined ? half.standsForUsers : users.get(half)?.includes(request.user),
  );
  const ownUsers = [request.user ?? [], ...own.map((half) => users.get(half) ?? [])].flat();
  if (ownUsers.length === 0) return unchanged;

  const person = new Person(
    ownUsers,
    own.map(({ plan }) => plan),
  );
  const halves: PlannedHalf[] = [...own];
  for (const half of traced)
    halves.push({ ...half, plan: await withoutOthersTurns(erasure, { ...half.plan, person }, person) });
  const isShared = halves.some(({ plan }) => plan.sparedTurns !== undefined);
  const stays: Stay[] = [];
  for (const half of stored.filter((each) => !own.includes(each))) {
    const { id, parts } = half.plan;
    const namesUsers = users.get(half)?.length !== 0;
    const verdict =
      isShared && parts.some(({ isErased }) => isErased !== true)
        ? await port.read((outlines) => person.judgeStored(outlines, half.plan, namesUsers))
        : "erased";
    if (verdict === "erased") halves.push(half);
    else if (verdict === "doubtful") stays.push({ contextId: id, why: doubtfulStored });
  }
  return { halves, stays, keepsStored: halves.length < planned.length };
}
