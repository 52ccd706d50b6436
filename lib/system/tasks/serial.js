export class SerialQueue {
    #last = Promise.resolve();
    #pending = 0;
    #refusal;
    get isIdle() {
        return this.#pending === 0;
    }
    run(task) {
        if (this.#refusal !== undefined)
            return Promise.reject(this.#refusal());
        const ended = () => {
            this.#pending -= 1;
        };
        this.#pending += 1;
        const result = this.#last.then(task);
        this.#last = result.then(ended, ended);
        return result;
    }
    close(refusal) {
        this.#refusal = refusal;
    }
}
export class KeyedSerialQueue {
    #last = new Map();
    async run(key, task) {
        const result = this.#last.get(key)?.then(task, task) ?? task();
        this.#last.set(key, result);
        try {
            return await result;
        }
        finally {
            if (this.#last.get(key) === result)
                this.#last.delete(key);
        }
    }
    async settled(key) {
        await this.#last.get(key)?.catch(() => { });
    }
}
export function singleFlight(task) {
    let running = Promise.resolve();
    let next;
    const run = () => {
        next = undefined;
        return task();
    };
    return () => (running = next ??= running.then(run, run));
}
