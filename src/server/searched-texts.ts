import { KeptTexts } from "../answers/search/conversations/kept-texts.ts";
import type { SequenceRange } from "../record/erasure/derived-data.ts";
import type { Foundation } from "./foundation.ts";

/** Returns undefined in a cluster: a node searches conversations of other nodes too, and hears of no erasure in them. */
export function keptTextsOf({ config, clock, local, postgres, draining }: Foundation): KeptTexts | undefined {
  if (config.gossip !== undefined) return undefined;
  const kept = new KeptTexts(clock);
  const forgetInMemory = (erased: readonly SequenceRange[]): void =>
    kept.forget(erased.map(({ contextId }) => contextId));
  local.erasures.addDerived({ forgetInMemory, forget: async (erased) => forgetInMemory(erased()) });
  postgres?.onErased((contextId) => kept.forget(contextId === undefined ? undefined : [contextId]));
  draining.addEventListener("abort", () => kept.forget(undefined));
  return kept;
}
