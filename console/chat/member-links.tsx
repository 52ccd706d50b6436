/**
 * Leads between the contexts of a conversation that an adapter has stored: to its subagents and histories, and back.
 *
 * @module
 */

import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { clientPort } from "../../src/readers/client-port.ts";
import type { ConversationPort, Member } from "../../src/readers/conversation.ts";
import { conversationIdOf, membersOf } from "../../src/readers/members.ts";
import { type Loaded, useLoaded } from "../shell/loading.ts";
import { Problem, Text } from "../shell/parts.tsx";
import { contextLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { nameOf } from "../traces/links.ts";
import type { TranscriptState } from "../context/transcript.ts";

interface Members {
  readonly mainId: string;
  readonly members: readonly Member[];
  /** How far the page's context was read. */
  readonly through: bigint;
}

const everyMs = 3000;
const roleNames: Partial<Record<Member["role"], string>> = { subagent: "Subagent", history: "History" };
const unfoldedMax = 3;

export function useMembers(
  contextId: string,
  state: TranscriptState | undefined,
): Loaded<Members | undefined> {
  const newest = useRef(state);
  newest.current = state ?? newest.current;
  return useLoaded<Members | undefined>(
    async (signal, before) => {
      if (newest.current === undefined) return undefined;
      const { entries, through, after, traced } = newest.current;
      if (traced) return { mainId: traced.id, members: [], through };
      if (before?.through === through) return before;
      const server = clientPort(ledger, { signal });
      const port: ConversationPort = {
        ...server,
        async *entries(id, ...rest) {
          yield* id === contextId && after === 0n ? [...entries.values()] : server.entries(id, ...rest);
        },
      };
      const mainId = (await conversationIdOf(port, contextId)) ?? contextId;
      return { mainId, members: await membersOf(port, contextId, { marksWithheld: true }), through };
    },
    [contextId, newest.current === undefined],
    everyMs,
  );
}

export function MemberLinks({
  contextId,
  of: { value, problem },
}: {
  readonly contextId: string;
  readonly of: Loaded<Members | undefined>;
}): JSX.Element {
  const { mainId = contextId, members = [] } = value ?? {};
  const links = members
    .filter(({ role }) => role in roleNames)
    .map(({ contextId: id, role, isWithheld }) => {
      const name = <Text of={`${roleNames[role]} ${nameOf(id).split("/").at(-1)}`} />;
      return isWithheld ? (
        <span class="muted">{name}, which you may not read</span>
      ) : (
        <a href={contextLink(id)}>{name}</a>
      );
    });
  return (
    <>
      {mainId !== contextId && (
        <span>
          This page has one part, and the figures cover all.{" "}
          <a href={contextLink(mainId)}>Main conversation</a>
        </span>
      )}
      {links.length <= unfoldedMax ? (
        links
      ) : (
        <details>
          <summary>{links.length} subagents and histories</summary>
          <p class="card row">{links}</p>
        </details>
      )}
      <Problem text={problem} />
    </>
  );
}
