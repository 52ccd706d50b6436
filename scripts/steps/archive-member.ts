/** A file of a zip or tar archive. */
export interface ArchiveMember {
  /** With forward slashes. */
  readonly path: string;
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Unix permissions, such as 0o644. */
  readonly mode: number;
}

export function textMember(path: string, text: string): ArchiveMember {
  return { path, bytes: new TextEncoder().encode(text), mode: 0o644 };
}

export function jsonMember(path: string, value: object): ArchiveMember {
  return textMember(path, `${JSON.stringify(value, null, 2)}\n`);
}

/** Returns the members inside a folder, sorted by path. */
export function inFolder(folder: string, members: readonly ArchiveMember[]): ArchiveMember[] {
  return members
    .map((member) => ({ ...member, path: `${folder}/${member.path}` }))
    .toSorted((a, b) => (a.path < b.path ? -1 : 1));
}
