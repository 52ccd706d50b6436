import { Code, ConnectError } from "@connectrpc/connect";
import { quantized, vectorBase64, vectorProblem } from "../core/vector.js";
export function vectorMetadata(embedding, model) {
    return { vector: vectorBase64(checkedVector(embedding, model)), "vector-model": model };
}
export function checkedVector(embedding, model) {
    const isList = Array.isArray(embedding) || ArrayBuffer.isView(embedding);
    if (!isList || !Array.from(embedding).every(Number.isFinite))
        throw new ConnectError("the vector is no list of finite numbers; give one embedding", Code.InvalidArgument);
    const vector = embedding instanceof Int8Array ? { model, values: embedding } : quantized(model, embedding);
    const problem = vectorProblem(vector);
    if (problem === undefined)
        return vector;
    throw new ConnectError(`${problem.message}; ${problem.remedy}`, Code.InvalidArgument);
}
