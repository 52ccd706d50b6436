import { expectedRoot } from "../../test/support/expected-tree.ts";

/** Returns what gives the RFC 6962 root over the first leaves, or undefined if there are fewer; not with the code of the ledger. */
export function prefixRoots(leaves: readonly string[]): (size: number) => string | undefined {
  const known = new Map<string, Uint8Array>();
  const rootOf = (from: number, size: number): Uint8Array => {
    if (size < 2)
      return expectedRoot(leaves.slice(from, from + size).map((leaf) => Uint8Array.fromBase64(leaf)));
    const left = 2 ** (31 - Math.clz32(size - 1));
    const root =
      known.get(`${from}+${size}`) ?? expectedRoot([rootOf(from, left), rootOf(from + left, size - left)]);
    known.set(`${from}+${size}`, root);
    return root;
  };
  return (size) => (size > leaves.length ? undefined : rootOf(0, size).toBase64());
}
