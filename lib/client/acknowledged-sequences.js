const contextsMax = 10_000;
export class AcknowledgedSequences {
    #sequences = new Map();
    note(contextId, sequence) {
        const known = this.#sequences.get(contextId) ?? 0n;
        this.#sequences.delete(contextId);
        this.#sequences.set(contextId, sequence > known ? sequence : known);
        if (this.#sequences.size <= contextsMax)
            return;
        const [oldest] = this.#sequences.keys();
        if (oldest !== undefined)
            this.#sequences.delete(oldest);
    }
    lost(contextId, sequence) {
        if (this.of(contextId) > sequence)
            this.#sequences.set(contextId, sequence);
    }
    of(contextId) {
        return this.#sequences.get(contextId) ?? 0n;
    }
}
