export async function inLanes(items, lanes, work) {
    const results = [];
    const errors = [];
    const rest = items.entries();
    const lane = async () => {
        for (const [index, item] of rest) {
            if (errors.length > 0)
                return;
            try {
                results[index] = await work(item);
            }
            catch (error) {
                errors.push(error);
            }
        }
    };
    await Promise.all(Array.from({ length: Math.min(items.length, lanes) }, lane));
    if (errors.length > 0)
        throw errors[0];
    return results;
}
