export class StandingMessages {
    #stored = new Set();
    #end;
    #own;
    #hasStoredBranch = false;
    #seen = [];
    #hiddenEnd;
    watch(chat) {
        const accessor = accessorOf(chat, "messages");
        if (accessor === undefined || "value" in accessor)
            return;
        Object.defineProperty(chat, "messages", {
            configurable: true,
            get: () => accessor.get?.call(chat),
            set: (messages) => {
                this.see(chat.messages);
                accessor.set?.call(chat, messages);
                this.see(messages);
            },
        });
    }
    see(messages) {
        if (!this.#hasStoredBranch && this.#own === undefined)
            this.#adoptTurns(messages);
        let ids = messages.map(({ id }) => id).filter((id) => this.#stored.has(id));
        const own = this.#own;
        if (own?.answer !== undefined && ids.includes(own.answer) && !this.#seen.includes(own.answer)) {
            // The SDK puts a running answer back into a list that has lost it with its question.
            if (own.question !== undefined && !ids.includes(own.question))
                ids = ids.filter((id) => id !== own.answer);
            else if (own.isListed === undefined)
                [this.#end, own.isListed] = [own.answer, true];
        }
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
        [this.#end, this.#own, this.#hiddenEnd] = [this.#seen.at(-1), undefined, undefined];
        this.#hasStoredBranch = true;
    }
    isCutFrom(stored, messages) {
        this.see(messages);
        // A request that was stopped early has an answer which the page has never had.
        const hasUnseenAnswer = this.#end === this.#own?.question && stored.at(-1)?.role === "assistant";
        return this.#isCut() && stored.slice(hasUnseenAnswer ? -2 : -1).some(({ id }) => id === this.#end);
    }
    forget() {
        this.#end = undefined;
    }
    send(messages) {
        this.see(messages);
        const [end, last] = [this.#end, messages.at(-1)];
        const isNew = last?.role === "user" && !this.#stored.has(last.id);
        const parentId = isNew && this.#isCut() ? (this.#seen.at(-1) ?? this.#hiddenEnd ?? null) : undefined;
        if (isNew)
            this.#stored.add(last.id);
        this.#end = last?.id;
        this.#own = { question: messages.findLast(({ role }) => role === "user")?.id };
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
        if (this.#own !== undefined)
            this.#own.answer = answerId;
    }
    #adoptTurns(messages) {
        const first = messages.findIndex(({ role }) => role === "user");
        const last = messages.findLastIndex(({ role }) => role === "assistant");
        for (const { id } of first === -1 ? [] : messages.slice(first, last + 1)) {
            if (!this.#stored.has(id))
                this.#end = id;
            this.#stored.add(id);
        }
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
