import { defined } from "../core/defined.js";
import { accountsFor, erasureKey, recordedErasure } from "../core/erasure.js";
import { storedFields } from "./entry.js";
import { VerificationError } from "./verification-error.js";
import { provenTree, verifiedHash } from "./verified-history.js";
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
                const erasure = recordedErasure(storedFields(record));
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
        await follower.confirm(provenTree(record, leaf, proof, hasher), signal);
    }
}
