import { ledger } from "../shell/server.ts";

const prefix = "otel/";
const callsMax = 10;
const servicesMax = 30;
const pageSize = 50;

/**
 * Finds a service with traces of a conversation. Adapters end a context id with the id of the thread or session, and
 * the receiver of traces keeps `otel/SERVICE/CONVERSATION` for each conversation that a span names.
 */
export async function findTraces(
  contextId: string,
  signal: AbortSignal,
): Promise<Record<"service" | "conversation", string> | undefined> {
  const conversation = decoded(contextId.slice(contextId.lastIndexOf("/") + 1));
  const segment = conversation.replaceAll(/[%/*\p{Cc}]/gu, (character) =>
    character === "*" ? "%2A" : encodeURIComponent(character),
  );
  for (const service of await services(signal))
    for await (const _ of ledger.get(`${prefix}${service}/${segment}`, { key: "trace", limit: 1, signal }))
      return { service: decoded(service), conversation };
  return undefined;
}

/** Lists the services that have conversations, and passes over the rest of each folder. */
async function services(signal: AbortSignal): Promise<string[]> {
  const names = new Set<string>();
  for (let calls = 0, startAfter = ""; calls < callsMax; calls += 1) {
    const page = await Array.fromAsync(ledger.list({ prefix, startAfter, limit: pageSize, signal }));
    for (const { contextId } of page) {
      const [, name = "", conversation] = contextId.split("/");
      if (conversation !== undefined && name !== "traces") names.add(name);
      startAfter = conversation === undefined ? contextId : `${prefix}${name}/\u{10ffff}`;
    }
    if (page.length < pageSize) break;
  }
  return [...names].slice(0, servicesMax);
}

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
