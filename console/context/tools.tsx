/**
 * The forms above the entries.
 *
 * @module
 */

import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { randomKey } from "../../src/client/random-id.ts";
import { Command } from "../shell/copy.tsx";
import { useDownload } from "../shell/download.tsx";
import { timeZone } from "../shell/format.ts";
import { useAction } from "../shell/loading.ts";
import { Problem, submitted } from "../shell/parts.tsx";
import { contextLink } from "../shell/router.ts";
import { ledger, may, serverUrl } from "../shell/server.ts";
import type { FeedState } from "./feed.ts";
import { findSequence } from "./jump.ts";
import { useLifetime, type Wanted } from "./use-feed.ts";

export interface ToolProps {
  readonly wanted: Wanted;
  readonly state: FeedState;
  readonly open: (change: Partial<Wanted>) => void;
}

export function linkTo({ contextId, at, key, search, trace, view }: Wanted): string {
  // A table shows the context's own entries.
  if (trace !== "" && view === "table") return contextLink(contextId, undefined, { key, search, view });
  return contextLink(contextId, at, { key, search, trace, view });
}

/** Keys and sequences mean nothing across the traces of a conversation, so it has only this form. */
export function MessageFinder({ wanted, open }: Omit<ToolProps, "state">): JSX.Element {
  const onSubmit = submitted((field) =>
    open({ search: field("search"), at: undefined, trace: "", view: "conversation" }),
  );
  return (
    <form class="row" role="search" aria-label="On this page" onSubmit={onSubmit}>
      <Field label="Find" name="search" hint="Text in messages" given={wanted.search} />
    </form>
  );
}

export function Finder({
  wanted,
  state,
  open,
  isChat,
}: ToolProps & { readonly isChat: boolean }): JSX.Element {
  const signal = useLifetime([]);
  const { run, problem } = useAction();
  const onSubmit = submitted((field) =>
    run(async () => {
      const [key, search] = [field("key"), field("search")];
      // Another filter begins at the newest entry, not where the last jump led.
      const isLeftOver = field("at") === `${wanted.at}` && (key !== wanted.key || search !== wanted.search);
      const place = isLeftOver ? "" : field("at").trim();
      const at =
        place === ""
          ? undefined
          : await findSequence(
              (range) => ledger.get(wanted.contextId, { ...range, signal }),
              place,
              state.latest,
            );
      // A jump leaves a trace, which has no order of entries.
      const view = at !== undefined && wanted.view === "trace" ? "" : wanted.view;
      open({ key, search, at, view: isChat && search !== "" ? "conversation" : view });
    }),
  );
  return (
    <>
      <form class="row" role="search" aria-label="On this page" onSubmit={onSubmit}>
        <Field
          label="Find"
          name="search"
          hint={isChat ? "Text in messages" : "Text in entries"}
          given={wanted.search}
        />
        <Field label="Key" name="key" hint="All keys" given={wanted.key} />
        <Field
          label={`Jump to (${timeZone})`}
          name="at"
          hint="17, 30m or 2026-12-24 18:30"
          given={`${wanted.at ?? ""}`}
        />
      </form>
      <Problem text={problem} />
    </>
  );
}

function Field({
  label,
  name,
  hint,
  given,
}: Readonly<Record<"label" | "name" | "hint" | "given", string>>): JSX.Element {
  const [text, setText] = useState(given);
  useLayoutEffect(() => setText(given), [given]);
  return (
    <label class="grow">
      {label}
      <input
        name={name}
        placeholder={hint}
        maxLength={1024}
        autocomplete="off"
        enterkeyhint="search"
        autocapitalize="off"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
        onKeyDown={submitOnEnter}
      />
    </label>
  );
}

/** Browsers do not submit a form that has several fields and no button. */
function submitOnEnter(event: KeyboardEvent): void {
  if (event.key !== "Enter" || event.isComposing) return;
  event.preventDefault();
  (event.currentTarget as HTMLInputElement).form?.requestSubmit();
}

export function Export({ wanted, state }: Omit<ToolProps, "open">): JSX.Element {
  const { contextId, key, search } = wanted;
  const range = ["--after", `${state.after}`, "--before", `${state.through + 1n}`, "--newest-first"];
  const words = [
    "converge-ledger",
    "get",
    "--url",
    serverUrl,
    ...(key === "" ? [] : [`--key=${key}`]),
    ...range,
    "--",
    contextId,
  ];
  return (
    <>
      <Download contextId={contextId} only={key} />
      <p>The entries on this page, from the command line:</p>
      <Command name="the command" words={words} />
      {search !== "" && <p>The search applies neither to the download nor to the command.</p>}
    </>
  );
}

export function Actions({ wanted, state, open }: ToolProps): JSX.Element {
  const { contextId } = wanted;
  return (
    <>
      <details>
        <summary>Export</summary>
        <div class="card page">
          <Export wanted={wanted} state={state} />
        </div>
      </details>
      {may(`append:${contextId}`) && (
        <details>
          <summary>Append a note</summary>
          <Note contextId={contextId} open={open} />
        </details>
      )}
    </>
  );
}

function Download({ contextId, only }: { readonly contextId: string; readonly only: string }): JSX.Element {
  const { start, outcome } = useDownload();
  const url = `${serverUrl}/v1/contexts/${encodeURIComponent(contextId)}/entries${only && `?key=${encodeURIComponent(only)}`}`;
  const file = { name: `${contextId}.jsonl`, url, accept: "application/x-ndjson", hasLines: true };
  return (
    <div class="heading">
      <button type="button" onClick={() => start(file)}>
        Download JSON lines
      </button>
      <span>All entries{only && " with this key"}, oldest first.</span>
      {outcome}
    </div>
  );
}

function Note({ contextId, open }: Pick<ToolProps, "open"> & Pick<Wanted, "contextId">): JSX.Element {
  const signal = useLifetime([]);
  const { run, isBusy, problem } = useAction();
  const [said, say] = useState("");
  // An attempt that failed may have been stored all the same: until the form changes, the next one repeats it.
  const attempt = useRef("");
  const onSubmit = submitted((field, form) =>
    run(async () => {
      say("");
      const { entry } = await ledger.append(contextId, field("key"), field("note"), {
        signal,
        idempotencyKey: (attempt.current ||= randomKey()),
      });
      attempt.current = "";
      form.reset();
      say(`Appended as entry ${entry.sequence}.`);
      open({ key: "", search: "", at: undefined });
    }),
  );
  return (
    <form class="card page" onSubmit={onSubmit} onInput={() => (attempt.current = "")}>
      <label>
        Note
        <textarea name="note" rows={3} required readOnly={isBusy} />
      </label>
      <div class="row">
        <label>
          Key of the note
          <input name="key" defaultValue="notes" required />
        </label>
        <button class="primary">Append</button>
        <span aria-live="polite">{isBusy ? "Appending…" : said}</span>
      </div>
      <Problem text={problem} />
    </form>
  );
}
