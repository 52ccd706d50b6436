import { defined } from "../core/defined.js";
import { accountsFor, erasureKey, recordedErasure } from "../core/erasure.js";
import { verifyInclusion } from "../proofs/merkle/inclusion-proof.js";
import { VerificationError } from "./verification-error.js";
import { verifiedHash } from "./verified-history.js";
export class ProvenErasures {
    #parts;
    #proven = [];
    constructor(parts) {
        this.#parts = parts;
    }
    async check({ sequence, erased, id, key, payload, metadata }) {
        if (erased === undefined)
            return;
        if (id.length + key.length + payload.length + Object.keys(metadata).length > 0)
            throw new VerificationError("entry-changed", `entry ${sequence} came as erased, and has contents`, sequence);
        this.#proven = this.#proven.filter(({ to }) => to >= sequence);
        if (this.#proven.some((erasure) => accountsFor(erasure, Number(sequence), erased)))
            return;
        const { client, contextId, signal } = this.#parts;
        const named = erased.recordSequence > sequence ? erased.recordSequence - 1n : sequence;
        // A record that was re-appended after a fork is elsewhere than the entry says.
        for (const range of [{ after: named, limit: 1 }, { after: sequence }]) {
            for await (const record of client.get(contextId, {
                ...range,
                key: erasureKey,
                ...defined({ signal }),
            })) {
                const erasure = recordedErasure({
                    key: record.key,
                    payload: record.payload,
                    sequence: Number(record.sequence),
                    metadata: Object.entries(record.metadata),
                });
                if (erasure === undefined || !accountsFor(erasure, Number(sequence), erased))
                    continue;
                await this.#prove(record);
                this.#proven.push(erasure);
                return;
            }
        }
        throw new VerificationError("entry-changed", `entry ${sequence} came as erased, and no entry records that`, sequence);
    }
    async #prove(record) {
        const { client, contextId, follower, hasher, signal } = this.#parts;
        const { sequence } = record;
        const leaf = verifiedHash(contextId, record, hasher);
        const { proof } = await client.integrity.proveInclusion(contextId, { sequence, treeSize: sequence }, defined({ signal }));
        const size = Number(sequence);
        if (proof === undefined ||
            !verifyInclusion({ index: size - 1, size, leaf, root: proof.root, hashes: proof.hashes }, "rfc6962", hasher))
            throw new VerificationError("proof-invalid", `entry ${size} is not proven to be in its tree`, sequence);
        await follower.confirm({ size, root: proof.root }, signal);
    }
}
