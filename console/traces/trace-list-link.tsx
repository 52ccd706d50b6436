import type { JSX } from "preact";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { tracesLink } from "../shell/router.ts";
import { listQuery, nameOf, tracePrefixOf } from "./links.ts";

interface LinkProps {
  readonly contextId: string;
  readonly entries: readonly Entry[];
}

/** In the context of a service or conversation, leads to the list of its traces. Its entries tell the prefix. */
export function TraceListLink({ contextId, entries }: LinkProps): JSX.Element | null {
  const listing = entries.find(({ key }) => key === "trace")?.payload.subarray(0, 4096);
  const prefix = tracePrefixOf(/^\{"context":"([^"]+)"/.exec(new TextDecoder().decode(listing))?.[1] ?? "");
  if (prefix === undefined || !contextId.startsWith(prefix)) return null;
  const [service = "", conversation] = contextId.slice(prefix.length).split("/").map(nameOf);
  return (
    <a class="button" href={tracesLink(listQuery(prefix, service, conversation))}>
      Show traces
    </a>
  );
}
