/**
 * Finds the traces of a thread that an adapter has stored: `langgraph/chat-7` is traced in `otel/SERVICE/chat-7`,
 * and `team/langgraph/chat-7` there or in `team/otel/SERVICE/chat-7`.
 *
 * @module
 */

import { idOf } from "../../adapters/names.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import { segmentStartOf } from "../../core/trace-contexts.ts";
import type { StepMatcher } from "./step-matcher.ts";
import type { ConversationSteps, StepRow } from "./step-rows.ts";

const keptPrefixesMax = 10_000;
const lastCharacter = "\u{10ffff}";

export class TracedThreads {
  readonly #matcher: StepMatcher;
  readonly #services = new Map<string, readonly string[]>();

  constructor(matcher: StepMatcher) {
    this.#matcher = matcher;
  }

  /** Looks only among the selected contexts. */
  async stepsOf({ id, source }: ConversationSteps): Promise<StepRow[]> {
    if (source === "otel") return [];
    const name = conversationSegmentOf(id);
    const traced = new Map<string, readonly StepRow[]>();
    for (const end of [0, ...Array.from(id.matchAll(/\//g), ({ index }) => index + 1).slice(0, -1)])
      for (const service of await this.#servicesOf(`${id.slice(0, end)}otel/`)) {
        const contextId = service + (segmentStartOf(idOf(name)) ?? name);
        if ((await this.#matcher.firstContext(contextId))?.contextId !== contextId) continue;
        for await (const steps of this.#matcher.conversations.in(contextId))
          if (steps.source === "otel") traced.set(steps.id, steps.rows);
      }
    return [...traced.values()].flat();
  }

  /** Returns the prefixes of the services' conversations. It takes one read for each service. */
  async #servicesOf(prefix: string): Promise<readonly string[]> {
    const known = this.#services.get(prefix);
    if (known !== undefined) return known;
    const services: string[] = [];
    for (let next = await this.#matcher.firstContext(prefix); next !== undefined;) {
      const service = next.contextId.slice(0, next.contextId.indexOf("/", prefix.length) + 1);
      if (service !== "" && service !== `${prefix}traces/`) services.push(service);
      const passed = service === "" ? next.contextId : service + lastCharacter;
      next = await this.#matcher.firstContext(prefix, next.contextId > passed ? next.contextId : passed);
    }
    if (this.#services.size >= keptPrefixesMax) this.#services.clear();
    this.#services.set(prefix, services);
    return services;
  }
}
