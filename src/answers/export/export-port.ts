/**
 * The port on which an export makes the plan of an erasure. It cannot erase, and waits while the server is busy.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import type { Scope } from "../../record/access/scopes.ts";
import type { ChatCount } from "../../indexes/catalog/catalog-port.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { ConversationPort } from "../../readers/conversation.ts";
import { ServerChatLinks } from "../erasure/links/server-links.ts";
import type { FoundEntry, ListedPage, Matches, ReadOptions } from "../erasure/model/port.ts";
import { ServerErasurePort, type ServerPortParts } from "../erasure/server-port.ts";
import type { EntrySelection } from "../../readers/formats/format.ts";
import { ScanReader } from "../scan-reader.ts";
import { patiently, patientScan } from "./patience.ts";
import type { Plan } from "../erasure/model/chat.ts";

export class ExportPort extends ServerErasurePort {
  override readonly links: ServerChatLinks;
  readonly reads: Pass["reads"];

  constructor(parts: ServerPortParts, pass: Pass, signal: AbortSignal) {
    super(
      { ...parts, eraseEntries: () => Promise.reject(new Error("an export erases nothing")) },
      pass,
      signal,
    );
    this.reads = pass.reads;
    this.links = new (class extends ServerChatLinks {
      override namesakesOf(id: string): Promise<readonly Row[]> {
        return patiently(signal, () => super.namesakesOf(id));
      }

      override tracedAloneOf(user: string): Promise<string[] | undefined> {
        return patiently(signal, () => super.tracedAloneOf(user));
      }
    })(parts.notes, pass, signal, this.gaps);
  }

  /** The plan leaves out what the caller may not erase. A copy needs only that the caller may read it. */
  override may(scope: Scope): boolean {
    return super.may(scope.verb === "erase" ? { ...scope, verb: "read" } : scope);
  }

  openReader(): ScanReader {
    return new ScanReader(this.call);
  }

  override read<Result>(
    work: (outlines: ConversationPort) => Promise<Result>,
    options?: ReadOptions,
  ): Promise<Result> {
    return patiently(this.signal, () => super.read(work, options));
  }

  override chatsOf(query: { user: string; prefix: string; pageToken: string }): Promise<ListedPage> {
    return patiently(this.signal, () => super.chatsOf(query));
  }

  override contextsWith(selected: EntrySelection): Promise<string[]> {
    return patiently(this.signal, () => super.contextsWith(selected));
  }

  override countWithoutUser(prefix: string, how: "exact" | "recent"): Promise<ChatCount | undefined> {
    return patiently(this.signal, () => super.countWithoutUser(prefix, how));
  }

  override quotersOf(contextIds: ReadonlySet<string>): Promise<Matches> {
    return patiently(this.signal, () => super.quotersOf(contextIds));
  }

  override straysOf(plans: readonly Plan[]): Promise<string[]> {
    return patiently(this.signal, () => super.straysOf(plans));
  }

  override scan(selected: EntrySelection): AsyncGenerator<FoundEntry, void> {
    return patientScan(this.signal, () => super.scan(selected), placeOf);
  }

  override recordsOf(user: string, prefix?: string): AsyncGenerator<FoundEntry, void> {
    return patientScan(this.signal, () => super.recordsOf(user, prefix), placeOf);
  }

  override logsNaming(chatId: string, serviceId: string): AsyncGenerator<FoundEntry, void> {
    return patientScan(this.signal, () => super.logsNaming(chatId, serviceId), placeOf);
  }

  override labelled(labels: readonly string[]): AsyncGenerator<string, void> {
    return patientScan(this.signal, () => super.labelled(labels), String);
  }
}

function placeOf({ contextId, entry }: FoundEntry): string {
  return `${entry.sequence} ${contextId}`;
}
