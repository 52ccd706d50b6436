import type { JSX } from "preact";
import { useLoaded } from "../shell/loading.ts";
import { Text } from "../shell/parts.tsx";
import { contextLink, pageLink, searchLink } from "../shell/router.ts";
import { ledger, may } from "../shell/server.ts";
import { defaultPrefix, segmentOf } from "./links.ts";

/** The default prefixes of the adapters that name a context by the conversation's id alone. */
const adapterPrefixes = ["langgraph/", "openai/", "pydantic/conversations/"];

interface LinksProps {
  readonly conversation: string;
  /** Of the traces. */
  readonly prefix: string;
  readonly service: string;
}

/** Links the contexts that hold a conversation's messages. Offers searches if none is found. */
export function ConversationLinks(props: LinksProps): JSX.Element | null {
  const { conversation, prefix, service } = props;
  const { value, problem } = useLoaded(
    (signal) => contextsOf(props, signal),
    [conversation, prefix, service],
  );
  if (value === undefined && problem === undefined) return null;
  const ids = value ?? [];
  return (
    <p class="row conversation-links">
      Messages of this conversation:
      {ids.map((id) => (
        <a key={id} href={contextLink(id)}>
          <Text of={id} />
        </a>
      ))}
      {ids.length === 0 && (
        <>
          <a href={searchLink({ q: conversation })}>Search for its id</a>
          <a href={pageLink("contexts", { filter: conversation, order: "recent" })}>Contexts with its id</a>
        </>
      )}
    </p>
  );
}

async function contextsOf(
  { conversation, prefix, service }: LinksProps,
  signal: AbortSignal,
): Promise<string[]> {
  const tenant = prefix.endsWith(defaultPrefix) ? prefix.slice(0, -defaultPrefix.length) : "";
  const candidates = [
    ...(service === "" ? [] : [`${prefix}${segmentOf(service)}/`]),
    ...adapterPrefixes.map((adapter) => tenant + adapter),
  ]
    .map((folder) => folder + segmentOf(conversation))
    .filter((id) => may(`read:${id}`));
  const firsts = await Promise.all(
    candidates.map((id) => Array.fromAsync(ledger.list({ prefix: id, limit: 1, signal }))),
  );
  return candidates.filter((id, at) => firsts[at]?.[0]?.contextId === id);
}
