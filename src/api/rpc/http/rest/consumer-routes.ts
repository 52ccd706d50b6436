/**
 * Consumers over plain HTTP.
 *
 * @module
 */

import type { ConsumerInfo } from "../../../../record/consumers/consumers.ts";
import { limits } from "../../../../core/limits.ts";
import { timeText } from "../../../../core/json-lines/readable-line.ts";
import { answersJson, jsonAnswer } from "./answers.ts";
import { refuseForeignPage } from "./append.ts";
import { upTo, wrongParameter } from "./parameters.ts";
import type { Asked, Route } from "./route.ts";

const consumer = answersJson("Consumer", "The consumer.");

export const consumerRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/consumers",
    operation: "ListConsumers",
    name: "listConsumers",
    summary: "List consumers and their lags in the byte order of their names",
    parameters: [
      { name: "after", description: "only consumers after this name" },
      {
        name: "limit",
        schema: upTo(limits.listConsumersMax, limits.listConsumersMax),
        description: "at most this many consumers on a page",
      },
    ],
    answers: answersJson("Consumers", "A page of consumers."),
    answer: listConsumers,
  },
  {
    method: "GET",
    template: "/v1/consumers/{consumer}",
    operation: "GetConsumer",
    name: "getConsumer",
    summary: "Read the position and the lag of a consumer",
    parameters: [],
    answers: consumer,
    answer: async ({ consumers, pass, consumerName, request }) =>
      jsonAnswer(describe(await consumers.get(pass, consumerName, request.signal))),
  },
  {
    method: "PUT",
    template: "/v1/consumers/{consumer}",
    operation: "SaveConsumer",
    name: "saveConsumer",
    summary: "Save the position of a consumer, and create the consumer if necessary",
    parameters: [
      { name: "prefix", description: "of the contexts that the consumer follows" },
      { name: "key", description: "of the entries that the consumer takes" },
      {
        name: "cursor",
        guesses: ["after", "position"],
        description:
          "a cursor of a watch of the prefix, now for the end of the ledger, empty for its beginning, a time, or CONTEXT@SEQUENCE of the first waiting entry",
      },
    ],
    answers: { 204: { description: "The position is on disk." } },
    answer: changing(saveConsumer),
  },
  {
    method: "DELETE",
    template: "/v1/consumers/{consumer}",
    operation: "DeleteConsumer",
    name: "deleteConsumer",
    summary: "Delete a consumer",
    parameters: [],
    answers: { 204: { description: "There is no such consumer any more." } },
    answer: changing(({ consumers, pass, consumerName }) => consumers.delete(pass, consumerName)),
  },
];

async function listConsumers({ consumers, pass, query, request }: Asked): Promise<Response> {
  const limit = query.number("limit") ?? limits.listConsumersMax;
  const page = await consumers.list(pass, { startAfter: query.text("after") ?? "", limit }, request.signal);
  const last = page.more ? page.consumers.at(-1) : undefined;
  const next = last && `/v1/consumers?limit=${limit}&after=${encodeURIComponent(last.name)}`;
  return jsonAnswer({ consumers: page.consumers.map(describe), next });
}

/** Returns the answer of a route that changes a consumer. */
function changing(change: (asked: Asked) => Promise<unknown>): Route["answer"] {
  return async (asked) => {
    refuseForeignPage(asked.request, asked.corsOrigins);
    await change(asked);
    return new Response(null, { status: 204 });
  };
}

async function saveConsumer({ consumers, pass, consumerName, query, request }: Asked): Promise<void> {
  const cursor = query.text("cursor");
  // A cursor that was sent in the body must not send the consumer back to the beginning.
  if (cursor === undefined) throw wrongParameter("cursor", "", "is missing", "add ?cursor= to the address");
  const input = {
    name: consumerName,
    prefix: query.text("prefix") ?? "",
    key: query.text("key") ?? "",
    cursor,
  };
  await consumers.save(pass, input, request.signal);
}

function describe({ name, prefix, key, cursor, savedAtNs, lag }: ConsumerInfo): object {
  return {
    name,
    prefix,
    key,
    cursor,
    saved: timeText(savedAtNs),
    lag: lag && {
      entries: lag.entries,
      lowerBound: lag.isLowerBound,
      seconds: lag.seconds,
      first: lag.first,
    },
  };
}
