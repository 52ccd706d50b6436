import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { pause } from "../../src/client/pause.ts";
import { parseReference, referenceText } from "../../src/core/causes.ts";
import { isListed } from "../contexts/is-listed.ts";
import { useAction, useLoaded } from "../shell/loading.ts";
import { Problem, submitted, Text } from "../shell/parts.tsx";
import { contextLink, entryLink, environment, go, pageLink, searchLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";

interface Shortcut {
  readonly label: string;
  readonly link: string;
  /** True if Enter opens it. An id without a slash may be meant as a word, so Enter searches for that. */
  readonly isMeant: boolean;
}

const contextsMax = 5;
const typingMs = 150;

/** Leads to the search page, and offers the entry, folder and contexts that the text names. */
export function SearchBox({ prefix }: { readonly prefix: string }): JSX.Element {
  const [typed, setTyped] = useState("");
  const text = typed.trim();
  const { run, problem } = useAction();
  const { value: shortcuts } = useLoaded(
    async (signal) => {
      if (text === "") return undefined;
      await pause(typingMs, signal);
      return await shortcutsOf(text, prefix, signal);
    },
    [text, prefix],
  );
  const onSubmit = submitted((field) =>
    run(async (signal) => {
      const q = field("q").trim();
      const named = /[/@]/.test(q) ? await shortcutsOf(q, prefix, signal) : [];
      go(named.find(({ isMeant }) => isMeant)?.link ?? searchLink({ q, prefix, label: environment.value }));
    }),
  );
  return (
    <form role="search" class="search-box" onSubmit={onSubmit}>
      <input
        type="search"
        name="q"
        aria-label="Find in contexts"
        placeholder="Words, an id, or id@17"
        autocomplete="off"
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      />
      <button class="primary">Find</button>
      {shortcuts !== undefined && (
        <ul class="card flush" aria-label="Shortcuts">
          {shortcuts.map(({ label, link }) => (
            <li key={link}>
              <a href={link} onClick={() => setTyped("")}>
                <Text of={label} />
              </a>
            </li>
          ))}
        </ul>
      )}
      <Problem text={problem} />
    </form>
  );
}

async function shortcutsOf(text: string, prefix: string, signal: AbortSignal): Promise<Shortcut[]> {
  const starts = [...new Set([prefix + text, text])];
  const [entries, ...contexts] = await Promise.all([
    entryNamed(text, signal),
    ...starts.map((start) => contextsFrom(start, signal)),
  ]);
  const filter = pageLink("contexts", { prefix, filter: text, order: "recent" });
  return [
    ...entries,
    ...contexts.flat(),
    { label: `Ids that contain “${text}”`, link: filter, isMeant: false },
  ];
}

export async function entryNamed(text: string, signal: AbortSignal): Promise<Shortcut[]> {
  const reference = parseReference(text);
  if (reference === undefined) return [];
  const { contextId, sequence } = reference;
  const [first] = await Array.fromAsync(ledger.list({ prefix: contextId, limit: 1, signal }));
  if (first?.contextId !== contextId || first.latestSequence < sequence) return [];
  const link = entryLink(contextId, BigInt(sequence));
  return [{ label: `Entry ${referenceText(reference)}`, link, isMeant: true }];
}

/** Returns the first contexts whose ids begin with `start`, after their folders if `start` ends in the name of one. */
async function contextsFrom(start: string, signal: AbortSignal): Promise<Shortcut[]> {
  const contexts = await Array.fromAsync(ledger.list({ prefix: start, limit: contextsMax, signal }));
  const ids = contexts.map(({ contextId }) => contextId).filter((id) => isListed(id, start));
  const folders = new Set(ids.map((id) => id.slice(0, id.indexOf("/", start.length - 1) + 1)));
  folders.delete("");
  return [
    ...[...folders].map((prefix) => ({
      label: `Folder ${prefix}`,
      link: pageLink("contexts", { prefix }),
      isMeant: prefix === start,
    })),
    ...ids.map((id) => ({
      label: `Context ${id}`,
      link: contextLink(id),
      isMeant: id === start && id.includes("/"),
    })),
  ];
}
