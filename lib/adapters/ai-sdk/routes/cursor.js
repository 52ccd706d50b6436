const checksums = new WeakMap();
export function cursorOf(messages) {
    const chain = chainOf(messages);
    const marks = [];
    for (let dropped = 0; dropped < messages.length; dropped = Math.max(1, dropped * 2))
        marks.push(markOf(chain, messages.length - dropped));
    return marks.join(".");
}
export function knownCount(messages, cursor) {
    if (cursor === "")
        return 0;
    const chain = chainOf(messages);
    const known = cursor.split(".", 64).find((mark) => mark === markOf(chain, Number.parseInt(mark, 10)));
    return known === undefined ? 0 : Number.parseInt(known, 10);
}
function markOf(chain, count) {
    const checksum = chain[count - 1];
    return checksum === undefined ? undefined : `${count}-${checksum.toString(36)}`;
}
function chainOf(messages) {
    let link = 0;
    return messages.map((message) => {
        const checksum = checksums.get(message) ?? checksumOf(JSON.stringify(message));
        checksums.set(message, checksum);
        return (link = checksumOf(`${link} ${checksum}`));
    });
}
function checksumOf(text) {
    let [low, high] = [0x811c9dc5, 0x9e3779b9];
    for (let at = 0; at < text.length; at++) {
        const unit = text.charCodeAt(at);
        low = Math.imul(low ^ unit, 0x01000193);
        high = Math.imul(high ^ (high >>> 15) ^ unit, 0x85ebca6b);
    }
    return (high >>> 11) * 2 ** 32 + (low >>> 0);
}
