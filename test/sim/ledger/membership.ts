import type { JoinPhase, Member } from "../../../src/cluster/membership/member.ts";
import type { RosterMember } from "../../../src/cluster/store/tables.ts";
import { defined } from "../../../src/core/defined.ts";

/** One machine of a simulated cluster: which number it has, and the id of the node whose disk is in it. */
export interface Place {
  readonly machine: number;
  readonly nodeId: string;
}

/** What a node says of itself. */
export interface Said {
  readonly canWrite: boolean;
  readonly keepsAlone: boolean;
  readonly isLeaving: boolean;
  readonly placedAmong: string | undefined;
  readonly protocolMax: number | undefined;
}

/** Of a node that has never run. */
export const nothingSaid: Said = {
  canWrite: true,
  keepsAlone: true,
  isLeaving: false,
  placedAmong: undefined,
  protocolMax: undefined,
};

/** Who takes part in the cluster, and who takes whom for alive. Machines are numbered from 0 in the order they are added. */
export interface Membership {
  /** Adds a machine on which nothing runs. */
  add(nodeId: string): number;
  /** A process starts, and looks for those that run. `changed` is called whenever it sees something else. */
  start(machine: number, said: Said, changed: () => void): void;
  crash(machine: number): void;
  /** The node says good-bye for good. Its process goes on until it is crashed. */
  leave(machine: number): void;
  /** Nothing happens to the process for a while. */
  hold(machine: number, forMs: number): void;
  /** Nothing goes from one machine to another until the returned function is called. */
  cut(from: number, to: number): () => void;
  /** The node says something else of itself. */
  tell(machine: number, said: Said): void;
  members(machine: number): readonly Member[];
  /** Everybody who joined and has not left, as the disk of the machine has it. Another array after each change. */
  roster(machine: number): readonly RosterMember[];
  /** The nodes that the running process has taken off its roster. */
  former(machine: number): ReadonlyMap<string, number>;
  hasExchanged(machine: number): boolean;
  /** What somebody sees may change for no good reason. */
  disturb(): void;
  /** Nothing is lost any more. */
  heal(): void;
}

export function memberOf(
  { machine, nodeId }: Place,
  {
    state,
    isSelf,
    phase = "joined",
    ...said
  }: Pick<Member, "state" | "isSelf"> & Said & { phase?: JoinPhase | undefined },
): Member {
  const name = `node-${machine}`;
  const tags = { nodeId, phase, ...defined(said) };
  const rest = { gossipAddress: name, incarnation: 0, stateSinceMs: 0, tags };
  return { name, state, isSelf, ...rest };
}

export function rosterMemberOf({ machine, nodeId }: Place, keepsAlone: boolean): RosterMember {
  const name = `node-${machine}`;
  return {
    nodeId,
    name,
    gossipAddress: name,
    rpcAddress: undefined,
    keepsAlone,
    firstSeenMs: 0,
    lastAliveMs: 0,
  };
}
