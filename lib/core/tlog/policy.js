import { asError, quote } from "../errors.js";
import { limits } from "../limits.js";
import { refused } from "../reasons.js";
import { sameBytes } from "../same-bytes.js";
import { asWritten } from "../text-file.js";
import { formatVerifierKey, keyTypes, parseVerifierKey } from "./verifier-key.js";
export const noWitnesses = { logs: [], witnesses: [], groups: [], quorum: "none" };
export function parsePolicy(received, hasher) {
    if (received.length > limits.policyBytesMax)
        throw invalid(`has more than ${limits.policyBytesMax} bytes`);
    const logs = [];
    const witnesses = [];
    const groups = [];
    let quorum;
    const isMember = new Map();
    const define = (name) => {
        if (name === "none" || isMember.has(name))
            throw new Error(`the name ${quote(name)} is taken`);
        isMember.set(name, false);
    };
    const known = (name) => {
        if (!isMember.has(name))
            throw new Error(`${quote(name)} is no witness or group of an earlier line`);
    };
    const read = ([word, first = "", second = "", ...rest]) => {
        if (word === "log" && first !== "" && rest.length === 0)
            logs.push(parseVerifierKey(first, hasher));
        else if (word === "witness" && second !== "" && rest.length <= 1) {
            const key = parseVerifierKey(second, hasher, keyTypes.witness);
            if (witnesses.some((other) => sameBytes(other.key.publicKey, key.publicKey)))
                throw new Error("an earlier witness has the same key");
            define(first);
            if (witnesses.push({ name: first, key, url: rest[0] }) > limits.policyWitnessesMax)
                throw new Error(`there are more than ${limits.policyWitnessesMax} witnesses`);
        }
        else if (word === "group" && rest.length > 0) {
            const threshold = second === "any" ? 1 : second === "all" ? rest.length : Number(/^\d+$/.exec(second)?.[0]);
            if (!(threshold >= 1 && threshold <= rest.length))
                throw new Error(`${quote(second)} is not any, all, or a number from 1 to ${rest.length}`);
            for (const member of rest) {
                known(member);
                if (isMember.get(member) === true)
                    throw new Error(`${quote(member)} is a member twice`);
                isMember.set(member, true);
            }
            define(first);
            groups.push({ name: first, threshold, members: rest });
        }
        else if (word === "quorum" && first !== "" && second === "") {
            if (quorum !== undefined)
                throw new Error("there is a quorum already");
            if (first !== "none")
                known(first);
            quorum = first;
        }
        else
            throw new Error("it is not log KEY, witness NAME KEY [URL], group NAME any|all|N MEMBER..., or quorum NAME");
    };
    for (const [index, line] of asWritten(received).split("\n").entries()) {
        const words = line.split(/[ \t]+/).filter((word) => word !== "");
        try {
            if (/[\0-\b\v-\u001f\u007f]/.test(line))
                throw new Error("it has a control character");
            if (words[0]?.startsWith("#") === false)
                read(words);
        }
        catch (error) {
            throw invalid(`line ${index + 1}: ${asError(error).message}`);
        }
    }
    if (quorum === undefined)
        throw invalid("has no line `quorum NAME`");
    return { logs, witnesses, groups, quorum };
}
function invalid(fault) {
    return refused("POLICY_INVALID", `Policy ${fault}`, { field: "policy" });
}
export function formatPolicy({ logs, witnesses, groups, quorum }, hasher) {
    return [
        ...logs.map(({ name, publicKey }) => `log ${formatVerifierKey(name, publicKey, hasher)}`),
        ...witnesses.map(({ name, key }) => `witness ${name} ${formatVerifierKey(key.name, key.publicKey, hasher, keyTypes.witness)}`),
        ...groups.map(({ name, threshold, members }) => `group ${name} ${threshold} ${members.join(" ")}`),
        `quorum ${quorum}\n`,
    ].join("\n");
}
export function meetsQuorum({ groups, quorum }, cosigned) {
    const met = new Set(["none", ...cosigned]);
    for (const { name, threshold, members } of groups)
        if (members.filter((member) => met.has(member)).length >= threshold)
            met.add(name);
    return met.has(quorum);
}
export function canBeMetTwice({ groups, quorum }) {
    const twice = new Set(["none"]);
    // No witness or group is a member of two groups.
    for (const { name, threshold, members } of groups)
        if (members.length + members.filter((member) => twice.has(member)).length >= 2 * threshold)
            twice.add(name);
    return twice.has(quorum);
}
