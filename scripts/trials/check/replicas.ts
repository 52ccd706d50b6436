/** All holders end with the same bytes. */

import type { FinalCopy, History, Observed } from "./history.ts";
import { prefixRoots } from "./prefix-roots.ts";
import { contextsOf, few, referenceOf } from "./reference.ts";

/** Copies of one context that are not equal. */
export function copiesDiffer(history: History): readonly string[] {
  const found = contextsOf(history).flatMap((contextId) => {
    const reference = referenceOf(history, contextId);
    if (reference === undefined) return [`${contextId}: no node has a copy`];
    return history.finals
      .filter((copy) => copy.contextId === contextId && copy !== reference)
      .flatMap((copy) => differences(reference, copy));
  });
  return few(found);
}

function differences(reference: FinalCopy, copy: FinalCopy): readonly string[] {
  const what = `${copy.contextId}: ${copy.node} and ${reference.node} differ`;
  const at = reference.entries.findIndex(
    ({ contentHash, id }, i) => copy.entries[i]?.contentHash !== contentHash || copy.entries[i].id !== id,
  );
  const sizes = `${copy.entries.length} and ${reference.entries.length} entries`;
  if (at >= 0) return [`${what} from sequence ${at + 1} on (${sizes})`];
  if (copy.root !== reference.root) return [`${what} in their roots, ${copy.root} and ${reference.root}`];
  return [];
}

/** Copies whose sequences are not 1, 2, 3, ... */
export function gapsInCopies({ finals }: Observed): readonly string[] {
  const found = finals.flatMap(({ node, contextId, entries }) => {
    const wrong = entries.find(({ sequence }, i) => sequence !== i + 1);
    return wrong === undefined
      ? []
      : [`${contextId} at ${node}: sequence ${wrong.sequence} is not one above the one before`];
  });
  return few(found);
}

/** Roots that nodes give and that are not those of the entries they have. */
export function wrongRoots({ finals }: Observed): readonly string[] {
  const found = finals.flatMap(({ node, contextId, entries, root }) => {
    if (root === undefined) return entries.length === 0 ? [] : [`${contextId} at ${node}: it gives no root`];
    return root === prefixRoots(entries)(entries.length)
      ? []
      : [`${contextId} at ${node}: the root ${root} is not that of its ${entries.length} entries`];
  });
  return few(found);
}

/** Under majority and all: signed roots that are not those of the final history at their size. */
export function forkedCheckpoints(history: History): readonly string[] {
  const found = contextsOf(history).flatMap((contextId) => {
    const entries = referenceOf(history, contextId)?.entries ?? [];
    const rootAt = prefixRoots(entries);
    const signed = history.checkpoints.filter((each) => each.contextId === contextId);
    const distinct = new Map(signed.map((each) => [`${each.treeSize} ${each.root}`, each]));
    return [...distinct.values()].flatMap(({ node, treeSize, root }) => {
      const what = `${contextId}: ${node} signed size ${treeSize} with the root ${root},`;
      const now = rootAt(treeSize);
      if (now === undefined) return [`${what} but there are ${entries.length} entries`];
      return now === root ? [] : [`${what} which is ${now} now`];
    });
  });
  return few(found);
}
