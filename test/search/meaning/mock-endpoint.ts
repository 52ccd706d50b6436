/**
 * An embedding endpoint on loopback whose model knows three topics.
 *
 * @module
 */

import { probeText } from "../../../src/indexes/search/meaning/probed-endpoint.ts";

export interface MockEndpoint extends Disposable {
  readonly url: string;
  /** All texts that it was sent, but for the probe. */
  readonly inputs: string[];
  readonly authorizations: Set<string | null>;
  /** The model. */
  embedding: (text: string) => number[];
  /** Returns an answer in place of the usual one. */
  intercept: (
    inputs: readonly string[],
    request: MockRequest,
  ) => Promise<Response | undefined> | Response | undefined;
}

export interface MockRequest extends Pick<Request, "headers" | "signal"> {
  readonly dimensions: number | undefined;
}

const topics = [/dog|puppy|pet/, /invoice|bill|payment/, /rain|storm|weather/];

export function mockEmbedding(text: string): number[] {
  return [
    ...topics.map((topic) => (topic.test(text) ? 1 : 0)),
    topics.some((topic) => topic.test(text)) ? 0 : 1,
  ];
}

export function startMockEndpoint(): MockEndpoint {
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request) {
      const { input, dimensions } = (await request.json()) as { input: string[]; dimensions?: number };
      const { headers, signal } = request;
      mock.inputs.push(...input.filter((text) => text !== probeText));
      mock.authorizations.add(request.headers.get("authorization"));
      const data = input.map((text, index) => ({ index, embedding: mock.embedding(text) }));
      return (
        (await mock.intercept(input, { headers, signal, dimensions })) ??
        Response.json({ data: data.toReversed() })
      );
    },
  });
  const mock: MockEndpoint = {
    url: `http://127.0.0.1:${server.port}/v1/embeddings`,
    inputs: [],
    authorizations: new Set(),
    embedding: mockEmbedding,
    intercept: () => undefined,
    [Symbol.dispose]: () => void server.stop(true),
  };
  return mock;
}
