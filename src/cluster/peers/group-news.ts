import { limits } from "../../core/limits.ts";
import type { GroupChange } from "../../record/groups/groups.ts";
import type { GroupNews } from "../rules/peer-messages.ts";
import { contextId, groupMessage, member, memberId, members, nothing, number } from "./messages.ts";
import { convert, field, list, message, optional } from "./wire.ts";

/** Opens a stream of groups. */
export const groupOpen = message({ session: number(1) });

const changes: readonly GroupChange[] = ["joined", "updated", "left"];
const news = convert(
  message({
    contextId: field(1, contextId),
    state: optional(2, message({ number: number(1), members: members(2) })),
    message: optional(3, groupMessage),
    change: optional(4, message({ kind: number(1), member: field(2, member) })),
    replaced: optional(5, memberId),
    moved: optional(6, nothing),
  }),
  /** Undefined for news of a kind that a later version has. */
  ({ contextId: id, state, message: sent, change, replaced, moved }): GroupNews | undefined => {
    if (state !== undefined) return { kind: "state", contextId: id, ...state };
    if (sent !== undefined)
      return { kind: "event", contextId: id, event: { kind: "message", message: sent } };
    const kind = change === undefined ? undefined : changes[change.kind - 1];
    if (change !== undefined && kind !== undefined)
      return { kind: "event", contextId: id, event: { kind: "change", change: kind, member: change.member } };
    if (replaced !== undefined) return { kind: "replaced", contextId: id, memberId: replaced };
    return moved === undefined ? undefined : { kind: "moved", contextId: id };
  },
  (one) => {
    const event = one?.kind === "event" ? one.event : undefined;
    return {
      contextId: one?.contextId ?? "",
      state: one?.kind === "state" ? one : undefined,
      message: event?.kind === "message" ? event.message : undefined,
      change:
        event?.kind === "change"
          ? { kind: changes.indexOf(event.change) + 1, member: event.member }
          : undefined,
      replaced: one?.kind === "replaced" ? one.memberId : undefined,
      moved: one?.kind === "moved" ? {} : undefined,
    };
  },
);
/** What such a stream brings. */
export const groupItem = convert(
  message({ news: list(1, news, limits.groupNodeUnsentMax) }),
  ({ news: all }): readonly GroupNews[] => all.filter((one) => one !== undefined),
  (all) => ({ news: all }),
);
