import { quote } from "../core/errors.js";
import { unlessThrown } from "../core/unless-thrown.js";
import { likelyOption } from "./likely-option.js";
const warningsMax = 200;
const warned = new Set();
const checkedFields = new Set();
export function warnOfUnknownOptions(call, options, names) {
    if (typeof options === "string")
        warnOnce(`${call} was given a text in the place of its options`, () => takes(names));
    if (typeof options !== "object" || options === null)
        return;
    // A proxy may throw.
    for (const name of unlessThrown(() => givenNames(options)) ?? [])
        if (typeof names[name] !== "boolean")
            warnOfName(call, name, names);
}
export function warnOfMisspeltFields(subject, fields, names) {
    for (const name in fields) {
        if (names.includes(name) || checkedFields.has(name) || checkedFields.size === warningsMax)
            continue;
        checkedFields.add(name);
        const likely = likelyOption(name, names);
        if (likely !== undefined)
            warnOnce(`${subject} has no field ${quote(name)}, so it is ignored`, () => `did you mean ${likely}?`);
    }
}
function givenNames(options) {
    const prototype = Object.getPrototypeOf(options);
    // The literals of another realm have another `Object.prototype`.
    return prototype === null || Object.getPrototypeOf(prototype) === null ? Object.keys(options) : [];
}
export function withOptionWarnings(calls, table, path = "") {
    const members = Object.entries(calls).map(([name, member]) => {
        const row = table[name];
        // The console's build leaves out the calls that it does not use.
        if (member === undefined)
            return [name, member];
        if (typeof member !== "function")
            return [name, withOptionWarnings(member, row, `${path}${name}.`)];
        if (!Array.isArray(row))
            return [name, member];
        const call = path + name;
        const checked = (...given) => {
            for (const [at, names] of row.entries())
                if (names !== null)
                    warnOfUnknownOptions(call, given[at], names);
            return member(...given);
        };
        return [
            name,
            Object.defineProperties(checked, { name: { value: name }, length: { value: member.length } }),
        ];
    });
    return Object.fromEntries(members);
}
function warnOfName(call, name, names) {
    warnOnce(`${call} has no option ${quote(name)}, so it is ignored`, () => {
        const likely = likelyOption(name, optionsIn(names));
        return likely === undefined ? takes(names) : `did you mean ${likely}?`;
    });
}
function takes(names) {
    return `it takes ${optionsIn(names).join(", ")}`;
}
function optionsIn(names) {
    return Object.keys(names).filter((name) => names[name]);
}
function warnOnce(problem, adviceOf) {
    if (warned.size === warningsMax || warned.has(problem))
        return;
    warned.add(problem);
    const last = warned.size === warningsMax ? " (further unknown options are not reported)" : "";
    // oxlint-disable-next-line no-console -- released programs pass such options, and must not begin to throw
    console.warn(`converge-ledger: ${problem}; ${adviceOf()}${last}`);
}
