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
 * Adds up what nodes have counted, by node id. A replica counts only if its own node has counted it, and is one of `staying`. Nodes
 * count at slightly different times, so a context whose holders change meanwhile may be counted twice.
 */
export function countReplicas(
  answers: ReadonlyMap<string, readonly HolderGroup[]>,
  staying: readonly string[],
  replicas: number,
): ReplicaCount {
  const groups = new Map<string, Map<string, number>>();
  for (const [nodeId, own] of answers) {
    for (const { holders, contexts } of own) {
      const name = holders
        .filter((holder) => answers.has(holder))
        .toSorted()
        .join();
      const byNode = groups.getOrInsertComputed(name, () => new Map());
      byNode.set(nodeId, (byNode.get(nodeId) ?? 0) + contexts);
    }
  }
  const total = { contexts: 0, replicated: 0 };
  for (const byNode of groups.values()) {
    const kept = [...byNode].flatMap(([nodeId, contexts]) => (staying.includes(nodeId) ? contexts : []));
    total.contexts += Math.max(...byNode.values());
    total.replicated += kept.toSorted((a, b) => b - a)[replicas - 1] ?? 0;
  }
  return total;
}
