import { create } from "@bufbuild/protobuf";
import { timeFieldOfSearch } from "../core/period.js";
import { vectorBytes } from "../core/vector.js";
import { EntrySchema } from "../gen/converge/context/v1/context_pb.js";
import { ledgerEntry } from "./entry.js";
import { selectionMessage, stepsMember } from "./selection.js";
import { checkedVector } from "./vector.js";
export async function search(options, send) {
    const { limit = 0, around = 0, newest = false, near = true, pageToken = "" } = options;
    const { vector, vectorModel = "", meaning = true, current = false } = options;
    const request = {
        selection: selectionMessage({
            ...options,
            timeField: timeFieldOfSearch(options.during, options.timeField),
        }),
        conversation: checkedId("conversation", options.conversation),
        user: checkedId("user", options.user),
        prefixes: [...(options.prefixes ?? [])],
        groupBy: options.groupBy ?? "",
        limit,
        around,
        newest,
        current,
        withoutNeighbours: !near,
        ...(vector !== undefined && { vector: vectorBytes(checkedVector(vector, vectorModel)) }),
        vectorModel,
        withoutMeaning: !meaning,
        messagesFirst: options.messagesFirst ?? false,
        pageToken,
    };
    const { hits, gaps, nextPageToken } = await send(request);
    return { hits: hits.map(searchHit), complete: gaps.length === 0, gaps, nextPageToken };
}
function checkedId(option, id) {
    if (id === "")
        throw new RangeError(`${option} is empty: give an id, or leave the option out`);
    return id ?? "";
}
function searchHit(hit) {
    const { contextId, conversation, title, user, score, replacedBy, retired } = hit;
    return {
        context: contextId,
        ...(conversation !== "" && { conversation }),
        ...(title !== "" && { title }),
        ...(user !== "" && { user }),
        score,
        ...stepsMember(hit.steps),
        ...(replacedBy !== "" && { replacedBy, retired }),
        ...foundEntry(hit.found, contextId),
        before: hit.before.map((neighbour) => foundEntry(neighbour, contextId)),
        after: hit.after.map((neighbour) => foundEntry(neighbour, contextId)),
    };
}
function foundEntry(found, contextId) {
    const { excerpt = "", shortened = false, entry = create(EntrySchema) } = found ?? {};
    return { excerpt, shortened, entry: ledgerEntry(entry, contextId) };
}
