/**
 * Leads between the contexts of a conversation that an adapter has stored: to its subagents and histories, and back.
 *
 * @module
 */

import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { clientPort } from "../../src/conversations/client-port.ts";
import type { ConversationPort, Member } from "../../src/conversations/conversation.ts";
import { conversationIdOf, membersOf } from "../../src/conversations/members.ts";
import { readConversation } from "../../src/conversations/read-conversation.ts";
import { type Totals, totalsOf } from "../../src/conversations/turns.ts";
import { tokensText } from "../conversation/turn.tsx";
import { count, counted } from "../shell/format.ts";
import { type Loaded, useLoaded } from "../shell/loading.ts";
import { Problem, Text } from "../shell/parts.tsx";
import { contextLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { nameOf } from "../traces/links.ts";
import type { TranscriptState } from "./transcript.ts";

interface Members {
  readonly mainId: string;
  readonly members: readonly Member[];
  /** Of all members together, as in the list of conversations. Set if there are several. */
  readonly totals?: Totals | undefined;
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
      const options = { marksWithheld: true };
      const members = await membersOf(port, contextId, options);
      const whole =
        members.length > 1 && after === 0n ? await readConversation(port, contextId, options) : undefined;
      return { mainId, members, totals: whole && totalsOf(whole.messages), through };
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
  const { mainId = contextId, members = [], totals } = value ?? {};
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
      {mainId !== contextId && <a href={contextLink(mainId)}>Main conversation</a>}
      {links.length <= unfoldedMax ? (
        links
      ) : (
        <details>
          <summary>{links.length} subagents and histories</summary>
          <p class="card row">{links}</p>
        </details>
      )}
      {totals && <span>In all: {totalsText(totals)}</span>}
      <Problem text={problem} />
    </>
  );
}

function totalsText({ calls, failures, input, output }: Totals): string {
  const facts = [
    counted(calls, "tool call"),
    input + output > 0 && tokensText(input, output),
    failures > 0 && `${count(failures)} failed`,
  ];
  return facts.filter(Boolean).join(" · ");
}
