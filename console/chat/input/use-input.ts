import { useMemo } from "preact/hooks";
import type { ViewMessage } from "../../../src/answers/transcript/view-items.ts";
import type { ModelInput } from "../../../src/client/inputs.ts";
import type { Row } from "../../context/rows.ts";
import type { TranscriptState } from "../../context/transcript.ts";
import { type Loaded, useLoaded } from "../../shell/loading.ts";
import { address, go, parameter } from "../../shell/router.ts";
import { ledger } from "../../shell/server.ts";
import { keyOfPlace, placeOfRow } from "../message-place.ts";
import { askedPlaceOf, inputLink, rowAt } from "./answers.ts";

/** The input that the address asks for. */
export interface AskedInput extends Loaded<ModelInput | undefined> {
  /** Names the answer; empty while the panel is closed. */
  readonly name: string;
  /** Undefined if the page lacks the answer. */
  readonly row: Row | undefined;
  /** The messages of the chat that the request lacks, by `keyOfPlace`. */
  readonly unsent: ReadonlySet<string>;
  /** Undefined closes the panel. */
  readonly ask: (row: Row | undefined) => void;
}

const malformed = "The address names no answer: give input as CONTEXT@SEQUENCE, and index as a number.";

export function useInput(contextId: string, state: TranscriptState, all: readonly Row[]): AskedInput {
  const name = parameter("input") && `${parameter("input")} ${parameter("index")}`;
  const asked = useMemo(() => askedPlaceOf(address.value.searchParams), [name]);
  const row = useMemo(() => asked && rowAt(all, asked, contextId), [all, asked]);
  const place = row ? placeOfRow(row, contextId) : asked;
  const message = row?.turn?.message as ViewMessage | undefined;
  const loaded = useLoaded(
    async (signal) => place && (await ledger.input(place, { conversation: state.id, signal })),
    // An erasure takes an input away, and a span that arrives late brings one.
    [name, state.erased, state.hasTraces, row === undefined, message?.tracedAt?.sequence, message?.finish],
  );
  const unsent = useMemo(
    () =>
      new Set(
        loaded.value?.history?.unsent.flatMap((each) => (each.message ? keyOfPlace(each.message) : [])),
      ),
    [loaded.value],
  );
  const ask: AskedInput["ask"] = (next) => {
    const own = next && placeOfRow(next, contextId);
    const unnumbered = own && { ...own, index: undefined };
    const needsIndex = unnumbered && rowAt(all, unnumbered, contextId) !== next;
    // Back closes the panel, however many inputs it has shown.
    go(inputLink(address.value, needsIndex ? own : unnumbered), name && next ? "replaceState" : "pushState");
  };
  return { ...loaded, ...(name && !asked && { problem: malformed }), name, row, unsent, ask };
}
