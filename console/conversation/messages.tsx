import type { JSX } from "preact";
import { Branch } from "../payload/tree.tsx";
import { Badge, Text } from "../shell/parts.tsx";
import type { Message, Part } from "./message.ts";

/** Messages in their order, oldest first. */
export function Messages({ of }: { readonly of: readonly Message[] }): JSX.Element {
  return (
    <div class="messages payload">
      {of.map(({ role, parts }) => (
        <div class="message said">
          <b>
            <Text of={role} />
          </b>
          <div class="bubble">{parts.map(shown)}</div>
        </div>
      ))}
    </div>
  );
}

function shown(part: Part): JSX.Element {
  if (part.kind === "call") return <Branch name={part.name} of={part.arguments} />;
  if (part.kind === "data") return <Branch name={part.label} of={part.value} />;
  if (part.kind === "result")
    return (
      <>
        {part.isError && <Badge tone="bad">failed</Badge>}
        <Branch name="result" of={part.value} />
      </>
    );
  const text =
    part.kind === "file" ? (part.name ?? "file") : part.kind === "unread" ? part.reason : part.text;
  return (
    <p class="written">
      <Text of={text} />
    </p>
  );
}
