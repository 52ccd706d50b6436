/**
 * The agents and labels that the filters offer.
 *
 * @module
 */

import { useEffect, useMemo } from "preact/hooks";
import type { ConversationCountOptions, ConversationCounts } from "../../src/client/conversations.ts";
import { labelOf } from "../../src/core/labels.ts";
import { offerEnvironments } from "../shell/environment-choice.tsx";
import { useLoaded } from "../shell/loading.ts";
import { caller, ledger } from "../shell/server.ts";

export type Choices = Pick<ConversationCounts, "agents" | "labels">;

/** The last answer. It serves for a multiple of the time that it took, so that moving between pages does not keep a large ledger busy. */
let kept: { readonly key: string; readonly untilMs: number; readonly choices: Choices } | undefined;
const keptFactor = 100;

/** Asks once for those of the whole scope, as soon as there is one. `newest` adds what a page has seen since; after a failure, filters can still be typed. */
export function useChoices(
  scope: ConversationCountOptions | undefined,
  newest?: Choices,
): Choices | undefined {
  const key = JSON.stringify([scope, caller.value?.id]);
  const { value: all } = useLoaded<Choices | undefined>(
    async (signal) => {
      if (scope === undefined) return undefined;
      const startMs = Date.now();
      if (kept?.key === key && startMs < kept.untilMs) return kept.choices;
      const choices = await ledger.countConversations({ ...scope, choicesOnly: true, signal });
      kept = { key, choices, untilMs: startMs + keptFactor * (Date.now() - startMs) };
      return choices;
    },
    [key],
  );
  const choices = useMemo(() => (all && newest ? joined(all, newest) : (all ?? newest)), [all, newest]);
  useEffect(() => offerEnvironments(labelsOf(choices)), [choices]);
  return choices;
}

function joined(all: Choices, newest: Choices): Choices {
  const byName = Map.groupBy([...all.labels, ...newest.labels], ({ name }) => name);
  return {
    agents: [...new Set([...all.agents, ...newest.agents])],
    labels: Array.from(byName, ([name, lists]) => ({
      name,
      values: [...new Set(lists.flatMap(({ values }) => values))],
      hasMore: lists.every(({ hasMore }) => hasMore),
    })),
  };
}

export function labelsOf(choices: Choices | undefined): string[] {
  return choices?.labels.flatMap(({ name, values }) => values.map((value) => labelOf(name, value))) ?? [];
}
