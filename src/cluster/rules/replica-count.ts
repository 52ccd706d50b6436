/** How many contexts with the same holders one node has a copy of. */
export interface HolderGroup {
  readonly holders: readonly string[];
  readonly contexts: number;
}

export interface ReplicaCount {
  readonly contexts: number;
  /** Those of them that have as many replicas as they should. */
  readonly replicated: number;
}

/**
 * Adds up what nodes have counted, by node id. A replica counts only if its own node has counted it, is one of `staying`, and names
 * no holder without an answer: a lost holder raises the majority, so that no further node may fail. Nodes count at slightly different
 * times, so a context whose holders change meanwhile may be counted twice.
 */
export function countReplicas(
  answers: ReadonlyMap<string, readonly HolderGroup[]>,
  staying: readonly string[],
  replicas: number,
): ReplicaCount {
  const groups = new Map<string, Map<string, ReplicaCount>>();
  for (const [nodeId, own] of answers) {
    for (const { holders, contexts } of own) {
      const answering = holders.filter((holder) => answers.has(holder));
      const counts = staying.includes(nodeId) && answering.length === holders.length;
      const byNode = groups.getOrInsertComputed(answering.toSorted().join(), () => new Map());
      const before = byNode.get(nodeId) ?? { contexts: 0, replicated: 0 };
      const replicated = before.replicated + (counts ? contexts : 0);
      byNode.set(nodeId, { contexts: before.contexts + contexts, replicated });
    }
  }
  const total = { contexts: 0, replicated: 0 };
  for (const byNode of groups.values()) {
    const each = [...byNode.values()];
    total.contexts += Math.max(...each.map(({ contexts }) => contexts));
    total.replicated += each.map(({ replicated }) => replicated).toSorted((a, b) => b - a)[replicas - 1] ?? 0;
  }
  return total;
}
