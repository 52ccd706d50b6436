/**
 * Decides which records of a trace belong to a chat or a user that was erased after the trace began. It is asked again with each
 * request, about all that is known of the trace.
 *
 * @module
 */

import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import { looksRandom } from "../../../readers/twins/step-marks.ts";
import { digestOf } from "../model/chat-link.ts";
import { matchOf, coversUser, type TraceSigns } from "./matching.ts";
import type { Cause, RecordLinks } from "./marker.ts";
import type { ErasedChat, RecentMarkers } from "./recent-markers.ts";
import { namedBy, type Node, treeOf, usersMax } from "./record-tree.ts";

export interface KnownTrace {
  readonly contextId: string;
  readonly beganMs: number;
  /** Those that are stored, have just arrived, or were kept out. */
  readonly records: readonly RecordLinks[];
  /** Tells if an erasure on request has taken the span with this id. */
  readonly isErased: (spanId: string) => boolean;
}

export interface Judgement {
  readonly late: ReadonlySet<RecordLinks>;
  /** Those that may be an erased user's. */
  readonly doubtful: ReadonlySet<RecordLinks>;
  /** The first of the erased users whom the trace may concern. */
  readonly users: readonly string[];
  /** By erased user: the conversations that the user's late records name. */
  readonly conversations: ReadonlyMap<string, ReadonlySet<string>>;
  /** Missing if no erasure concerns the trace. */
  readonly cause: Cause | undefined;
  /** True if other people have the id of an erased chat. Their spans may still need the pointer to this trace. */
  readonly isShared: boolean;
}

type Verdict = "late" | "doubtful" | "kept";

interface Claim {
  readonly chat: ErasedChat;
  readonly isCertain: boolean;
  /** True if nobody else is likely to have drawn the chat's id. */
  readonly isUnique: boolean;
}

export class TraceJudge {
  readonly #trace: KnownTrace;
  readonly #nodes: readonly Node[];
  /** The chats whose erasure has taken records of this trace, and those of them that have taken all. */
  readonly #erasedWith: readonly ErasedChat[];
  readonly #erasedWholeWith: readonly ErasedChat[];
  /** By conversation. In one trace, a name means the same conversation in every service. */
  readonly #claims = new Map<string | undefined, Claim[]>();
  readonly #erasedUsers = new Map<string, Cause>();
  readonly #usersByConversation = new Map<string | undefined, Set<string>>();
  readonly #onlyConversation: string | undefined;

