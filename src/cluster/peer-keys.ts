import type { Clock } from "../core/ports.ts";
import type { LogKeys } from "../record/proofs/integrity.ts";
import { parseNodeOrigin } from "../core/tlog/origin.ts";
import { parseNote } from "../core/tlog/signed-note.ts";
import { signerName } from "../core/tlog/verifier-key.ts";
import type { ClusterNode } from "./cluster-node.ts";
import { type AskedCall, askNode } from "./forwarding/call-codecs.ts";
import { askedCheckpoint, askedKeys } from "./forwarding/cluster-integrity.ts";
import type { Cluster } from "./membership/cluster.ts";
import { isHere } from "./membership/member.ts";

const answerMs = 5000;
/** Anybody may call a witness, and is not to make nodes call each other as often. */
const keptMs = 2000;

/** Returns what tells the keys that sign another node's log of logs, by its origin. The node is asked, on the link that only members have. */
export function peerKeysOf(
  cluster: Cluster,
  node: ClusterNode,
  clock: Clock,
): (origin: string) => Promise<readonly string[]> {
  const asked = new Map<string, Promise<LogKeys>>();
  const call = async <Output>(
    nodeId: string,
    question: AskedCall<{ nodeLog: true }, Output>,
  ): Promise<Output> =>
    await askNode(node.running.relays, nodeId, question, { nodeLog: true }, { timeoutMs: answerMs });
  const ask = async (nodeId: string): Promise<LogKeys> => {
    try {
      const [{ keys }, { note, origin }] = await Promise.all([
        call(nodeId, askedKeys),
        call(nodeId, askedCheckpoint),
      ]);
      // A retired key may have leaked.
      const signers = parseNote(note).signatures.map((signature) => `${signerName(signature)}+`);
      return { origin, keys: keys.filter((key) => signers.some((signer) => key.startsWith(signer))) };
    } finally {
      clock.after(keptMs, () => asked.delete(nodeId));
    }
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
