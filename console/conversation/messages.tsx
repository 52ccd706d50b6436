import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Paged } from "../payload/bounded.tsx";
import { shortened } from "../../src/core/json-view.ts";
import { type Parent, Text } from "../shell/parts.tsx";
import type { Message } from "../../src/readers/message.ts";
import { TurnView } from "./turn.tsx";
import { turnsOf } from "../../src/readers/turns.ts";

/** Messages in their order, oldest first, `step` at a time. */
export function Messages({
  of,
  step = 50,
}: {
  readonly of: readonly Message[];
  readonly step?: number;
}): JSX.Element {
  const turns = useMemo(() => turnsOf(of), [of]);
  const part = (from: number, to: number): ComponentChildren =>
    turns.slice(from, to).map((turn, index, shown) => (
      <OfAgent key={turn.key} name={turn.message.agent} previous={shown[index - 1]?.message.agent}>
        <TurnView of={turn} />
      </OfAgent>
    ));
  return (
    <div class="messages payload">
      <Paged of={turns} step={step} show={(from, to) => [part(from, to), turns.length]} />
    </div>
  );
}

interface OfAgentProps extends Parent {
  readonly name: string | undefined;
  /** The agent of the message above. */
  readonly previous: string | undefined;
}

/** Sets the messages of a subgraph or subagent apart, and names it above the first one. */
export function OfAgent({ name, previous, children }: OfAgentProps): JSX.Element {
  return (
    <div class={name ? "turn of-agent" : "turn"}>
      {name && name !== previous && (
        <p class="agent-name">
          Within{" "}
          <b>
            <Text of={shortened(name)} />
          </b>
        </p>
      )}
      {children}
    </div>
  );
}
