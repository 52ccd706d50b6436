import type { ArchiveMember } from "./archive-member.ts";

const signatures = { localHeader: 0x04034b50, directoryHeader: 0x02014b50, end: 0x06054b50 };
const formatVersion = 20;
const madeOnUnix = 3 << 8;
const utf8Names = 1 << 11;
const deflate = 8;
const regularFile = 0o100000;
/** 1980-01-01, the format's first day. */
const fixedDate = (1 << 5) | 1;

/** Returns a zip archive whose bytes depend only on the members. Throws a RangeError beyond 4 GiB or 65,535 members. */
export function zipArchive(members: readonly ArchiveMember[]): Buffer {
  const files: Uint8Array[] = [];
  const headers: Uint8Array[] = [];
  let offset = 0;
  for (const { path, bytes, mode } of members) {
    const name = Buffer.from(path);
    const packed = Bun.deflateSync(bytes, { library: "libdeflate", level: 6 });
    const description = Buffer.concat([
      uint16s(formatVersion, utf8Names, deflate, 0, fixedDate),
      uint32s(Bun.hash.crc32(bytes), packed.length, bytes.length),
      uint16s(name.length, 0),
    ]);
    const localHeader = Buffer.concat([uint32s(signatures.localHeader), description, name]);
    files.push(localHeader, packed);
    headers.push(
      uint32s(signatures.directoryHeader),
      uint16s(madeOnUnix | formatVersion),
      description,
      // The length of the comment, the disk, and internal attributes.
      uint16s(0, 0, 0),
      uint32s((regularFile | mode) * 2 ** 16, offset),
      name,
    );
    offset += localHeader.length + packed.length;
  }
  const directory = Buffer.concat(headers);
  const end = [
    uint32s(signatures.end),
    uint16s(0, 0, members.length, members.length),
    uint32s(directory.length, offset),
    uint16s(0),
  ];
  return Buffer.concat([...files, directory, ...end]);
}

function uint16s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(2 * values.length);
  for (const [index, value] of values.entries()) bytes.writeUInt16LE(value, 2 * index);
  return bytes;
}

function uint32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeUInt32LE(value, 4 * index);
  return bytes;
}
