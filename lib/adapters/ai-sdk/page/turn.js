export const browser = globalThis;
export function isHidden() {
    return browser.document?.visibilityState === "hidden";
}
export class Turn {
    startedCalls = new Set();
    running = new Set();
    #key;
    #unsent;
    #restored;
    #answer;
    #last = Promise.resolve();
    constructor(address) {
        this.#key = `converge-ledger ${address}`;
        const { unsent = [], answer } = read(this.#key);
        this.#unsent = new Set(unsent);
        this.#restored = unsent;
        this.#answer = answer;
        this.#keep();
    }
    get answer() {
        return this.#answer;
    }
    set answer(answer) {
        this.#answer = answer;
        this.#keep();
    }
    takeRestored() {
        const restored = this.#restored;
        this.#restored = [];
        return restored;
    }
    markUnsent(request) {
        this.#unsent.add(request);
        this.#keep();
    }
    markSettled(request) {
        this.#unsent.delete(request);
        this.#keep();
    }
    inOrder(task) {
        const result = this.#last.then(task);
        this.#last = result.catch(() => { });
        return result;
    }
    abandon() {
        for (const controller of this.running)
            controller.abort();
        this.#unsent.clear();
        this.#restored = [];
        this.answer = undefined;
    }
    #keep = (event) => {
        if (browser.document === undefined)
            return;
        const isEmpty = this.#unsent.size === 0 && this.#answer === undefined;
        const listen = isEmpty ? "removeEventListener" : "addEventListener";
        browser[listen]?.("pagehide", this.#keep);
        browser.document[listen]("visibilitychange", this.#keep);
        const isAway = isHidden() || event?.type === "pagehide";
        write(this.#key, isAway && !isEmpty ? { unsent: [...this.#unsent], answer: this.#answer } : undefined);
    };
}
function read(key) {
    try {
        return browser.document ? JSON.parse(browser.sessionStorage.getItem(key) ?? "{}") : {};
    }
    catch {
        return {};
    }
}
function write(key, kept) {
    try {
        browser.sessionStorage.removeItem(key);
        if (kept !== undefined)
            browser.sessionStorage.setItem(key, JSON.stringify(kept));
    }
    catch {
        // The storage is forbidden or full. The turn then lasts as long as the page.
    }
}
