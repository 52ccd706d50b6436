/**
 * What the model was given for one answer, beside the chat.
 *
 * @module
 */

import type { JSX } from "preact";
import { chatRequestOf } from "../../../src/client/chat-request.ts";
import { changedSinceOf, changeLinesOf, costLineOf, headlineOf } from "../../../src/client/input-lines.ts";
import type { ModelInput } from "../../../src/client/inputs.ts";
import { shortened } from "../../../src/core/json-view.ts";
import { splitLabel } from "../../../src/core/labels.ts";
import { otelVariables } from "../../conversations/otel-variables.ts";
import { Fold } from "../../payload/bounded.tsx";
import { Snippet } from "../../shell/copy.tsx";
import { count } from "../../shell/format.ts";
import { Problem, Text } from "../../shell/parts.tsx";
import { contextLink, entryLink, pageLink } from "../../shell/router.ts";
import { caller } from "../../shell/server.ts";
import { useCopy } from "../../shell/use-copy.tsx";
import { tracePrefixOf } from "../../traces/links.ts";
import { LabelLink } from "../labels.tsx";
import { Documents, Instructions, Parameters, Section, SentMessages, Tools } from "./sections.tsx";
import { SidePanel } from "./side-panel.tsx";
import type { AskedInput } from "./use-input.ts";

interface Props {
  readonly of: ModelInput;
}

const changesMax = 12;

export function InputPanel({ of: { name, value, problem, ask } }: { readonly of: AskedInput }): JSX.Element {
  return (
    <SidePanel title="Input" subject={name} opener=".is-asked .input-button" onClose={() => ask(undefined)}>
      <Problem text={problem} />
      {value && <Input key={name} of={value} />}
      {!value && !problem && (
        <p class="muted" role="status">
          Loading…
        </p>
      )}
    </SidePanel>
  );
}

function Input({ of: input }: Props): JSX.Element {
  const { missing, caveats, labels, tools } = input;
  const cost = costLineOf(input);
  return (
    <>
      <p class="input-headline">
        <Text of={headlineOf(input)} />
      </p>
      {missing && <Missing of={missing} />}
      {caveats.map((caveat) => (
        <p class="notice warn">
          <Text of={`Note: ${caveat}.`} />
        </p>
      ))}
      <Changes of={input} />
      <div class="payload">
        {!missing && <Instructions of={input} />}
        {!missing && <SentMessages of={input} />}
        <Documents of={input} />
        {(!missing || tools.length > 0) && <Tools of={input} />}
        <Parameters of={input} />
        {cost !== "" && <Section name="Cost" gist={cost} />}
      </div>
      <Actions of={input} />
      {labels.length > 0 && (
        <div class="chat-labels" role="group" aria-label="Labels of this turn">
          {labels.map((label) => (
            <LabelLink {...splitLabel(label)} />
          ))}
        </div>
      )}
    </>
  );
}

function Missing({
  of: { kind, cause, remedy },
}: {
  readonly of: NonNullable<ModelInput["missing"]>;
}): JSX.Element {
  return (
    <div class="notice plain">
      <p>
        <b>The request cannot be shown:</b> <Text of={`${cause}.`} />
      </p>
      {remedy !== "" && (
        <p>
          <Text of={`${remedy.charAt(0).toUpperCase()}${remedy.slice(1)}.`} />
        </p>
      )}
      {kind === "no-content" && <a href={pageLink("more")}>See the senders and their settings</a>}
      {kind === "not-stored" && (
        <Fold head="Set up tracing">
          <p>
            Add an OpenTelemetry instrumentation to the program, with the chat's id as its session id, and set
            these variables.
          </p>
          <Snippet name="the variables" text={otelVariables(caller.value?.id !== "")} />
        </Fold>
      )}
    </div>
  );
}

/** The instructions have a section for their change. */
function Changes({ of: input }: Props): JSX.Element | null {
  const lines = changeLinesOf({ ...input, changes: input.changes && { ...input.changes, instructions: [] } });
  if (lines.length === 0) return null;
  return (
    <div class="notice warn input-changes">
      <b>Changed {changedSinceOf(input)}</b>
      <ul>
        {lines.slice(0, changesMax).map((line) => (
          <li>
            <Text of={shortened(line)} />
          </li>
        ))}
        {lines.length > changesMax && <li>and {count(lines.length - changesMax)} more</li>}
      </ul>
    </div>
  );
}

function Actions({ of: input }: Props): JSX.Element {
  const { record, missing, requestCaveats } = input;
  const [copy, copied] = useCopy();
  const caveats = requestCaveats.length === 0 ? undefined : requestCaveats;
  return (
    <div>
      <p class="heading">
        {!missing && (
          <button
            type="button"
            onClick={() =>
              copy("the input", () => JSON.stringify({ ...chatRequestOf(input), caveats }, null, 2))
            }
          >
            Copy as JSON
          </button>
        )}
        {record &&
          (tracePrefixOf(record.context) === undefined ? (
            <a class="button" href={entryLink(record.context, record.sequence)}>
              Stored entry
            </a>
          ) : (
            <a class="button" href={contextLink(record.context, record.sequence)}>
              Trace
            </a>
          ))}
      </p>
      {copied}
    </div>
  );
}
