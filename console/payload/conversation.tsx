import type { JSX } from "preact";
import { Badge, Text } from "../shell/parts.tsx";
import { LongText, Paged } from "./bounded.tsx";
import { isString, lineLengthMax, textOf, trimmed } from "./json.ts";
import { conversationOf, type Part } from "./messages.ts";
import { Branch } from "./tree.tsx";

/** In a list of entries, a larger payload has its long texts folded, apart from the last. Those of tools always are. */
const unfoldedBytesMax = 6000;

/** The messages of one payload. */
export function Conversation({
  of,
  isWhole,
}: {
  readonly of: Uint8Array;
  readonly isWhole?: boolean;
}): JSX.Element {
  return (
    <Paged
      of={of}
      step={isWhole ? 50 : 10}
      show={(from, to) => {
        const parts = conversationOf(trimmed(of));
        const shown = parts.slice(from, to).map((part, index) => {
          const isCrowded =
            !isWhole && (part.label !== undefined || (of.length > unfoldedBytesMax && part !== parts.at(-1)));
          return said(part, index === 0, isCrowded && part.value.length > 2 * lineLengthMax);
        });
        return [shown, parts.length];
      }}
    />
  );
}

function said(
  { role = "", begins, label, value, isError }: Part,
  isFirst: boolean,
  isFolded: boolean,
): JSX.Element {
  return (
    <div class="said">
      <b>{(begins || isFirst) && <Text of={role} />}</b>
      <div class={label ? "bubble tool" : /^(user|human)$/.test(role) ? "bubble asks" : "bubble"}>
        {label && (
          <p class="json-name">
            <Text of={label} /> {isError && <Badge tone="bad">error</Badge>}
          </p>
        )}
        {isString(value) && !isFolded ? <LongText of={value} read={textOf} /> : <Branch of={value} />}
      </div>
    </div>
  );
}
