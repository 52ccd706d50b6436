/**
 * The sections of an input. Each is one line that unfolds; one that may tell a cause begins unfolded.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { TranscriptPart } from "../../../src/client/conversations.ts";
import { changedSinceOf, messagesLineOf } from "../../../src/client/input-lines.ts";
import type { ModelInput } from "../../../src/client/inputs.ts";
import { shortened } from "../../../src/core/json-view.ts";
import { unlessThrown } from "../../../src/core/unless-thrown.ts";
import { jsonOf, type Part } from "../../../src/readers/message.ts";
import { Messages } from "../../conversation/messages.tsx";
import { plainLine } from "../../markdown/plain-line.ts";
import { Fold, Paged, PlainText } from "../../payload/bounded.tsx";
import { unquoted } from "../../payload/json.ts";
import { count, counted, roughly } from "../../shell/format.ts";
import { Badge, type Parent, Text } from "../../shell/parts.tsx";
import { type Passage, passagesOf } from "./instruction-changes.ts";

interface Props {
  readonly of: ModelInput;
}

interface SectionProps extends Parent {
  readonly name: string;
  readonly gist: string;
  readonly isNotable?: boolean;
}

const itemsStep = 50;
const unsentShownMax = 5;
const passageTags = { added: "ins", removed: "del", kept: "span" } as const;

/** Without children it does not unfold, and shows its whole gist. */
export function Section({ name, gist, isNotable = false, children }: SectionProps): JSX.Element {
  const head = (
    <>
      <b>{name}</b> <Text of={gist} />
    </>
  );
  return (
    <section class={isNotable ? "input-section is-notable" : "input-section"} aria-label={name}>
      {children ? (
        <Fold head={head} opens={isNotable}>
          {children}
        </Fold>
      ) : (
        <p>{head}</p>
      )}
    </section>
  );
}

export function Instructions({ of: input }: Props): JSX.Element {
  const { instructions, changes } = input;
  const passages = useMemo(() => passagesOf(changes?.instructions ?? []), [changes]);
  const whole = instructions !== "" && <PlainText of={instructions} />;
  if (passages.length === 0)
    return (
      <Section name="Instructions" gist={shortened(instructions) || "none recorded"}>
        {whole}
      </Section>
    );
  return (
    <Section name="Instructions" gist={`changed ${changedSinceOf(input)}`} isNotable>
      <Paged
        of={passages}
        step={itemsStep}
        show={(from, to) => [
          <div class="diff" role="group" aria-label="Difference" tabIndex={0}>
            {passages.slice(from, to).map(drawnPassage)}
          </div>,
          passages.length,
        ]}
      />
      {whole && <Fold head="The whole text">{whole}</Fold>}
    </Section>
  );
}

function drawnPassage({ kind, pieces }: Passage): JSX.Element {
  if (kind === "skipped") return <b>{counted(Number(pieces[0]?.text), "unchanged line")}</b>;
  const Tag = passageTags[kind];
  const drawn = pieces.map(({ text, isMarked }) =>
    isMarked ? (
      <mark>
        <Text of={text} />
      </mark>
    ) : (
      <Text of={text} />
    ),
  );
  return (
    <Tag>
      <span>{drawn}</span>
    </Tag>
  );
}

export function SentMessages({ of: input }: Props): JSX.Element {
  const { unsent = [], unsentCount = 0 } = input.history ?? {};
  const messages = useMemo(
    () => input.messages.map(({ role, parts }) => ({ role, parts: parts.map(partOf) })),
    [input],
  );
  const sent = <Messages of={messages} />;
  if (unsentCount === 0)
    return (
      <Section name="Messages" gist={messagesLineOf(input)}>
        {messages.length > 0 && sent}
      </Section>
    );
  const shown = unsent.slice(0, unsentShownMax);
  return (
    <Section name="Messages" gist={messagesLineOf(input)} isNotable>
      <ul class="unsent" aria-label="Not sent">
        {shown.map(({ role, excerpt }) => (
          <li>
            <Badge tone="warn">not sent</Badge>{" "}
            <b>
              <Text of={shortened(role)} />
            </b>{" "}
            <Text of={plainLine(excerpt, role)} />
          </li>
        ))}
        {unsentCount > shown.length && <li class="muted">and {count(unsentCount - shown.length)} more</li>}
      </ul>
      <Fold head={`Sent: ${counted(messages.length, "message")}`}>{sent}</Fold>
    </Section>
  );
}

