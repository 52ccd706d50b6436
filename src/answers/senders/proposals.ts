/**
 * Gives the traced senders that lack something the command with which their own attributes would supply it.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { namesAt, needsRegrouping, rowsFor, serviceKeyOf } from "../../core/attribute-names.ts";
import { attributesCommand } from "../../core/attributes-command.ts";
import { limits } from "../../core/limits.ts";
import { AttributeProposalSchema } from "../../gen/converge/ledger/v1/attributes_pb.ts";
import type { Sender } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { nameMessagesOf } from "../../readers/attribute-names/name-messages.ts";
import { ownDialectOf } from "../../readers/formats/otel/own-dialect.ts";
import { propose } from "../attributes/propose.ts";
import { TraceSample } from "../attributes/trace-sample.ts";
import type { ScanReader } from "../scan-reader.ts";
import { unrelatedKind } from "./lack-headings.ts";

const usualPrefix = "otel/";
const attributesMax = 32;
/** No attribute mends these. */
const otherKinds: ReadonlySet<string> = new Set(["access", unrelatedKind]);
const minorKinds: ReadonlySet<string> = new Set([...otherKinds, "cache"]);

/** Takes the senders in the order of the answer, and changes them. Rejects with LedgerError. */
export async function addProposals(reader: ScanReader, senders: readonly Sender[]): Promise<void> {
  const traced = senders.filter(({ source }) => source === "otel");
  const lacking = traced.filter(({ lacks }) => lacks.some(({ kind }) => !otherKinds.has(kind)));
  // Many senders lack only the cache, and must not take the places of those that lack more.
  const lacksMore = ({ lacks }: Sender): number => Number(lacks.some(({ kind }) => !minorKinds.has(kind)));
  lacking.sort((one, other) => lacksMore(other) - lacksMore(one));
  for (const sender of lacking.slice(0, limits.senderProposalsMax)) {
    const { prefix, service, lacks } = sender;
    const listId = prefix + serviceKeyOf(service);
    const sample = new TraceSample(reader);
    await sample.addNewest(listId);
    const table = await reader.attributeNames();
    const rows = rowsFor(table, serviceKeyOf(service), listId);
    const ungrouped = rows.findLast(needsRegrouping);
    if (ungrouped?.names.conversation !== undefined)
      for (const lack of lacks.filter(({ kind }) => kind === "conversation-id"))
        lack.remedy = `group the stored traces by the attribute that you have named: ${attributesCommand("regroup", { service, prefix: ungrouped.prefix })}`;
    const { names, attributes } = propose({
      records: await sample.recordsOf(service),
      read: ({ contextId, record }) => ownDialectOf(table, contextId)(record),
      names: namesAt(rows),
      hasSharedIds: lacks.some(({ kind }) => kind === "shared"),
      lacksText: lacks.some(({ kind }) => ["text", "format", "messages", "missing"].includes(kind)),
    });
    sender.attributes = attributes.slice(0, attributesMax);
    const proposed = nameMessagesOf(names);
    if (proposed.length === 0) continue;
    // Without a prefix, the names would apply to a service of the same name that another tenant has.
    const isAlone =
      prefix === usualPrefix && !traced.some((other) => other !== sender && other.service === service);
    const target = { service, prefix: isAlone ? "" : prefix, names: proposed };
    sender.proposal = create(AttributeProposalSchema, {
      ...target,
      command: attributesCommand("set", target),
    });
    if (names.conversation === undefined) continue;
    const onlyId = { ...target, names: nameMessagesOf({ conversation: names.conversation }) };
    for (const lack of lacks.filter(({ kind }) => kind === "conversation-id")) {
      lack.cause = `${names.conversation} looks like a conversation's id and is not read, so each trace is listed as one`;
      lack.remedy = `if it is one, declare it: ${attributesCommand("set", onlyId)}`;
    }
  }
}
