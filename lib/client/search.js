import { create } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { vectorBytes } from "../core/vector.js";
import { EntrySchema } from "../gen/converge/context/v1/context_pb.js";
import { ledgerEntry } from "./entry.js";
import { explainedSteps, selectionMessage, stepsMember } from "./selection.js";
import { checkedVector } from "./vector.js";
export async function search(options, send) {
    const { limit = 0, around = 0, newest = false, near = true, pageToken = "" } = options;
    const selection = selectionMessage(options);
    const { vectorModel = "", meaning = true } = options;
    const vector = options.vector === undefined
        ? new Uint8Array(0)
        : vectorBytes(checkedVector(options.vector, vectorModel));
    const request = {
        selection,
        limit,
        around,
        newest,
        withoutNeighbours: !near,
        vector,
        vectorModel,
        withoutMeaning: !meaning,
        pageToken,
    };
    const { hits, gaps, nextPageToken } = await send(request).catch(explain);
    return {
        hits: hits.map(({ contextId, score, steps, found, before, after }) => ({
            context: contextId,
            score,
            ...stepsMember(steps),
            ...foundEntry(found, contextId),
            before: before.map((neighbour) => foundEntry(neighbour, contextId)),
            after: after.map((neighbour) => foundEntry(neighbour, contextId)),
        })),
        complete: gaps.length === 0,
        gaps,
        nextPageToken,
    };
}
function foundEntry(found, contextId) {
    const { excerpt = "", shortened = false, entry = create(EntrySchema) } = found ?? {};
    return { excerpt, shortened, entry: ledgerEntry(entry, contextId) };
}
function explain(error) {
    if (!(error instanceof ConnectError) || error.code !== Code.Unimplemented)
        throw explainedSteps(error);
    throw new ConnectError("the server cannot search: it is of an older version, or no ledger; update it, or check the address", Code.Unimplemented);
}
