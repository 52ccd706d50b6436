import type { JSX } from "preact";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { tracesLink } from "../shell/router.ts";
import { listQuery, nameOf, tracePrefixOf } from "./links.ts";

interface LinkProps {
  readonly contextId: string;
  /** Of any trace that the context lists. It tells the prefix. */
  readonly traceId: string | undefined;
}

/** In the context of a service or conversation, leads to the list of its traces. */
export function TraceListLink({ contextId, traceId = "" }: LinkProps): JSX.Element | null {
  const prefix = tracePrefixOf(traceId);
  if (prefix === undefined || !contextId.startsWith(prefix)) return null;
  const [service = "", conversation] = contextId.slice(prefix.length).split("/").map(nameOf);
  return (
    <a class="button" href={tracesLink(listQuery(prefix, service, conversation))}>
      Show traces
    </a>
  );
}

export function listedTraceOf(entries: readonly Entry[]): string | undefined {
  const listing = entries.find(({ key }) => key === "trace")?.payload.subarray(0, 4096);
  return /^\{"context":"([^"]+)"/.exec(new TextDecoder().decode(listing))?.[1];
}
