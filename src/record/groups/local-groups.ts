import type { Clock } from "../../core/ports.ts";
import type { GroupJoin, Groups, GroupSeat, GroupServer, GroupView } from "./groups-port.ts";
import {
  type Delivery,
  type GroupMember,
  type GroupMessage,
  type GroupSink,
  GroupTable,
  tooManySeats,
} from "./groups.ts";

export interface LocalGroupsOptions {
  /** This server, as clients reach it. */
  readonly self: () => Pick<GroupServer, "nodeId" | "name" | "rpcAddress" | "httpAddress">;
  readonly clock: Pick<Clock, "nowNs">;
  /** How many watch a context on this node. */
  readonly watchersOf: (contextId: string) => number;
}

/** The groups of a node that is at home to all of its contexts: those who joined here. */
export class LocalGroups implements Groups {
  readonly #options: LocalGroupsOptions;
  readonly #table = new GroupTable<GroupSink>();

  constructor(options: LocalGroupsOptions) {
    this.#options = options;
  }

  async join(request: GroupJoin, sink: GroupSink): Promise<GroupSeat> {
    const { contextId, ...rest } = request;
    const { memberId } = request;
    const member: GroupMember = {
      ...rest,
      nodeId: this.#options.self().nodeId,
      joinedAtNs: this.#options.clock.nowNs(),
    };
    const { delivery, replaced } = this.#table.join(contextId, sink, member);
    // Before anything else can happen to the group.
    sink.event({ kind: "joined", members: this.#table.members(contextId) });
    deliver(delivery);
    replaced?.ended(tooManySeats());
    return { leave: () => deliver(this.#table.leave(contextId, sink, memberId)) };
  }

  async view(contextId: string): Promise<GroupView> {
    const { nodeId, name, rpcAddress, httpAddress } = this.#options.self();
    const watchers = this.#options.watchersOf(contextId);
    return {
      members: this.#table.members(contextId),
      servers: [{ nodeId, name, rpcAddress, httpAddress, state: "alive", isHome: true }],
      watchers: watchers === 0 ? [] : [{ nodeId, name, watchers, error: undefined }],
    };
  }

  async broadcast(contextId: string, message: GroupMessage): Promise<number> {
    const { delivery, members } = this.#table.broadcast(contextId, message);
    deliver(delivery);
    return members;
  }
}

function deliver(delivery: Delivery<GroupSink> | undefined): void {
  if (delivery === undefined) return;
  for (const sink of delivery.links) sink.event(delivery.event);
}
