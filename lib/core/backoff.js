export function backoffMs({ firstMs, maxMs }, failures, random = () => 1) {
    const bound = Math.min(maxMs, firstMs * 2 ** Math.min(failures - 1, 30));
    return Math.ceil(bound * (0.5 + random() / 2));
}
