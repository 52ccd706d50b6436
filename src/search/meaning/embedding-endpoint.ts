/**
 * Calls the operator's endpoint of the form `/v1/embeddings`.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import type { Vector } from "../../core/vector.ts";
import { parseEmbeddings } from "./embedding-answer.ts";

export interface EndpointParts {
  readonly url: string;
  readonly model: string;
  /** Returns the bearer token; undefined for none. */
  readonly key: () => string | undefined;
  readonly clock: Pick<Clock, "after">;
}

/** Its message has nothing of the endpoint's answer, which may repeat the key or an input. */
export class EndpointError extends Error {
  override readonly name = "EndpointError";

  constructor(
    why: string,
    /** True if the endpoint may accept other inputs. */
    readonly mayBeOfInput: boolean = false,
  ) {
    super(`the embedding endpoint ${why}`);
  }
}

/** Some servers answer 500 to a text that is too long for their model. */
const inputStatuses: ReadonlySet<number> = new Set([400, 413, 422, 500]);
/** Allows for a float with all its digits, indented on a line of its own. */
const answerBytesPerInput = 48 * limits.vectorDimensionsMax;

export class EmbeddingEndpoint {
  /** Requests that have ended, by their outcome. */
  readonly requests = { ok: 0, failed: 0 };
  readonly #parts: EndpointParts;

  constructor(parts: EndpointParts) {
    this.#parts = parts;
  }

  /** Returns a vector for each text. Rejects with EndpointError, or with the reason of `signal`. */
  async embed(texts: readonly string[], timeoutMs: number, signal: AbortSignal): Promise<Vector[]> {
    const ended = new AbortController();
    const cancelTimeout = this.#parts.clock.after(timeoutMs, () => ended.abort());
    try {
      const vectors = await this.#request(texts, AbortSignal.any([signal, ended.signal]));
      this.requests.ok += 1;
      return vectors;
    } catch (error) {
      signal.throwIfAborted();
      this.requests.failed += 1;
      if (error instanceof EndpointError) throw error;
      throw new EndpointError(
        ended.signal.aborted
          ? `has not answered within ${timeoutMs} ms`
          : `cannot be reached${codeOf(error)}`,
      );
    } finally {
      cancelTimeout();
    }
  }

  async #request(texts: readonly string[], signal: AbortSignal): Promise<Vector[]> {
    const { url, model } = this.#parts;
    const key = this.#parts.key();
    const headers = new Headers({ "content-type": "application/json", "accept-encoding": "identity" });
    if (key !== undefined) headers.set("authorization", `Bearer ${key}`);
    const body = JSON.stringify({ model, input: texts });
    const request = { method: "POST", headers, body, signal };
    const response = await fetch(url, { ...request, redirect: "manual", decompress: false });
    const { status } = response;
    if (status !== 200) {
      await response.body?.cancel();
      throw new EndpointError(
        `has answered with status ${status}${hintFor(status)}`,
        inputStatuses.has(status),
      );
    }
    const text = await boundedText(response, texts.length * answerBytesPerInput);
    const vectors = parseEmbeddings(text, model, texts.length);
    if (vectors !== undefined) return vectors;
    const expected = `one embedding of at most ${limits.vectorDimensionsMax} numbers for each input`;
    throw new EndpointError(`has not answered with ${expected}`, true);
  }
}

async function boundedText(response: Response, bytesMax: number): Promise<string> {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of response.body ?? []) {
    bytes += piece.length;
    if (bytes > bytesMax) throw new EndpointError(`has answered with more than ${bytesMax} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString();
}

function hintFor(status: number): string {
  if (status === 401 || status === 403) return " (check --embed-key-file)";
  if (status === 400 || status === 404) return " (check --embed-url and --embed-model)";
  return status >= 300 && status < 400 ? " (redirects are not followed: check --embed-url)" : "";
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string"
    ? ` (${error.code})`
    : "";
}
