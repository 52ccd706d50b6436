export const builtInLabelNames = ["environment", "release", "prompt", "tag"];
export function labelOf(name, value) {
    return `${name}=${value}`;
}
export function splitLabel(label) {
    const at = label.indexOf("=");
    return { name: label.slice(0, at), value: label.slice(at + 1) };
}
export function valuesOfLabel(labels, name) {
    const prefix = labelOf(name, "");
    return labels?.filter((label) => label.startsWith(prefix)).map((label) => label.slice(prefix.length)) ?? [];
}
export function hasLabels(labels, wanted) {
    for (const label of wanted) {
        if (labels?.includes(label) === true)
            continue;
        const wantsNone = label.indexOf("=") === label.length - 1;
        if (!wantsNone || labels?.some((each) => each.startsWith(label)) === true)
            return false;
    }
    return true;
}
export function areSameLabels(one, other) {
    return (one === other ||
        (one?.length === other?.length && (one ?? []).every((label, at) => label === other?.[at])));
}
