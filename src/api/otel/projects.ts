/**
 * Two projects of Phoenix are two applications, although their spans usually have the same `service.name`. The first project of a
 * service keeps its name, and so its ids. Each further one is stored as the service `SERVICE@PROJECT`, so that the readers of every
 * version keep its chats apart.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { LedgerError } from "../../core/errors.ts";
import { asObject, firstText } from "../../core/json-values.ts";
import { projectsContextId } from "../../core/own-contexts.ts";
import { serviceSegmentOf } from "../../core/trace-contexts.ts";
import type { Pass } from "../../record/access/pass.ts";
import { onContext } from "../../record/access/scopes.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { appendOwnRecord } from "../../record/own-contexts/own-context.ts";
import { projectAttribute } from "../../readers/formats/otel/span-conversation.ts";
import { segmentOf } from "./layout.ts";
import type { Message } from "./message.ts";

export interface Sender {
  readonly pass: Pick<Pass, "demand">;
  readonly prefix: string;
  /** From the header, which comes before the attribute, as in Phoenix. */
  readonly project: string | undefined;
}

const knownMax = 4096;

export class Projects {
  readonly #ledger: Pick<LedgerApi, "append">;
  /** Tells of a service and a project whether that is its first. */
  readonly #known = new Map<string, boolean>();

  /** The ledger is unguarded, because only the server writes its own contexts. */
  constructor(ledger: Pick<LedgerApi, "append">) {
    this.#ledger = ledger;
  }

  /** Takes the items of `resourceSpans` or `resourceLogs`. Returns the attributes to store for those that change. Rejects with LedgerError. */
  async attributesFor(items: readonly Message[], sender: Sender): Promise<Map<Message, Message>> {
    const changed = new Map<Message, Message>();
    for (const item of items) {
      const sent = asObject(asObject(item["resource"])["attributes"]) as Message;
      const project = sender.project ?? firstText(sent[projectAttribute]);
      if (project === undefined) continue;
      const attributes = { ...sent, [projectAttribute]: project };
      const segment = segmentOf(sent["service.name"]);
      const serviceId = sender.prefix + serviceSegmentOf(segment);
      sender.pass.demand(onContext("append", serviceId));
      const service = segment === undefined ? serviceSegmentOf() : (sent["service.name"] as string | number);
      if (!(await this.#isFirst(serviceId, project)))
        changed.set(item, { ...attributes, "service.name": `${service}@${project}` });
      else if (project !== sent[projectAttribute]) changed.set(item, attributes);
    }
    return changed;
  }

  /** The idempotency key makes all servers agree. The record has only hashes, because it is never erased. */
  async #isFirst(serviceId: string, project: string): Promise<boolean> {
    const [idempotencyKey, value] = [hashOf(serviceId), hashOf(project)];
    let isFirst = this.#known.get(idempotencyKey + value);
    if (isFirst !== undefined) return isFirst;
    try {
      await appendOwnRecord(this.#ledger, projectsContextId, { key: "first", value, idempotencyKey });
      isFirst = true;
    } catch (error) {
      if (!(error instanceof LedgerError) || error.facts.reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
      isFirst = false;
    }
    if (this.#known.size >= knownMax) this.#known.clear();
    this.#known.set(idempotencyKey + value, isFirst);
    return isFirst;
  }
}

function hashOf(name: string): string {
  return createHash("sha256").update(name).digest("hex");
}
