import { quote } from "./errors.js";
import { splitLabel } from "./labels.js";
import { limits } from "./limits.js";
import { refused } from "./reasons.js";
export const labelFieldPrefix = "step.label.";
export const labelFiltersMax = 8;
const lengthMax = 1000;
export function checkLabelFilter(labels) {
    const field = "label";
    if (labels.length > labelFiltersMax)
        throw refused("PARAMETER_INVALID", `the filter has ${labels.length} labels, more than ${labelFiltersMax}`, {
            field,
            value: labels.length,
            limit: labelFiltersMax,
            remedy: `give at most ${labelFiltersMax}`,
        });
    for (const label of labels) {
        const value = label.slice(0, 64);
        if (label.length > lengthMax)
            throw refused("PARAMETER_INVALID", `the label ${quote(value)} has ${label.length} characters, more than ${lengthMax}`, {
                field,
                value,
                limit: lengthMax,
                remedy: "give a label as the conversation shows it",
            });
        if (label.indexOf("=") < 1)
            throw refused("PARAMETER_INVALID", `the label ${quote(value)} is not NAME=VALUE`, {
                field,
                value,
                remedy: "write it like release=1.5, or release= for turns without a release",
            });
    }
}
export function checkComparedName(name) {
    const value = name.slice(0, limits.labelNameLengthMax);
    const refusal = (fault, remedy) => refused("PARAMETER_INVALID", `compare_by ${quote(value)} ${fault}`, {
        field: "compare_by",
        value,
        remedy,
    });
    if (name.includes("="))
        throw refusal("has a value", "give only the label's name, such as release; the filter label takes NAME=VALUE");
    if (name !== value)
        throw refusal(`is longer than ${limits.labelNameLengthMax} characters`, "give a label's name, such as release");
}
export function labelFieldFilters(labels) {
    checkLabelFilter(labels);
    return labels
        .map(splitLabel)
        .map(({ name, value }) => ({ field: labelFieldPrefix + name, values: [value] }));
}
export function labelNameOfField(field) {
    return field.startsWith(labelFieldPrefix) ? field.slice(labelFieldPrefix.length) || undefined : undefined;
}
