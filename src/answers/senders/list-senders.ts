/**
 * ListSenders: a census of the contexts, and then a sample of them, in which the folders take turns.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { limits } from "../../core/limits.ts";
import {
  type ListSendersRequest,
  type ListSendersResponse,
  ListSendersResponseSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader, unansweredGaps } from "../scan-reader.ts";
import { type Survey, takeCensus } from "./census.ts";
import { Folder, type ListedContext } from "./folder.ts";
import { addProposals } from "./proposals.ts";
import { type Reads, Sampler } from "./sampler.ts";
import { Tally } from "./tally.ts";

/** A slow server makes this many reads, whatever time they take. */
const readsMin = 16;
const gapsMax = 20;

/** Rejects with LedgerError. */
export async function listSenders(
  call: ConversationCall,
  { prefix, sinceNs }: Omit<ListSendersRequest, "$typeName">,
): Promise<ListSendersResponse> {
  using reader = new ScanReader(call);
  const survey: Survey = {
    ledger: call.ledger,
    reader,
    prefix,
    sinceNs,
    root: new Folder(),
    gaps: new Set(),
  };
  await takeCensus(survey);
  const tally = new Tally(survey);
  const endMs = reader.slot.ageMs + limits.sendersReadingMs;
  let reads = 0;
  for await (const _ of readsOf(survey.root, new Sampler(survey, tally))) {
    reads += 1;
    if (reads >= limits.conversationsExaminedMax || (reads >= readsMin && reader.slot.ageMs > endMs)) break;
  }
  const senders = tally.senders();
  await addProposals(reader, senders);
  const gaps = [...unansweredGaps(reader), ...survey.gaps].slice(0, gapsMax);
  if (senders.length > limits.sendersMax)
    gaps.push(`only the newest ${limits.sendersMax} of ${senders.length} senders are listed`);
  return create(ListSendersResponseSchema, {
    senders: senders.slice(0, limits.sendersMax),
    sampled: survey.root.hasUnread || senders.some(({ sampled }) => sampled),
    contexts: survey.root.count,
    gaps,
  });
}

async function* readsOf(folder: Folder, sampler: Sampler): Reads {
  async function* readsOfContext(context: ListedContext): Reads {
    folder.unread.delete(context);
    yield* sampler.readsOf(context);
  }
  const { contexts, subfolders } = folder.newest();
  const own = contexts.map(readsOfContext);
  // Beside the folder of traces, each context is a service, and gets the turns of a folder.
  const branches = folder.subfolders.has(`${folder.path}traces/`) ? own : [inTurns(own)];
  yield* inTurns([...branches, ...subfolders.map((subfolder) => readsOf(subfolder, sampler))]);
}

async function* inTurns(branches: readonly Reads[]): Reads {
  const open = new Set(branches);
  while (open.size > 0)
    for (const branch of open) {
      if ((await branch.next()).done === true) open.delete(branch);
      else yield;
    }
}
