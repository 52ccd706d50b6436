import type { JSX } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { useLoaded } from "../shell/loading.ts";
import { Heading, Problem } from "../shell/parts.tsx";
import { address, contextLink, go, parameter } from "../shell/router.ts";
import { readView } from "../shell/server.ts";
import { tracePrefixOf } from "../traces/links.ts";
import { parseSequence } from "./jump.ts";

/** Replaces the address of `conversationLink` by that of the page which shows the message. */
export function MemberPage({ contextId }: { readonly contextId: string }): JSX.Element {
  const at = parseSequence(address.value.hash);
  const words = parameter("words");
  const { value: link, problem } = useLoaded(
    async (signal) => {
      // Every other member has its messages on its own page, which leads to the main context.
      if (tracePrefixOf(contextId) === undefined) return contextLink(contextId, at, { words });
      const id = (await readView(contextId, { idOnly: true }, signal)).summary?.id;
      if (!id) return contextLink(contextId, at);
      return contextLink(id, at, { view: "conversation", trace: contextId, words });
    },
    [contextId],
  );
  useLayoutEffect(() => {
    if (link !== undefined) go(link, "replaceState");
  }, [link]);
  return (
    <>
      <Heading title={problem ? "The conversation cannot be opened" : "Opening the conversation…"} />
      <Problem text={problem} />
      {problem && <a href={contextLink(contextId, at)}>Show the trace</a>}
    </>
  );
}
