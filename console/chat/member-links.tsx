/**
 * Leads between the contexts of a conversation that an adapter has stored: to its subagents and histories, and back.
 *
 * @module
 */

import type { JSX } from "preact";
import type { Member } from "../../src/readers/conversation.ts";
import { Text } from "../shell/parts.tsx";
import { contextLink } from "../shell/router.ts";
import { nameOf } from "../traces/links.ts";
import type { TranscriptState } from "../context/transcript.ts";

const roleNames: Partial<Record<Member["role"], string>> = { subagent: "Subagent", history: "History" };
const unfoldedMax = 3;

export function MemberLinks({
  contextId,
  of: { id: mainId, members },
}: {
  readonly contextId: string;
  readonly of: TranscriptState;
}): JSX.Element {
  const links = members
    .filter(({ role }) => mainId === contextId && role in roleNames)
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
    </>
  );
}
