/**
 * An embedding endpoint on loopback whose model knows three topics.
 *
 * @module
 */

export interface MockEndpoint extends Disposable {
  readonly url: string;
  /** All texts that it was sent. */
  readonly inputs: string[];
  readonly authorizations: Set<string | null>;
  /** Returns an answer in place of the usual one. */
  intercept: (inputs: readonly string[]) => Promise<Response> | Response | undefined;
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
      const { input } = (await request.json()) as { input: string[] };
      mock.inputs.push(...input);
      mock.authorizations.add(request.headers.get("authorization"));
      const data = input.map((text, index) => ({ index, embedding: mockEmbedding(text) }));
      return (await mock.intercept(input)) ?? Response.json({ data: data.toReversed() });
    },
  });
  const mock: MockEndpoint = {
    url: `http://127.0.0.1:${server.port}/v1/embeddings`,
    inputs: [],
    authorizations: new Set(),
    intercept: () => undefined,
    [Symbol.dispose]: () => void server.stop(true),
  };
  return mock;
}
