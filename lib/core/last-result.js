/** Returns a function that computes again only if its argument is another than the last time. Neither may be changed. */
export function lastResult(compute) {
    let last;
    return (given) => {
        if (last === undefined || last.given !== given)
            last = { given, result: compute(given) };
        return last.result;
    };
}
