export function assert(condition, invariant) {
    if (!condition)
        throw new Error(`assertion failed: ${invariant}`);
}
