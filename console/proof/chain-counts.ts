import type { ProvenChain } from "../../src/client/chain.ts";
import { counted } from "../shell/format.ts";

/** Returns `3 entries in 2 contexts, 1 erased`. */
export function chainCounts({ entries, erased, unproven, contexts }: ProvenChain): string {
  const of = ({ length }: readonly unknown[], one: string, many = one): string => counted(length, one, many);
  return [
    `${of(entries, "entry", "entries")} in ${of(contexts, "context", "contexts")}`,
    ...(erased.length === 0 ? [] : [of(erased, "erased")]),
    ...(unproven.length === 0 ? [] : [of(unproven, "unproven")]),
  ].join(", ");
}
