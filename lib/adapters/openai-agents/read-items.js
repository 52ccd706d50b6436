export class ReadItems {
    #earlier;
    #last;
    get all() {
        return this.#last ?? this.#earlier;
    }
    get beforeLastRead() {
        return this.#earlier ?? this.#last;
    }
    noteRead(ids) {
        this.#settle();
        this.#last = ids;
    }
    noteAdded(ids) {
        this.#settle();
        for (const id of ids)
            this.#earlier?.add(id);
    }
    noteRemoved(ids) {
        this.#settle();
        for (const id of ids)
            this.#earlier?.delete(id);
    }
    noteReplaced(ids) {
        [this.#earlier, this.#last] = [new Set(ids), undefined];
    }
    #settle() {
        if (this.#last !== undefined)
            this.noteReplaced(this.#last);
    }
}
export class CachedItems {
    ids = new Set();
    isStale = false;
    #ofRun;
    replace(ids) {
        [this.ids, this.isStale, this.#ofRun] = [new Set(ids), false, undefined];
    }
    noteRun(ids) {
        this.#ofRun = ids;
    }
    noteRead(ids, limit) {
        const ofRun = this.#ofRun;
        this.#ofRun = undefined;
        if (ofRun !== undefined && ids.size < limit && limit < Infinity && [...ids].every((id) => ofRun.has(id)))
            this.replace(ids);
    }
}
