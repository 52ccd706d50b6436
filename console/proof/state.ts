export interface ProofState {
  readonly kind: "unchecked" | "hashed" | "signed" | "erased" | "erased, unchecked" | "does not match";
  /** Whole sentences, which may quote the server. */
  readonly reason: string;
}

/** The server has sent something that cannot be true. */
export class Mismatch extends Error {}
