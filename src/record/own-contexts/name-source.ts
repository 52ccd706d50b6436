import type { NameTable } from "../../core/attribute-names.ts";

/** The operator's own attribute names, as a server knows them. */
export interface NameSource {
  /** Never rejects: while the names cannot be read, it returns the last that it knew. */
  load(): Promise<NameTable>;
}
