/**
 * The projects of Phoenix. The receiver keeps them apart, but servers up to 0.7.0 stored all projects of a service under its name.
 *
 * @module
 */

import type { Caveat } from "../../caveat.ts";
import type { Span } from "./trace.ts";

const mixedProjects: Caveat = {
  kind: "missing",
  text: "applications that differ only in openinference.project.name share this conversation's id, as servers up to 0.7.0 stored them",
  affectsSums: false,
};

export function caveatsOfProjects(spans: readonly Span[]): Caveat[] {
  const roots = spans.filter(({ parent, project }) => parent === undefined && project !== undefined);
  const services = [...Map.groupBy(roots, ({ service }) => service).values()];
  return services.some((own) => own.some(({ project }) => project !== own[0]?.project))
    ? [mixedProjects]
    : [];
}
