import { builtInLabelNames, labelOf, splitLabel } from "./labels.js";
import { limits } from "./limits.js";
const leftOutName = "left-out";
export const tooMany = labelOf(leftOutName, "(too many)");
const singleNames = new Set(["environment", "release"]);
const unprintable = /[\p{Cc}\p{Surrogate}\u2028\u2029]/u;
export class LabelList {
    #values = new Map();
    add(name, value) {
        if (value.trim() === "")
            return;
        if (!isLabelName(name))
            this.#put(leftOutName, "(unusable name)");
        else if (isLabelValue(value))
            this.#put(name, value);
        else
            this.#put(leftOutName, name);
    }
    addAll(labels) {
        for (const label of labels ?? []) {
            const { name, value } = splitLabel(label);
            this.#put(name, value);
        }
    }
    labels() {
        if (this.#values.size === 0)
            return undefined;
        const all = [];
        for (const [name, values] of this.#values)
            for (const value of values)
                all.push(labelOf(name, value));
        if (all.length <= limits.turnLabelsMax)
            return all.sort();
        return [...this.#ranked().slice(0, limits.turnLabelsMax - 1), tooMany].sort();
    }
    #put(name, value) {
        const values = this.#values.get(name);
        if (values === undefined)
            this.#values.set(name, new Set([value]));
        else if (!singleNames.has(name) && values.size <= limits.turnLabelsMax)
            values.add(value);
    }
    #ranked() {
        const labelsOf = (name) => Array.from(this.#values.get(name) ?? [], (value) => labelOf(name, value));
        const own = [...this.#values.keys()]
            .filter((name) => name !== leftOutName && !builtInLabelNames.includes(name))
            .sort()
            .flatMap((name) => labelsOf(name).map((label, nth) => ({ label, nth })))
            .sort((one, other) => one.nth - other.nth);
        return [
            ...builtInLabelNames.flatMap(labelsOf),
            ...own.map(({ label }) => label),
            ...labelsOf(leftOutName).filter((label) => label !== tooMany),
        ];
    }
}
export function joinedLabels(lists) {
    const distinct = new Set(lists);
    distinct.delete(undefined);
    if (distinct.size <= 1)
        return distinct.values().next().value;
    const list = new LabelList();
    for (const labels of distinct)
        list.addAll(labels);
    return list.labels();
}
export function isLabelName(name) {
    return (name !== "" && name.length <= limits.labelNameLengthMax && !name.includes("=") && !unprintable.test(name));
}
export function isLabelValue(value) {
    return value.length <= limits.labelValueLengthMax && !unprintable.test(value);
}
