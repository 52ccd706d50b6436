import type { Backoff } from "../core/backoff.ts";

export type { Backoff };

/** Short enough to find a server that is there for a moment only, between two restarts. */
export const defaultBackoff: Backoff = { firstMs: 100, maxMs: 1000 };