function partOf({ kind, text, name, callId, failed, rejected }: TranscriptPart): Part {
  switch (kind) {
    case "call":
      return { kind, id: callId, name, arguments: jsonOf(text) };
    case "result":
      return { kind, callId, name, value: jsonOf(text), isError: failed, isRejected: rejected };
    case "file":
      return { kind, name, url: text };
    case "data":
      return { kind, label: name, value: unquoted(jsonOf(text)) };
    case "text":
    case "reasoning":
      return { kind, text };
    default:
      return { kind: "notice", text, isError: failed };
  }
}

export function Documents({ of: { documents, missing } }: Props): JSX.Element | null {
  if (documents.length === 0) return null;
  const titled = documents.map((document, at) => {
    const name = shortened(document.name) || `document ${at + 1}`;
    return { ...document, title: document.score === undefined ? name : `${name} ${roughly(document.score)}` };
  });
  const drawn = ({ title, text, inRequest }: (typeof titled)[number]): JSX.Element => (
    <Item name={title} gist={text} remark={!inRequest && !missing && "not found in the request"}>
      <PlainText of={text} />
    </Item>
  );
  return (
    <Section name="Documents" gist={gistOf(titled.map(({ title }) => title))}>
      <Items of={titled} drawn={drawn} />
    </Section>
  );
}

export function Tools({ of: { tools, toolsKnown, changes } }: Props): JSX.Element {
  const drawn = ({ name, description, schema }: ModelInput["tools"][number]): JSX.Element => (
    <Item
      name={name}
      gist={description}
      remark={
        changes?.addedTools.includes(name) ? "added" : changes?.changedTools.includes(name) && "changed"
      }
    >
      <PlainText of={description || "It has no description."} />
      {schema !== "" && (
        <div class="tool-schema">
          <PlainText of={unlessThrown(() => JSON.stringify(JSON.parse(schema), null, 2)) ?? schema} />
        </div>
      )}
    </Item>
  );
  const none = toolsKnown ? "none" : "not recorded";
  return (
    <Section name="Tools" gist={gistOf(tools.map(({ name }) => name)) || none}>
      {tools.length > 0 && <Items of={tools} drawn={drawn} />}
    </Section>
  );
}

export function Parameters({ of: { parameters } }: Props): JSX.Element | null {
  if (parameters.length === 0) return null;
  const drawn = ({ name, value }: ModelInput["parameters"][number]): JSX.Element => (
    <div class="tool-schema">
      <PlainText of={`${name}: ${value}`} />
    </div>
  );
  return (
    <Section name="Parameters" gist={gistOf(parameters.map(({ name, value }) => `${name} ${value}`))}>
      <Items of={parameters} drawn={drawn} />
    </Section>
  );
}

function gistOf(names: readonly string[]): string {
  return names.slice(0, itemsStep).map(shortened).join(" · ");
}

function Items<Each>({
  of,
  drawn,
}: {
  readonly of: readonly Each[];
  readonly drawn: (item: Each) => ComponentChildren;
}): JSX.Element {
  return <Paged of={of} step={itemsStep} show={(from, to) => [of.slice(from, to).map(drawn), of.length]} />;
}

interface ItemProps extends Parent {
  readonly name: string;
  readonly gist: string;
  readonly remark: string | false | undefined;
}

function Item({ name, gist, remark, children }: ItemProps): JSX.Element {
  const head = (
    <>
      <b>
        <Text of={shortened(name)} />
      </b>{" "}
      {remark && <Badge tone="warn">{remark}</Badge>} <Text of={shortened(gist)} />
    </>
  );
  return (
    <div class="input-item">
      <Fold head={head}>{children}</Fold>
    </div>
  );
}
