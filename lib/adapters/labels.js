import { isLabelName, isLabelValue, tooMany } from "../core/label-list.js";
import { labelOf } from "../core/labels.js";
import { limits } from "../core/limits.js";
import { encodeUtf8 } from "../core/utf8.js";
export const labelsMetadataName = "labels";
const jsonBytesMax = 12 * 1024;
export function labelsMetadata(labels) {
    if (labels === undefined || labels.length === 0)
        return {};
    const shortestFirst = labels.toSorted((one, other) => one.length - other.length);
    let json = JSON.stringify(labels);
    while (encodeUtf8(json).length > jsonBytesMax) {
        shortestFirst.pop();
        json = JSON.stringify([...shortestFirst, tooMany]);
    }
    return { [labelsMetadataName]: json };
}
export function givenLabels(option = {}, defaults = {}) {
    if (typeof option !== "object" || option === null || Array.isArray(option))
        throw new TypeError('labels is no object: give names and values, such as { release: "1.5" }');
    const labels = Object.entries({ ...defaults, ...option }).flatMap(([name, values]) => [values]
        .flat()
        .filter((value) => (value ?? "") !== "")
        .map((value) => checkedLabel(name, value)));
    if (labels.length > limits.turnLabelsMax)
        throw new TypeError(`labels has ${labels.length} values: give at most ${limits.turnLabelsMax}`);
    return labels;
}
function checkedLabel(name, value) {
    if (!isLabelName(name))
        throw new TypeError(`labels has the unusable name ${JSON.stringify(name.slice(0, 200))}: give one line of 1 to ${limits.labelNameLengthMax} characters without "="`);
    const isScalar = typeof value === "string" || typeof value === "number" || typeof value === "boolean";
    if (!isScalar || !isLabelValue(String(value)))
        throw new TypeError(`the label ${name} has an unusable value: give a number, a boolean, or one line of at most ${limits.labelValueLengthMax} characters`);
    return labelOf(name, String(value));
}
