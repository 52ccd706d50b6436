import type { Clock } from "../core/ports.ts";
import type { LogKeys } from "../proofs/integrity.ts";
import { parseNodeOrigin } from "../proofs/tlog/origin.ts";
import type { ClusterNode } from "./cluster-node.ts";
import { askedKeys } from "./forwarding/cluster-integrity.ts";
import type { Cluster } from "./membership/cluster.ts";
import { isHere } from "./membership/member.ts";

const answerMs = 2000;
/** Anybody may call a witness, and is not to make nodes call each other as often. */
const keptMs = 1000;

/** Returns what tells the keys of another node's log of logs by its origin. The node is asked, on the link that only members have. */
export function peerKeysOf(
  cluster: Cluster,
  node: ClusterNode,
  clock: Clock,
): (origin: string) => Promise<readonly string[]> {
  const asked = new Map<string, Promise<LogKeys>>();
  const ask = async (nodeId: string): Promise<LogKeys> => {
    clock.after(keptMs, () => asked.delete(nodeId));
    const request = { hops: 1, method: askedKeys.method, body: askedKeys.encode({ nodeLog: true }) };
    const { body } = await node.running.relays.call(nodeId, "forward", request, { timeoutMs: answerMs });
    return askedKeys.decodeAnswer(body);
  };
  return async (origin) => {
    const logName = parseNodeOrigin(origin)?.logName;
    const named = cluster.members().filter(({ isSelf, tags }) => !isSelf && tags.logName === logName);
    const nodeId = (named.find(isHere) ?? named[0])?.tags.nodeId;
    if (logName === undefined || nodeId === undefined) return [];
    const known = await asked.getOrInsertComputed(nodeId, ask);
    return known.origin === origin ? known.keys : [];
  };
}
