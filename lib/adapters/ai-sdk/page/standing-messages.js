export class StandingMessages {
    #stored = new Set();
    #end;
    #coming;
    #seen = [];
    #hiddenEnd;
    watch(chat) {
        const { get, set } = accessorOf(chat, "messages") ?? {};
        if (get === undefined || set === undefined)
            return;
        Object.defineProperty(chat, "messages", {
            configurable: true,
            get,
            set: (messages) => {
                this.see(chat.messages);
                set.call(chat, messages);
                this.see(messages);
            },
        });
    }
    see(messages) {
        const ids = messages.map(({ id }) => id).filter((id) => this.#stored.has(id));
        if (this.#coming !== undefined && ids.includes(this.#coming))
            [this.#end, this.#coming] = [this.#coming, undefined];
        const hidden = this.#seen.indexOf(ids[0] ?? "");
        if (hidden > 0)
            this.#hiddenEnd = this.#seen[hidden - 1];
        // The list has another beginning: the page shows old messages again, or another branch.
        else if (hidden === -1 && ids.length > 0 && this.#seen.length > 0)
            this.#hiddenEnd = undefined;
        this.#seen = ids;
    }
    show(messages) {
        this.#seen = messages.map(({ id }) => id);
        for (const id of this.#seen)
            this.#stored.add(id);
        [this.#end, this.#coming, this.#hiddenEnd] = [this.#seen.at(-1), undefined, undefined];
    }
    isCutFrom(stored, messages) {
        this.see(messages);
        return this.#isCut() && stored.at(-1)?.id === this.#end;
    }
    forget() {
        this.#end = undefined;
    }
    send(messages) {
        this.#coming = undefined;
        this.see(messages);
        const [end, last] = [this.#end, messages.at(-1)];
        const isNew = last?.role === "user" && !this.#stored.has(last.id);
        const parentId = isNew && this.#isCut() ? (this.#seen.at(-1) ?? this.#hiddenEnd ?? null) : undefined;
        if (isNew)
            this.#stored.add(last.id);
        this.#end = last?.id;
        const undo = () => {
            if (isNew)
                this.#stored.delete(last.id);
            if (this.#end === last?.id)
                this.#end = isNew ? end : undefined;
        };
        return { parentId, undo };
    }
    expect(answerId) {
        this.#stored.add(answerId);
        this.#coming = answerId;
    }
    #isCut() {
        return this.#end !== undefined && !this.#seen.includes(this.#end);
    }
}
function accessorOf(object, name) {
    if (object === null)
        return undefined;
    const prototype = Object.getPrototypeOf(object);
    return Object.getOwnPropertyDescriptor(object, name) ?? accessorOf(prototype, name);
}
