export class Recent {
    #values = new Map();
    #sizeMax;
    #sizeOf;
    #size = 0;
    constructor(sizeMax, sizeOf = () => 1) {
        this.#sizeMax = sizeMax;
        this.#sizeOf = sizeOf;
    }
    get(key) {
        const value = this.#values.get(key);
        if (value !== undefined)
            this.set(key, value);
        return value;
    }
    set(key, value) {
        this.delete(key);
        if (this.#sizeOf(value) > this.#sizeMax)
            return;
        this.#values.set(key, value);
        this.#size += this.#sizeOf(value);
        while (this.#size > this.#sizeMax)
            this.delete(this.#values.keys().next().value ?? "");
    }
    delete(key) {
        const value = this.#values.get(key);
        if (value === undefined)
            return;
        this.#values.delete(key);
        this.#size -= this.#sizeOf(value);
    }
    deleteAll(prefix) {
        for (const key of this.#values.keys())
            if (key.startsWith(prefix))
                this.delete(key);
    }
}
