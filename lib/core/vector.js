import { base64 } from "./base64.js";
import { limits } from "./limits.js";
export function quantized(model, floats) {
    const finite = Array.from(floats, (float) => (Number.isFinite(float) ? float : 0));
    const largest = finite.reduce((most, float) => Math.max(most, Math.abs(float)), 0);
    const scaled = largest === 0 ? finite : finite.map((float) => Math.round((float / largest) * 127));
    return { model, values: Int8Array.from(scaled) };
}
export function vectorProblem({ model, values }) {
    const most = limits.vectorDimensionsMax;
    if (values.length === 0 || values.length > most) {
        const message = `the vector has ${values.length} dimensions`;
        return { field: "vector", message, remedy: `give 1 to ${most}, as one signed byte each` };
    }
    if (values.every((value) => value === 0))
        return { field: "vector", message: "the vector has only zeros", remedy: "give the embedding of a text" };
    if (model !== "")
        return undefined;
    return { field: "vector-model", message: "the vector has no model", remedy: "name the model that made it" };
}
export function vectorFromBytes(model, bytes) {
    return { model, values: new Int8Array(bytes) };
}
export function vectorBytes({ values }) {
    return new Uint8Array(values);
}
export function vectorBase64(vector) {
    return base64(vectorBytes(vector));
}
