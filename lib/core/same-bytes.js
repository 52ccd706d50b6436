export function sameBytes(a, b) {
    if (a.length !== b.length)
        return false;
    // Several times as fast as every() on a payload of megabytes.
    for (let i = 0; i < a.length; i += 1)
        if (a[i] !== b[i])
            return false;
    return true;
}
