import { expectedRoot } from "../../../test/support/expected-tree.ts";
import type { Seen } from "./history.ts";

/** Returns what gives the RFC 6962 root over the first entries, or undefined if there are fewer; not with the code of the ledger. */
export function prefixRoots(entries: readonly Seen[]): (size: number) => string | undefined {
  const known = new Map<string, Uint8Array>();
  const rootOf = (from: number, size: number): Uint8Array => {
    if (size < 2)
      return expectedRoot(
        entries.slice(from, from + size).map(({ contentHash }) => Uint8Array.fromBase64(contentHash)),
      );
    const left = 2 ** (31 - Math.clz32(size - 1));
    const root =
      known.get(`${from}+${size}`) ?? expectedRoot([rootOf(from, left), rootOf(from + left, size - left)]);
    known.set(`${from}+${size}`, root);
    return root;
  };
  return (size) => (size > entries.length ? undefined : rootOf(0, size).toBase64());
}
