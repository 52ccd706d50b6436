import type { ReplicationParts } from "../../../src/cluster/replication/parts.ts";
import type { Replication } from "../../../src/cluster/replication/replication.ts";
import { compareEpochs } from "../../../src/cluster/rules/epoch.ts";
import { copiesRequired } from "../../../src/core/write-copies.ts";
import type { GetRequest } from "../../../src/record/ledger/ledger-api.ts";
import type { Ledger } from "../../../src/record/ledger/ledger.ts";
import { kept } from "../../cluster/store/cluster-commit.ts";
import type { Disk } from "./disk.ts";

interface ReadingNode {
  readonly replication: Replication;
  readonly parts: Pick<ReplicationParts, "view" | "rules">;
}

export interface TrackedRead {
  readonly request: GetRequest;
  readonly asked: ReadingNode;
  /** The name of the node whose copy was read last. */
  servedBy: string | undefined;
  /** One of the manual's exceptions applied when a copy was read. */
  mayBeStale: boolean;
}

/** A read is recognised at any node by its byte limit, which is too high to cut an answer. */
const firstMaxBytes = 500_000;

/** Follows reads to the copy that answers them, and notes whether the manual lets them miss the newest entries. */
export class ReadBook {
  readonly #disks: () => readonly Disk[];
  readonly #reads = new Map<number, TrackedRead>();

  constructor(disks: () => readonly Disk[]) {
    this.#disks = disks;
  }

  /** Returns a read of a whole context, which is to be sent to `asked`. */
  begin(contextId: string, asked: ReadingNode): TrackedRead {
    const maxBytes = firstMaxBytes + this.#reads.size;
    const request = {
      contextId,
      key: "",
      afterSequence: 0n,
      limit: 0,
      maxBytes,
      minSequence: 0n,
      resumeToken: new Uint8Array(),
    };
    const read = { request, asked, servedBy: undefined, mayBeStale: false };
    this.#reads.set(maxBytes, read);
    return read;
  }

  /** Returns a ledger whose answers to such reads are noted. */
  watching(ledger: Ledger, node: ReadingNode): Ledger {
    const get: Ledger["get"] = async (request, ...rest) => {
      const [answer] = await Promise.all([ledger.get(request, ...rest), this.#note(request, node)]);
      return answer;
    };
    return new Proxy(ledger, {
      get: (target, name): unknown => (name === "get" ? get : Reflect.get(target, name)),
    });
  }

  async #note({ contextId, maxBytes }: GetRequest, node: ReadingNode): Promise<void> {
    const read = this.#reads.get(maxBytes);
    if (read === undefined) return;
    const { view } = node.parts;
    read.servedBy = view.nameOf(view.selfId);
    read.mayBeStale ||= await this.#isReplacedLeader(node, contextId);
    // A node without a copy must not say that the context is empty, however few nodes it sees.
    if ((await node.replication.open(contextId)).latest === 0) return;
    read.mayBeStale ||= (await seesTooFew(node, contextId)) || (await seesTooFew(read.asked, contextId));
  }

  async #isReplacedLeader({ replication }: ReadingNode, contextId: string): Promise<boolean> {
    const { lead } = await replication.open(contextId);
    if (lead === undefined) return false;
    const replicas = await Promise.all(
      this.#disks().map(({ contents }) => kept(contents).replica(contextId)),
    );
    return replicas.some(
      (replica) =>
        replica !== undefined &&
        replica.accepted.nodeId !== lead.epoch.nodeId &&
        compareEpochs(replica.accepted, lead.epoch) > 0,
    );
  }
}

async function seesTooFew(
  { replication, parts: { view, rules } }: ReadingNode,
  contextId: string,
): Promise<boolean> {
  const holders = await replication.holdersOf(contextId);
  const able = holders.filter((nodeId) => view.isAlive(nodeId) && view.canWrite(nodeId));
  return !view.hasExchanged || able.length < copiesRequired(rules.writeCopies, holders.length);
}
