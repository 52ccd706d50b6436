export interface ProofState {
  readonly kind: "unchecked" | "hashed" | "signed" | "erased" | "erased, unchecked" | "does not match";
  /** Whole sentences, which may quote the server. */
  readonly reason: string;
}

/** The least trustworthy first. */
const order: readonly ProofState["kind"][] = [
  "does not match",
  "unchecked",
  "erased, unchecked",
  "hashed",
  "erased",
  "signed",
];

/** Returns the state of something that is made of two entries. */
export function weaker(one: ProofState, other: ProofState): ProofState {
  return order.indexOf(other.kind) < order.indexOf(one.kind) ? other : one;
}

/** The server has sent something that cannot be true. */
export class Mismatch extends Error {}
