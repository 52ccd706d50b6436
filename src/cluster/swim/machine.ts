import type { MemberChangeKind, MemberState } from "../membership/member.ts";
import type { Endpoint } from "./endpoint.ts";
import type { Keyring } from "./wire/keyring.ts";

/** Names a stream. Those that this node opens are positive and named by Swim; its driver names others with negative numbers. */
export type StreamId = number;

/** A timer is a value: whoever runs the clock gives it back when its time has come. Old ones are recognised. */
export interface Timer {
  readonly kind:
    | "probe"
    | "probe-timeout"
    | "probe-end"
    | "relay-timeout"
    | "suspicion"
    | "gossip"
    | "push-pull"
    | "reconnect"
    | "departure";
  /** What it is about: a sequence number or a member. */
  readonly id: number;
  /** Tells timers of one kind and id apart. */
  readonly token: number;
}

/** Everything that can happen to a node. Bytes belong to the receiver from then on. */
export type Input =
  /** First of all, and once. */
  | { readonly kind: "start" }
  | { readonly kind: "packet"; readonly from: Endpoint; readonly bytes: Uint8Array }
  | { readonly kind: "timer"; readonly timer: Timer }
  /** Another node has connected. */
  | { readonly kind: "stream-opened"; readonly stream: StreamId; readonly from: Endpoint }
  | { readonly kind: "stream-data"; readonly stream: StreamId; readonly bytes: Uint8Array }
  /** The last input about a stream, unless Swim closed it: it could not be opened, ended, broke, or took too long. */
  | { readonly kind: "stream-ended"; readonly stream: StreamId; readonly error: string | undefined }
  /** Nothing ran for so long, in which acks may have come and not been read. */
  | { readonly kind: "stalled"; readonly forMs: number }
  /** Exchange the whole state with the node at `to`; a `join-ended` effect with this `request` follows. */
  | { readonly kind: "join"; readonly to: Endpoint; readonly request: number }
  /** The places to reconnect to as long as no member is there; in place of those given before. */
  | { readonly kind: "seeds"; readonly seeds: readonly Endpoint[] }
  /** A member of an earlier life of this node: dead until it shows itself, and looked for like others that died. */
  | {
      readonly kind: "remember";
      readonly name: string;
      readonly endpoint: Endpoint;
      readonly meta: Uint8Array;
    }
  /** Say good-bye for good; a `departed` effect follows. */
  | { readonly kind: "leave" }
  /** Say that this process ends, and may come back; a `departed` effect follows. */
  | { readonly kind: "stop" }
  /** Take a dead member for one that left. Throws LedgerError if there is none of the name, or it is not dead. */
  | { readonly kind: "forget"; readonly name: string }
  /** What this node says about itself has changed. */
  | { readonly kind: "meta"; readonly meta: Uint8Array }
  | { readonly kind: "keyring"; readonly keyring: Keyring }
  /** Bytes of the application for every member, by gossip. Throws LedgerError if they are too many. */
  | { readonly kind: "broadcast"; readonly bytes: Uint8Array }
  /** Bytes of the application for one member, over a stream. Throws LedgerError if there is no such member. */
  | { readonly kind: "send-user"; readonly to: string; readonly bytes: Uint8Array };

/** Something for the operator's log. */
export type Notice =
  /** Two nodes use one name: the address that is known, and the one that was refused. */
  | {
      readonly kind: "name-conflict";
      readonly name: string;
      readonly known: Endpoint;
      readonly other: Endpoint;
    }
  /** Somebody said this node is suspect, dead or gone, or something else about it that is not so; it was contradicted. */
  | {
      readonly kind: "refuted";
      readonly said: "suspect" | "dead" | "left" | "alive";
      readonly by: string;
    }
  /** A node speaks versions that some member does not understand; nothing of its state was taken. */
  | { readonly kind: "versions-refused"; readonly reason: string }
  /** A node cannot be a member together with this one: `reason` as `SwimOptions.refuses` has it. */
  | { readonly kind: "member-refused"; readonly name: string; readonly reason: string }
  /** A probe over UDP got no answer, one over TCP did: UDP may be blocked. */
  | { readonly kind: "udp-unanswered"; readonly member: string }
  /** A packet or stream was not read: `refusal` as in the counters. */
  | { readonly kind: "refused"; readonly from: Endpoint; readonly refusal: string };

/** What a node wants done, in order. */
export type Effect =
  | { readonly kind: "send"; readonly to: Endpoint; readonly bytes: Uint8Array }
  /** Connect, and send. Inputs about `stream` follow; `stream-ended` at the latest after `timeoutMs`. */
  | {
      readonly kind: "open-stream";
      readonly stream: StreamId;
      readonly to: Endpoint;
      readonly bytes: Uint8Array;
      readonly timeoutMs: number;
    }
  | { readonly kind: "write-stream"; readonly stream: StreamId; readonly bytes: Uint8Array }
  /** Send what was written, and close. No input about `stream` is wanted any more. */
  | { readonly kind: "close-stream"; readonly stream: StreamId }
  | { readonly kind: "set-timer"; readonly timer: Timer; readonly afterMs: number }
  | { readonly kind: "member"; readonly change: MemberChangeKind; readonly member: MemberView }
  | { readonly kind: "notice"; readonly notice: Notice }
  /** The exchange that a join asked for has ended; `error` is undefined if the states are merged. */
  | {
      readonly kind: "join-ended";
      readonly request: number;
      readonly error: string | undefined;
      /** Members that the other node told of, itself included. */
      readonly members: number;
      /** Set if the other node, or one it told of, cannot be a member together with this one: `error` is why. */
      readonly isRefused?: true;
    }
  /** A node was asked for its state, which was merged: what it knew is known here. */
  | {
      readonly kind: "exchanged";
      /** Where it was asked. */
      readonly at: Endpoint;
      /** What it says about itself. */
      readonly meta: Uint8Array;
    }
  | { readonly kind: "user-message"; readonly bytes: Uint8Array; readonly reliable: boolean }
  /** The good-bye has gone round, or as far as it goes. */
  | { readonly kind: "departed" };

/** A member as one node sees it, copied out of its table. */
export interface MemberView {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly meta: Uint8Array;
  readonly versions: Uint8Array;
  readonly incarnation: number;
  readonly state: MemberState;
  readonly isSelf: boolean;
}

/** What a gossip driver drives: `Swim`, or something that behaves like it. */
export interface Machine {
  /** Returns what is to be done, in order. `nowMs` never goes back, and stands still while the event loop does. */
  handle(input: Input, nowMs: number): readonly Effect[];
}
