import { hex } from "./hex.js";
export const pruneReason = "thread pruned";
const movedPrefix = "chat moved to ";
const reasonsAfterSuccessor = new Set([pruneReason, "replaced by add_memory"]);
const reasonBeforeSuccessor = "overwritten by a move";
export function isTidying(erasure) {
    return followsSuccessor(erasure) || isMove(erasure) || erasure.reason === reasonBeforeSuccessor;
}
export function followsSuccessor({ reason }) {
    return reasonsAfterSuccessor.has(reason);
}
export function isMove({ reason }) {
    return reason.startsWith(movedPrefix);
}
export function moveReason(targetDigest) {
    return movedPrefix + hex(targetDigest.subarray(0, 16));
}
export const gapReason = "missing in the imported dump";
