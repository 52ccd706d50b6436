/**
 * A cursor names the messages that a page has, so that its next connection need not send them again. It holds the checksums of
 * several beginnings of the list, because an edit or a continuation changes its end.
 *
 * @module
 */

const checksums = new WeakMap<object, number>();

/** Has a mark for all messages, and for all but the last 1, 2, 4, 8 and so on. */
export function cursorOf(messages: readonly object[]): string {
  const chain = chainOf(messages);
  const marks: (string | undefined)[] = [];
  for (let dropped = 0; dropped < messages.length; dropped = Math.max(1, dropped * 2))
    marks.push(markOf(chain, messages.length - dropped));
  return marks.join(".");
}

/** Returns how many of the first messages the page has. */
export function knownCount(messages: readonly object[], cursor: string): number {
  if (cursor === "") return 0;
  const chain = chainOf(messages);
  const known = cursor.split(".", 64).find((mark) => mark === markOf(chain, Number.parseInt(mark, 10)));
  return known === undefined ? 0 : Number.parseInt(known, 10);
}

function markOf(chain: readonly number[], count: number): string | undefined {
  const checksum = chain[count - 1];
  return checksum === undefined ? undefined : `${count}-${checksum.toString(36)}`;
}

function chainOf(messages: readonly object[]): number[] {
  let link = 0;
  return messages.map((message) => {
    const checksum = checksums.get(message) ?? checksumOf(JSON.stringify(message));
    checksums.set(message, checksum);
    return (link = checksumOf(`${link} ${checksum}`));
  });
}

/** 53 bits. A collision would only outdate a page of the chat's own user, so it need not resist an attacker. */
function checksumOf(text: string): number {
  let [low, high] = [0x811c9dc5, 0x9e3779b9];
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    low = Math.imul(low ^ unit, 0x01000193);
    high = Math.imul(high ^ (high >>> 15) ^ unit, 0x85ebca6b);
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}
