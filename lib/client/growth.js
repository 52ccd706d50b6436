import { refused } from "../core/reasons.js";
import { checkSignatures } from "./check-signatures.js";
import { checkCheckpointPair, parseCheckpoint } from "../core/tlog/checkpoint.js";
import { generationsText } from "../core/tlog/origin.js";
import { parseNote } from "../core/tlog/signed-note.js";
import { parseVerifierKey } from "../core/tlog/verifier-key.js";
export function readCheckpoint(text) {
    return parseCheckpoint(parseNote(text).text);
}
export async function verifyGrowth(olderText, newerText, { keys, proof, hasher }) {
    const older = readCheckpoint(olderText);
    const newer = readCheckpoint(newerText);
    const pair = {
        checkpoints: [olderText, newerText],
        keys: keys.map((key) => parseVerifierKey(key, hasher)),
        hasher,
    };
    let checked = checkCheckpointPair({ ...pair, hashes: [] });
    if (checked.kind === "mismatch" && checked.part === "proof" && older.size < newer.size) {
        const hashes = await proof({ origin: older.origin, from: older.size, to: newer.size });
        checked = checkCheckpointPair({ ...pair, hashes });
    }
    const generations = generationsText(older.origin, newer.origin);
    if (older.size > newer.size && (older.origin === newer.origin || generations !== undefined))
        throw wrongOrder(older, newer, generations);
    if (checked.kind === "mismatch")
        throw mismatch(checked.part, checked.message);
    await checkSignatures(checked.signatures);
    if (checked.kind === "fork")
        throw refused("CHECKPOINTS_FORK", checked.message, { remedy });
    return { older, newer, signers: [...new Set(checked.signatures.map(({ key }) => key))] };
}
const remedy = "keep both files: together they prove it to anybody";
function wrongOrder(older, newer, generations) {
    const sizes = `the old checkpoint of ${older.origin} has ${older.size} leaves, and the new one ${newer.size}`;
    const why = generations ?? "they are the wrong way round, or the log has lost entries";
    return mismatch("order", `${sizes}: ${why}`);
}
function mismatch(part, message) {
    return refused("CHECKPOINTS_MISMATCH", message, { field: part });
}
