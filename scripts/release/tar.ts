import type { ArchiveMember } from "../steps/archive-member.ts";

const blockSize = 512;
const nameSize = 100;
const prefixSize = 155;

/** Returns a gzipped ustar archive whose bytes depend only on the arguments. Throws a RangeError for a path that does not fit. */
export function tarGzipArchive(members: readonly ArchiveMember[], modified: Date): Uint8Array<ArrayBuffer> {
  const blocks = members.flatMap((member) => [
    header(member, modified),
    member.bytes,
    new Uint8Array((blockSize - (member.bytes.length % blockSize)) % blockSize),
  ]);
  const archive = Buffer.concat([...blocks, new Uint8Array(2 * blockSize)]);
  return Bun.gzipSync(archive, { library: "libdeflate", level: 6 });
}

function header({ path, bytes, mode }: ArchiveMember, modified: Date): Buffer {
  const block = Buffer.alloc(blockSize);
  const writeOctal = (offset: number, size: number, value: number): void => {
    block.write(value.toString(8).padStart(size - 1, "0"), offset);
  };
  const { prefix, name } = splitPath(path);
  block.set(name, 0);
  writeOctal(100, 8, mode);
  // The owner and the group.
  writeOctal(108, 8, 0);
  writeOctal(116, 8, 0);
  writeOctal(124, 12, bytes.length);
  writeOctal(136, 12, Math.floor(modified.getTime() / 1000));
  // The checksum counts its own field as spaces. Type 0 is a regular file.
  block.write(`${" ".repeat(8)}0`, 148);
  block.write("ustar\u000000", 257);
  block.set(prefix, 345);
  const checksum = block.reduce((sum, byte) => sum + byte, 0);
  block.write(`${checksum.toString(8).padStart(6, "0")}\0`, 148);
  return block;
}

function splitPath(path: string): { prefix: Uint8Array; name: Uint8Array } {
  const bytes = Buffer.from(path);
  if (bytes.length <= nameSize) return { prefix: new Uint8Array(), name: bytes };
  const slash = bytes.indexOf("/", bytes.length - nameSize - 1);
  if (slash === -1 || slash > prefixSize)
    throw new RangeError(
      `${path} is too long for a tar archive: it must split at a slash into at most ${prefixSize} and ${nameSize} bytes`,
    );
  return { prefix: bytes.subarray(0, slash), name: bytes.subarray(slash + 1) };
}
