import type { Locations } from "./locations.ts";
import type { OpenContexts } from "./open-contexts.ts";
import type { ReplicationCounts } from "./counts.ts";
import type { ReplicationParts } from "./parts.ts";

/** What the parts of replication share. */
export interface ReplicationInside extends ReplicationParts {
  readonly contexts: Pick<OpenContexts, "open" | "use">;
  readonly locations: Pick<Locations, "find">;
  readonly counts: ReplicationCounts;
}
