/**
 * The payload of one entry, as a line and unfolded.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { decodeUtf8 } from "../../src/core/utf8.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { Messages } from "../conversation/messages.tsx";
import { messagesIn } from "../../src/readers/formats/plain/reader.ts";
import { save } from "../proof/save.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { showsExact } from "../shell/preferences.ts";
import { Hex, Picture } from "./binary.tsx";
import { LongText } from "./bounded.tsx";
import { shortened } from "../../src/core/json-view.ts";
import { trimmed } from "./json.ts";
import { readingOf, type View } from "./reading.ts";
import { spansOf } from "./spans.ts";
import { Trace } from "./trace.tsx";
import { Branch, Tree } from "./tree.tsx";

interface PayloadProps {
  readonly entry: Entry;
  /** Adds the choice of view and a download. */
  readonly isWhole?: boolean;
}

export function Summary({ entry }: { readonly entry: Entry }): JSX.Element {
  return useMemo(() => {
    const { tag, line } = entry.erased
      ? { tag: "erased", line: shortened(entry.erased.reason) }
      : readingOf(entry);
    return (
      <span class="gist">
        {tag && (
          <Badge tone={entry.erased ? "warn" : "plain"}>
            <Text of={tag} />
          </Badge>
        )}{" "}
        <Text of={line} />
      </span>
    );
  }, [entry, showsExact.value]);
}

export function Payload({ entry, isWhole = false }: PayloadProps): JSX.Element {
  return useMemo(() => <Unfolded key={entry} entry={entry} isWhole={isWhole} />, [entry, isWhole]);
}

function Unfolded({ entry, isWhole }: Required<PayloadProps>): JSX.Element {
  const { payload, erased, sequence } = entry;
  const { views, ending } = readingOf(entry);
  const [view, setView] = useState(views[0]);
  if (erased)
    return (
      <p>
        Erased <Time ns={erased.erasedAtNs} /> by <Text of={erased.by} />, recorded in entry{" "}
        {`${erased.recordSequence}`}. <Text of={erased.reason && `Reason: ${erased.reason}`} />
      </p>
    );
  if (payload.length === 0) return <p class="muted">The payload is empty.</p>;
  const json = trimmed(payload);
  const shown: Record<View, JSX.Element> = {
    Conversation: <Conversation of={payload} step={isWhole ? 50 : 10} />,
    Trace: <Trace spans={() => spansOf(json)} step={isWhole ? 200 : 10} />,
    JSON: <Tree of={json} step={isWhole ? 100 : 12} />,
    Text: <LongText of={payload} read={decodeUtf8} />,
    Image: <Picture of={payload} format={ending} pixelsMax={isWhole ? 25e6 : 5e6} />,
    Hex: <Hex of={payload} />,
  };
  const download = (): void =>
    save(`entry-${sequence}.${ending}`, new Blob([payload as Uint8Array<ArrayBuffer>]));
  return (
    <div class="payload">
      {isWhole && (
        <div class="parts">
          {views.map((name) => (
            <button type="button" aria-pressed={name === view} onClick={() => setView(name)}>
              {name}
            </button>
          ))}
          <button type="button" class="apart" onClick={download}>
            Download payload
          </button>
        </div>
      )}
      {shown[view]}
      {!isWhole && views[1] === "JSON" && <Branch name="JSON" of={json} />}
    </div>
  );
}

function Conversation({ of, step }: { readonly of: Uint8Array; readonly step: number }): JSX.Element {
  return <Messages of={useMemo(() => messagesIn(of), [of])} step={step} />;
}