  constructor(trace: KnownTrace, marks: RecentMarkers) {
    const { contextId, beganMs, records } = trace;
    this.#trace = trace;
    this.#nodes = treeOf(records);
    this.#erasedWith = marks.chatsOf(contextId);
    this.#erasedWholeWith = this.#erasedWith.filter(({ wholeTraces }) => wholeTraces.includes(contextId));
    for (const { conversation, record } of this.#nodes) {
      const users = this.#usersByConversation.getOrInsert(conversation, new Set());
      if (record.user !== undefined && users.size < usersMax) users.add(record.user);
    }
    const conversations = [...this.#usersByConversation.keys()].filter((each) => each !== undefined);
    this.#onlyConversation = conversations.length === 1 ? conversations[0] : undefined;
    this.#findClaims(marks, {
      contextId,
      beganMs,
      users: new Set(records.flatMap(({ user }) => user ?? [])),
      marks: new Set(records.flatMap(({ mark }) => mark ?? [])),
    });
  }

  judgement(): Judgement {
    const claims = [...this.#claims.values()].flat();
    const chats = [...this.#erasedWith, ...claims.map(({ chat }) => chat)];
    const isShared = chats.some((chat) => chat.isShared);
    const verdicts = new Map<Node, Verdict>();
    for (const node of this.#nodes)
      if ((node.conversation ?? node.outerUser) !== undefined) verdicts.set(node, this.#verdictOf(node));
    this.#addUnnamed(verdicts, isShared);
    const having = (verdict: Verdict): Set<RecordLinks> =>
      new Set(this.#nodes.filter((node) => verdicts.get(node) === verdict).map(({ record }) => record));
    return {
      late: having("late"),
      doubtful: having("doubtful"),
      users: [...new Set([...this.#erasedUsers.keys(), ...chats.flatMap(({ users }) => users)])].slice(
        0,
        usersMax,
      ),
      conversations: this.#conversationsOf(this.#nodes.filter((node) => verdicts.get(node) === "late")),
      cause: this.#erasedUsers.values().next().value ?? chats[0]?.cause,
      isShared,
    };
  }

  #conversationsOf(late: readonly Node[]): Map<string, Set<string>> {
    const lists = new Map<string, Set<string>>();
    for (const node of late) {
      const { list } = node.record;
      if (list === undefined) continue;
      for (const user of usersNear(node) ?? this.#usersBeside(node))
        if (this.#erasedUsers.has(user)) lists.getOrInsert(user, new Set()).add(list);
    }
    return lists;
  }

  #findClaims(marks: RecentMarkers, signs: TraceSigns): void {
    const { records } = this.#trace;
    const senders = new Map(records.map((record) => [`${record.user} ${record.service}`, record]));
    for (const { user, service } of senders.values()) {
      const erasure = user && marks.erasuresOf(user).find((each) => coversUser(each, service, signs));
      if (user && erasure) this.#erasedUsers.set(user, erasure);
    }
    for (const [list, record] of new Map(records.map((each) => [each.list, each]))) {
      if (list === undefined) continue;
      const name = chatNameOf(list);
      for (const chat of marks.chatsOf(digestOf(name))) {
        const hasTrace = [...chat.wholeTraces, ...chat.partTraces].includes(signs.contextId);
        const claim = hasTrace ? "certain" : matchOf(chat, list, signs);
        if (claim === undefined) continue;
        const claims = this.#claims.getOrInsert(namedBy(record), []);
        claims.push({ chat, isCertain: claim === "certain", isUnique: looksRandom(name) });
      }
    }
  }

  /** Takes a record that names a conversation or a user, or stands below one that does. */
  #verdictOf(node: Node): Verdict {
    const claims = this.#claims.get(node.conversation ?? this.#onlyConversation) ?? [];
    const isBelowErased = this.#trace.isErased(node.missingId);
    const mayHaveOwnUser =
      isBelowErased || (node.missingId !== "" && claims.some(({ chat }) => chat.isShared));
    const users = usersNear(node) ?? (mayHaveOwnUser ? [] : this.#usersBeside(node));
    if (users.length === 0) {
      if (isBelowErased && claims.length + this.#erasedWholeWith.length > 0) return "late";
      const verdicts = claims.map((claim) => this.#verdictWithoutUser(node, claim));
      if (this.#erasedWholeWith.some(({ isShared }) => !isShared)) return "late";
      return (["late", "doubtful"] as const).find((verdict) => verdicts.includes(verdict)) ?? "kept";
    }
    const owners = [
      ...(isBelowErased && node.conversation === undefined ? this.#erasedWith : this.#erasedWholeWith),
      ...claims.filter(({ isCertain }) => isCertain).map(({ chat }) => chat),
    ];
    const areAllOf = (chats: readonly ErasedChat[]): boolean =>
      users.every((user) => this.#erasedUsers.has(user) || chats.some((chat) => isUserOf(chat, user)));
    if (areAllOf(owners)) return "late";
    return areAllOf(claims.map(({ chat }) => chat)) ? "doubtful" : "kept";
  }

  /** Where traces name their users, a span that is still missing may name another. */
  #verdictWithoutUser({ missingId }: Node, { chat, isCertain, isUnique }: Claim): Verdict {
    const { beganMs } = this.#trace;
    if (beganMs < (chat.sinceMs ?? -Infinity) || beganMs >= (chat.untilMs ?? Infinity)) return "kept";
    const mayGetUser = chat.needsUser && (chat.isShared || (missingId !== "" && !isUnique));
    return isCertain && !mayGetUser ? "late" : "doubtful";
  }

  /** Returns the users that other branches of its conversation name. */
  #usersBeside({ conversation }: Node): string[] {
    const own = [...(this.#usersByConversation.get(conversation) ?? [])];
    const isAlone = own.length === 0 && this.#onlyConversation !== undefined;
    return isAlone ? [...(this.#usersByConversation.get(undefined) ?? [])] : own;
  }

  /** A record that names nobody goes with its descendants, or else with its parent, or else with the whole trace. */
  #addUnnamed(verdicts: Map<Node, Verdict>, isShared: boolean): void {
    const below = new Map<Node | undefined, Verdict | undefined>();
    for (const node of this.#nodes.toReversed())
      below.set(node.parent, mildest(below.get(node.parent), mildest(verdicts.get(node), below.get(node))));
    const isErasedWhole = this.#erasedWholeWith.length > 0;
    const ofTrace = mildest(below.get(undefined), isErasedWhole ? "late" : undefined);
    const isConcerned = this.#erasedWith.length > 0 || verdicts.values().some((each) => each !== "kept");
    const hasRoot = isErasedWhole || this.#nodes.some(({ missingId }) => missingId === "");
    const ofTop = ({ missingId }: Node): Verdict => {
      if (missingId === "") return ofTrace ?? "kept";
      if (this.#trace.isErased(missingId)) return "late";
      // Its missing parent may be a part of another conversation.
      return ofTrace === "late" && hasRoot && !isShared ? "late" : isConcerned ? "doubtful" : "kept";
    };
    for (const node of this.#nodes)
      if (!verdicts.has(node))
        verdicts.set(node, below.get(node) ?? (node.parent && verdicts.get(node.parent)) ?? ofTop(node));
  }
}

/** As in `SpanUsers`, the users around a conversation count only if it names none. */
function usersNear({ innerUser, outerUser, usersBelow }: Node): string[] | undefined {
  if (innerUser !== undefined) return [innerUser];
  if (usersBelow.size > 0) return [...usersBelow];
  return outerUser === undefined ? undefined : [outerUser];
}

function isUserOf({ users, isShared }: ErasedChat, user: string): boolean {
  return users.includes(user) || (users.length === 0 && !isShared);
}

/** What is common to a late record and another one stays. */
function mildest(one: Verdict | undefined, other: Verdict | undefined): Verdict | undefined {
  return (["kept", "doubtful", "late"] as const).find((verdict) => verdict === one || verdict === other);
}
