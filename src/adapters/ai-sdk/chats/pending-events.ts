/**
 * The events of a running answer that are not stored yet, in a shorter form that builds the same message.
 *
 * @module
 */

import type { UiEvent } from "../../../core/ui-message/message.ts";

const deltaFields = new Map<string, readonly [id: string, text: string]>([
  ["text-delta", ["id", "delta"]],
  ["reasoning-delta", ["id", "delta"]],
  ["tool-input-delta", ["toolCallId", "inputTextDelta"]],
]);

/** A text or a reasoning. */
interface StreamedPart {
  readonly storedId: unknown;
  /** As JSON. */
  providerMetadata: string | undefined;
}

export class PendingEvents {
  readonly #events: UiEvent[] = [];
  /** By type and id. */
  readonly #parts = new Map<string, StreamedPart>();
  #textCount = 0;

  get length(): number {
    return this.#events.length;
  }

  add(given: UiEvent): void {
    if (given["transient"] === true) return;
    const event = this.#shortened(given);
    const joined = joinedDeltas(this.#events.at(-1), event);
    if (joined === undefined) this.#events.push(event);
    else this.#events[this.#events.length - 1] = joined;
  }

  take(): UiEvent[] {
    return this.#events.splice(0);
  }

  /** Some providers repeat a long id and the same metadata in each event of a part. A message keeps no id of a text. */
  #shortened(event: UiEvent): UiEvent {
    const [, type, phase] = /^(text|reasoning)-(start|delta|end)$/.exec(event.type) ?? [];
    if (type === undefined) return event;
    const { id, providerMetadata, ...fields } = event;
    const key = `${type}:${String(id)}`;
    if (phase === "start")
      this.#parts.set(key, {
        storedId: type === "text" ? String(this.#textCount++) : id,
        providerMetadata: undefined,
      });
    // An event without its part must not get the short id of another.
    const part = this.#parts.get(key) ?? { storedId: key, providerMetadata: undefined };
    const json =
      providerMetadata === undefined || providerMetadata === null
        ? part.providerMetadata
        : JSON.stringify(providerMetadata);
    const isNew = json !== part.providerMetadata;
    part.providerMetadata = json;
    return { ...fields, id: part.storedId, ...(isNew && { providerMetadata }) };
  }
}

/** Returns undefined unless both events add text to the same part. */
function joinedDeltas(earlier: UiEvent | undefined, later: UiEvent): UiEvent | undefined {
  const [id, text] = deltaFields.get(later.type) ?? [];
  if (id === undefined || text === undefined || earlier?.type !== later.type || earlier[id] !== later[id])
    return undefined;
  return { ...earlier, ...later, [text]: String(earlier[text]) + String(later[text]) };
}
