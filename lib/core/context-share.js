export const sharesMax = 50;
export const allContexts = { index: 0, count: 1 };
export function isShare({ index, count }) {
    return [index, count].every(Number.isInteger) && index >= 0 && index < count && count <= sharesMax;
}
export function sharesPrefix(name) {
    return `${name}/share-`;
}
export function shareName(name, { index, count }) {
    return count === 1 ? name : `${sharesPrefix(name)}${index}-of-${count}`;
}
export function parseShareName(text) {
    const [, name, index, count] = /^(.+)\/share-(0|[1-9]\d*)-of-([1-9]\d*)$/s.exec(text) ?? [];
    const share = { index: Number(index), count: Number(count) };
    return name !== undefined && isShare(share) && share.count > 1
        ? { name, share }
        : { name: text, share: allContexts };
}
