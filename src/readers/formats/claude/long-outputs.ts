import { jsonOf, type Part, type StoredMessage } from "../../message.ts";
import type { Outcome, StoredValue } from "../format-reader.ts";
import { parseJson } from "../values.ts";
import { isOutputPiece } from "./tool-output.ts";

interface Output {
  readonly pieces: number;
  /** The pieces that are shown, from the first on. */
  readonly texts: string[];
  readonly sequences: bigint[];
}

/** For each transcript, so that its logs cannot make a conversation too large to read. */
const shownBytesMax = 4 * 1024 * 1024;

/** The long outputs of one transcript, which take the place of their previews. */
export class LongOutputs {
  keptBytes = 0;
  /** By the id of the call. */
  readonly #outputs = new Map<string, Output>();

  add({ payload, sequence }: StoredValue): Outcome {
    const json = parseJson(payload);
    if (!isOutputPiece(json)) return "unreadable";
    const output = this.#outputs.getOrInsert(json.toolUseId, {
      pieces: json.pieces,
      texts: [],
      sequences: [],
    });
    if (json.piece === output.texts.length + 1 && this.keptBytes + payload.length <= shownBytesMax) {
      output.texts.push(json.text);
      output.sequences.push(sequence);
      this.keptBytes += payload.length;
    }
    return "read";
  }

  completed(message: StoredMessage): StoredMessage {
    if (this.#outputs.size === 0 || message.role !== "tool") return message;
    const sequences: bigint[] = [];
    const parts = message.parts.map((part): Part => {
      if (part.kind !== "result") return part;
      const output = this.#outputs.get(part.callId);
      if (output === undefined || output.texts.length === 0) return part;
      sequences.push(...output.sequences);
      const { texts, pieces } = output;
      const rest =
        texts.length < pieces ? `\n[${texts.length} of the ${pieces} pieces of this output are shown]` : "";
      return { ...part, value: jsonOf(texts.join("") + rest) };
    });
    return sequences.length === 0
      ? message
      : { ...message, parts, alsoIn: [...(message.alsoIn ?? []), ...sequences] };
  }
}
