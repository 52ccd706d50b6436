const pairBase = 2 ** 23;
const keyBytes = 56;
const stringBytes = 32;
class Numbering {
    keys = [];
    numbers = new Map();
    add(key) {
        this.numbers.set(key, this.keys.length);
        return this.keys.push(key) - 1;
    }
}
export class GroupNumbers {
    bytes = 0;
    #levels = [];
    #last = [];
    #lastNumber = 0;
    numberOf(group) {
        let isLast = true;
        for (let depth = 0; isLast && depth < group.length; depth += 1)
            isLast = group[depth] === this.#last[depth];
        if (!isLast)
            this.#lastNumber = this.#lookUp(group);
        return this.#lastNumber;
    }
    #lookUp(group) {
        let number = 0;
        for (let depth = 0; depth < group.length; depth += 1) {
            const { values, pairs } = (this.#levels[depth] ??= { values: new Numbering(), pairs: new Numbering() });
            const value = group[depth] ?? null;
            this.#last[depth] = value;
            const pair = number * pairBase + (values.numbers.get(value) ?? this.#addValue(values, value));
            number = depth === 0 ? pair : (pairs.numbers.get(pair) ?? this.#addPair(pairs, pair));
        }
        return number;
    }
    valuesOf(group) {
        const found = [];
        let number = group;
        for (const { values, pairs } of [...this.#levels].reverse()) {
            const pair = pairs.keys[number] ?? number;
            found.unshift(values.keys[pair % pairBase] ?? null);
            number = Math.floor(pair / pairBase);
        }
        return found;
    }
    #addValue(values, value) {
        this.bytes += keyBytes + stringBytes + (value?.length ?? 0);
        // A value may be a slice that keeps its whole payload in memory.
        return values.add(JSON.parse(JSON.stringify(value)));
    }
    #addPair(pairs, pair) {
        this.bytes += keyBytes;
        return pairs.add(pair);
    }
}
