import { fromBinary } from "@bufbuild/protobuf";
import { decodePair, entryTag } from "../core/entry-wire.js";
import { followTag } from "../core/follow-tag.js";
import { unlessThrown } from "../core/unless-thrown.js";
import { WireReader } from "../core/wire-reader.js";
import { FollowContextsResponseSchema, FollowEventSchema, } from "../gen/converge/ledger/v1/ledger_pb.js";
const noBytes = new Uint8Array(0);
export function parseFollowPage(bytes) {
    const events = [];
    const page = new WireReader(bytes);
    while (!page.done) {
        if (page.uint() !== followTag.event)
            return fromBinary(FollowContextsResponseSchema, bytes);
        const event = page.bytes();
        events.push(unlessThrown(() => entryEvent(new WireReader(event))) ?? fromBinary(FollowEventSchema, event));
    }
    return { $typeName: "converge.ledger.v1.FollowContextsResponse", events };
}
function entryEvent(event) {
    if (event.uint() !== followTag.entryEvent)
        return undefined;
    const placed = event.message();
    if (placed.uint() !== followTag.contextId)
        return undefined;
    const contextId = placed.text();
    const entry = placed.uint() === followTag.entry ? plainEntry(placed.message()) : undefined;
    if (entry === undefined || !placed.done || event.done || event.uint() !== followTag.cursor)
        return undefined;
    const cursor = event.text();
    if (!event.done)
        return undefined;
    const value = { $typeName: "converge.ledger.v1.ContextEntry", contextId, entry };
    return { $typeName: "converge.ledger.v1.FollowEvent", event: { case: "entry", value }, cursor };
}
function plainEntry(reader) {
    const entry = {
        $typeName: "converge.context.v1.Entry",
        id: "",
        key: "",
        payload: noBytes,
        sequence: 0n,
        appendedAtNs: 0n,
        metadata: {},
        lamport: 0n,
        contentHash: noBytes,
    };
    while (!reader.done) {
        const field = reader.uint();
        if (field === entryTag.id)
            entry.id = reader.text();
        else if (field === entryTag.key)
            entry.key = reader.text();
        else if (field === entryTag.payload)
            entry.payload = reader.bytes();
        else if (field === entryTag.sequence)
            entry.sequence = reader.uint64();
        else if (field === entryTag.appendedAtNs)
            entry.appendedAtNs = reader.uint64();
        else if (field === entryTag.lamport)
            entry.lamport = reader.uint64();
        else if (field === entryTag.contentHash)
            entry.contentHash = reader.bytes();
        else if (field === entryTag.metadata) {
            const [name, value] = decodePair(reader.message());
            if (name === "__proto__")
                return undefined;
            entry.metadata[name] = value;
        }
        else
            return undefined;
    }
    return entry;
}
