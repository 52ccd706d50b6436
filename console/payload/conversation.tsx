import type { JSX } from "preact";
import { Badge, Text } from "../shell/parts.tsx";
import { LongText, Paged } from "./bounded.tsx";
import { isString, textOf, trimmed } from "./json.ts";
import { conversationOf, type Part } from "./messages.ts";
import { Branch } from "./tree.tsx";

/** The messages of one payload. */
export function Conversation({ of }: { readonly of: Uint8Array }): JSX.Element {
  return (
    <Paged
      of={of}
      step={20}
      show={(from, to) => {
        const parts = conversationOf(trimmed(of));
        return [parts.slice(from, to).map(said), parts.length];
      }}
    />
  );
}

function said({ role = "", begins, label, value, isError }: Part, index: number): JSX.Element {
  return (
    <div class="said">
      <b>{(begins || index === 0) && <Text of={role} />}</b>
      <div class={label ? "bubble tool" : /^(user|human)$/.test(role) ? "bubble asks" : "bubble"}>
        {label && (
          <p class="json-name">
            <Text of={label} /> {isError && <Badge tone="bad">error</Badge>}
          </p>
        )}
        {isString(value) ? <LongText of={value} read={textOf} /> : <Branch of={value} />}
      </div>
    </div>
  );
}
