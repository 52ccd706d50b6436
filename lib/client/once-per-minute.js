export function oncePerMinute(warn) {
    let nextMs = 0;
    return (notice) => {
        if (Date.now() < nextMs)
            return undefined;
        nextMs = Date.now() + 60_000;
        return warn(notice);
    };
}
