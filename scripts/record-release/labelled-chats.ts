/**
 * A traced service of a recorded ledger that needs the operator's settings: own attribute names, and a loaded price list. Its chat
 * has turns of two releases, and a title.
 *
 * @module
 */

import { temporaryDirectory } from "../../test/store/temporary-directory.ts";
import { bodyOf, type Call, type Target } from "./calls.ts";
import type { Release } from "./release.ts";

const service = "desk";
const user = "customer-3";
/** No built-in list will have these. */
const [listedModel, deployment] = ["desk-13b", "desk-deployment"];

const ownNames = {
  user: "app.customer",
  conversation: "app.tenant+app.chat",
  question: "app.question",
  answer: "app.answer",
  model: "app.model",
  "input-tokens": "app.usage.in",
  "output-tokens": "app.usage.out",
};

export function labelledChatOf(customer: string): string {
  return `otel/${service}/north:chat-of-${customer}`;
}

/** A turn is one trace, with the release `1.TURN`. With the loaded prices it costs $0.004. */
export function labelledTurn(customer: string, turn: number): Call {
  const texts = (pairs: Record<string, string>): object[] =>
    Object.entries(pairs).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const startMs = Date.UTC(2026, 0, 3, 4, turn);
  const span = {
    traceId: Bun.CryptoHasher.hash("sha256", `${customer} ${turn}`, "hex").slice(0, 32),
    spanId: "1".repeat(16),
    name: "reply",
    startTimeUnixNano: `${startMs}000000`,
    endTimeUnixNano: `${startMs + 1000}000000`,
    attributes: texts({
      "app.customer": customer,
      "app.tenant": "north",
      "app.chat": `chat-of-${customer}`,
      "app.question": `Is ticket ${turn} of ${customer} open?`,
      "app.answer": `Ticket ${turn} is closed.`,
      "app.model": turn === 1 ? listedModel : deployment,
      "app.usage": '{"in":1000,"out":100}',
    }),
  };
  const resource = {
    attributes: texts({
      "service.name": service,
      "service.version": `1.${turn}`,
      "deployment.environment.name": "staging",
    }),
  };
  return { path: "/v1/traces", body: { resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] } };
}

/** Names the service's attributes, groups its stored traces by them, and prices its models. */
export async function configureService(release: Release, server: Target): Promise<void> {
  const flags = Object.entries(ownNames).flatMap(([fact, attribute]) => [`--${fact}`, attribute]);
  await release.run(["attributes", "set", service, ...flags], server);
  await release.run(["attributes", "regroup", service], server);
  using folder = temporaryDirectory();
  const prices = { input_mtok: 3, output_mtok: 10 };
  const match = { equals: listedModel };
  const list = [{ id: "in-house", model_match: match, models: [{ id: listedModel, match, prices }] }];
  await Bun.write(`${folder.path}/prices.json`, JSON.stringify(list));
  await release.run(["prices", "load", `${folder.path}/prices.json`], server);
  await release.run(["prices", "set", deployment, "--like", listedModel], server);
}

/** The first turn comes before the names. Returns the id of the conversation. */
export async function fillLabelledChat(release: Release, server: Target): Promise<string> {
  await bodyOf(server, labelledTurn(user, 1));
  await configureService(release, server);
  await bodyOf(server, labelledTurn(user, 2));
  await release.run(["title", labelledChatOf(user), "Two tickets"], server);
  return labelledChatOf(user);
}

export const labelledChatQuestions: readonly Call[] = [
  { path: "/v1/attributes" },
  { path: `/v1/conversations?user=${user}` },
  { path: `/v1/conversations?prefix=otel/${service}/&label=release%3D1.2` },
  { path: `/v1/conversations?prefix=otel/${service}/&label=release%3D1.3` },
  { path: `/v1/conversations/${encodeURIComponent(labelledChatOf(user))}` },
];
