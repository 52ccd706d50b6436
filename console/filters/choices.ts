/**
 * The agents and labels that the filters offer. They come with the counts of a list.
 *
 * @module
 */

import { useEffect } from "preact/hooks";
import type { ConversationCountOptions, ConversationCounts } from "../../src/client/conversations.ts";
import { labelOf } from "../../src/core/labels.ts";
import { offerEnvironments } from "../shell/environment-choice.tsx";
import { useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";

export type Choices = Pick<ConversationCounts, "agents" | "labels">;

/** For a page that has no counts. It asks once; after a failure, filters can still be typed. */
export function useChoices(scope: ConversationCountOptions): Choices | undefined {
  const { value: choices } = useLoaded<Choices>(
    (signal) => ledger.countConversations({ ...scope, quick: true, signal }),
    [JSON.stringify(scope)],
  );
  useEnvironmentsOf(choices);
  return choices;
}

export function useEnvironmentsOf(choices: Choices | undefined): void {
  useEffect(() => offerEnvironments(labelsOf(choices)), [choices]);
}

export function labelsOf(choices: Choices | undefined): string[] {
  return choices?.labels.flatMap(({ name, values }) => values.map((value) => labelOf(name, value))) ?? [];
}
