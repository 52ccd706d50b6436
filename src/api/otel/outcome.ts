import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { otlpAnswer } from "../rpc/http/rest/otlp.ts";
import { countHeaders } from "./import-headers.ts";
import type { Signal } from "./schema.ts";

const reasonsMax = 3;

/** What an exporter is told about records that it must not send again. */
export class Outcome {
  /** As in {@link countHeaders}. */
  added = 0;
  differing = 0;
  replaced = 0;
  /** True if a quota has refused the pointer to a stored trace. */
  lacksPointers = false;
  #rejected = 0;
  readonly #reasons = new Set<string>();

  /** With no records it is a warning. */
  reject(records: number, reason: string): void {
    this.#rejected += records;
    if (this.#reasons.size < reasonsMax) this.#reasons.add(reason.toWellFormed());
  }

  answer(request: Request, signal: Signal): Response {
    const headers = {
      [countHeaders.added]: String(this.added),
      [countHeaders.differing]: String(this.differing),
      [countHeaders.replaced]: String(this.replaced),
    };
    if (this.#reasons.size === 0) return otlpAnswer(request, {}, new Uint8Array(0), { headers });
    const errorMessage = [...this.#reasons].join(". ");
    const writer = new BinaryWriter().tag(1, WireType.LengthDelimited).fork();
    writer
      .tag(1, WireType.Varint)
      .int64(this.#rejected)
      .tag(2, WireType.LengthDelimited)
      .string(errorMessage);
    const partialSuccess = { [signal.rejected]: String(this.#rejected), errorMessage };
    return otlpAnswer(request, { partialSuccess }, writer.join().finish(), { headers });
  }
}
