/**
 * Workers divide the contexts among themselves by the hashes of their ids. Each share has a consumer of its own.
 *
 * @module
 */

export interface ContextShare {
  /** From 0 to `count - 1`. */
  readonly index: number;
  readonly count: number;
}

/** Each share is a consumer, and a scope has room for those of two divisions at once. */
export const sharesMax = 50;

export const allContexts: ContextShare = { index: 0, count: 1 };

export function isShare({ index, count }: ContextShare): boolean {
  return [index, count].every(Number.isInteger) && index >= 0 && index < count && count <= sharesMax;
}

/** The names of the shares of a consumer begin with it. */
export function sharesPrefix(name: string): string {
  return `${name}/share-`;
}

export function shareName(name: string, { index, count }: ContextShare): string {
  return count === 1 ? name : `${sharesPrefix(name)}${index}-of-${count}`;
}

/** The inverse of {@link shareName}. */
export function parseShareName(text: string): { readonly name: string; readonly share: ContextShare } {
  const [, name, index, count] = /^(.+)\/share-(0|[1-9]\d*)-of-([1-9]\d*)$/s.exec(text) ?? [];
  const share = { index: Number(index), count: Number(count) };
  return name !== undefined && isShare(share) && share.count > 1
    ? { name, share }
    : { name: text, share: allContexts };
}
