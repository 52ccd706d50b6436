import type { JSX } from "preact";
import type { Entry } from "../../src/core/entry.ts";
import { dateOf } from "../shell/format.ts";
import { type Parent, Text } from "../shell/parts.tsx";

/** One line of a `dl.facts`. An empty text is left out. */
export function Fact({
  name,
  text,
  children,
}: Parent & { readonly name: string; readonly text?: string }): JSX.Element | null {
  return text === "" ? null : (
    <>
      <dt>{name}</dt>
      <dd>
        {text === undefined ? (
          children
        ) : (
          <code>
            <Text of={text} />
          </code>
        )}
      </dd>
    </>
  );
}

export function EntryFacts({ of }: { readonly of: Omit<Entry, "payload" | "sequence"> }): JSX.Element {
  const nanoseconds = String(of.appendedAtNs % 1_000_000n).padStart(6, "0");
  return (
    <>
      <Fact name="Key" text={of.key} />
      <Fact name="Time" text={dateOf(of.appendedAtNs).toISOString().replace("Z", `${nanoseconds}Z`)} />
      <Fact name="Id" text={of.id} />
      <Fact name="Lamport time" text={String(of.lamport)} />
      {of.metadata.length > 0 && (
        <Fact name="Metadata">
          {of.metadata.map(([name, value]) => (
            <div>
              <code>
                <b>
                  <Text of={name} />
                </b>
                : <Text of={value} />
              </code>
            </div>
          ))}
        </Fact>
      )}
    </>
  );
}
