import { defined } from "../core/defined.js";
import { checkOptions, readPrefix } from "./options.js";
export function argument(name, rule) {
    return (value, call) => rule(value, name, call);
}
export function checkedCalls(calls, table, path = "") {
    const members = Object.entries(calls).map(([name, member]) => {
        const row = table[name];
        if (typeof member !== "function")
            return [name, checkedCalls(member, row, `${path}${name}.`)];
        const checked = checkedMethod(path + name, member, row);
        return [
            name,
            Object.defineProperties(checked, { name: { value: name }, length: { value: member.length } }),
        ];
    });
    return Object.fromEntries(members);
}
function checkedMethod(call, method, row) {
    const iterates = "iterates" in row;
    const rules = iterates ? row.iterates : row;
    return (...given) => {
        try {
            const ofForm = typeof rules === "function" ? rules(given[0], given[1]) : rules;
            checkArguments(call, given, ofForm);
            for (const [at, rule] of ofForm.entries())
                if (typeof rule === "object" && rule?.["prefix"] === readPrefix)
                    given[at] = withoutStars(given[at]);
        }
        catch (error) {
            if (iterates)
                throw error;
            return Promise.reject(error);
        }
        return method(...given);
    };
}
function withoutStars(options) {
    if (options === undefined)
        return options;
    const { prefix, prefixes } = options;
    const bare = (text) => text.replace(/\*$/, "");
    return { ...options, ...defined({ prefix: prefix && bare(prefix), prefixes: prefixes?.map(bare) }) };
}
function checkArguments(call, given, rules) {
    for (let at = 0; at < Math.max(given.length, rules.length); at++) {
        const rule = rules[at];
        if (typeof rule === "function")
            rule(given[at], call);
        else if (rule === undefined && given[at] !== undefined)
            throw new TypeError(`${call} has no argument ${at + 1} in this form: give all options in one object`);
        else if (rule)
            checkOptions(call, given[at], rule);
    }
}
