export function lastResult(compute) {
    let last;
    return (given) => {
        if (last === undefined || last.given !== given)
            last = { given, result: compute(given) };
        return last.result;
    };
}
