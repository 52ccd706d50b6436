/**
 * The id of a conversation has its service, but not its project. So applications that differ only in their project share an id.
 *
 * @module
 */

import type { Caveat } from "../../caveat.ts";
import type { Span } from "./trace.ts";

const mixedProjects: Caveat = {
  kind: "missing",
  text: "applications that differ only in openinference.project.name share this conversation's id: give each its own OTEL_SERVICE_NAME",
  affectsSums: false,
};

export function caveatsOfProjects(spans: readonly Span[]): Caveat[] {
  const roots = spans.filter(({ parent, project }) => parent === undefined && project !== undefined);
  const services = [...Map.groupBy(roots, ({ service }) => service).values()];
  return services.some((own) => own.some(({ project }) => project !== own[0]?.project))
    ? [mixedProjects]
    : [];
}
