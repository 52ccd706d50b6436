import { quote } from "../errors.js";
import { sameBytes } from "../same-bytes.js";
import { encodeUtf8 } from "../utf8.js";
import { verifyInclusion } from "../merkle/inclusion-proof.js";
import { checkpointIn } from "./checkpoint.js";
import { leafHash, mismatch, openEvidence, payloadFault, } from "./evidence.js";
import { contextOrigin, parseNodeOrigin } from "./origin.js";
import { parseEntryRecord, parseHeadRecord } from "./records.js";
import { readTimestamp } from "./timestamp.js";
import { parseTwoSteps } from "./two-steps.js";
import { keyIdOf } from "./verifier-key.js";
export function openTwoSteps(file, options) {
    const { payload, hasher } = options;
    const steps = parseTwoSteps(file.record);
    const head = parseHeadRecord(steps.headRecord);
    const record = parseEntryRecord(steps.entryRecord);
    if (record.contextId !== head.contextId)
        return mismatch("record", `the entry is of context ${quote(record.contextId)}, and the head of ${quote(head.contextId)}`);
    const index = record.sequence - 1;
    const leaf = leafHash(steps.entryRecord, hasher);
    if (!verifyInclusion({ ...head, index, leaf, hashes: steps.hashes }, "rfc6962", hasher))
        return mismatch("path", `the entry and its ${steps.hashes.length} hashes do not lead to the root of its context`);
    const { origin } = checkpointIn(file.checkpoint);
    const keys = options.keys.map((key) => asNodeKey(key, origin, head, hasher));
    const opened = openEvidence({ ...file, record: steps.headRecord }, { keys, hasher });
    if (opened.kind === "mismatch")
        return opened;
    const subject = { kind: "entry", record };
    const payloadText = payload === undefined ? undefined : payloadFault(subject, payload, hasher);
    if (payloadText !== undefined)
        return mismatch("payload", payloadText);
    const stamp = openStamp(steps, file.index, hasher);
    if (typeof stamp === "string")
        return mismatch("timestamp", stamp);
    return { ...opened, subject, index, entryRecord: steps.entryRecord, head, stamp };
}
function asNodeKey(key, origin, head, hasher) {
    const node = parseNodeOrigin(origin);
    // A later generation needs trust of its own.
    if (node === undefined ||
        node.generation > head.generation ||
        key.name !== contextOrigin(node.logName, head.contextId, head.generation))
        return key;
    return { ...key, name: origin, keyId: keyIdOf(origin, key.publicKey, hasher) };
}
function openStamp({ stamp, headRecord }, index, hasher) {
    if (stamp === undefined)
        return undefined;
    const { checkpoint, response, hashes } = stamp;
    const tree = checkpointIn(checkpoint);
    if (!verifyInclusion({ ...tree, index, leaf: leafHash(headRecord, hasher), hashes }, "rfc6962", hasher))
        return "the stamped checkpoint does not have this state of the context";
    const { digest, timeMs } = readTimestamp(response);
    if (!sameBytes(digest, hasher.sha256(encodeUtf8(checkpoint))))
        return "the stamp is of another checkpoint";
    return { checkpoint, response, timeMs };
}
