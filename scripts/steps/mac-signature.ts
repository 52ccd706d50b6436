/**
 * Bun signs the executables that it compiles for arm64 Macs. Those for x64 keep the signature of Bun itself, which no longer matches
 * the file. macOS runs x64 programs without a signature, but may kill one whose signature is invalid.
 *
 * @module
 */

/** From `mach-o/loader.h`. */
const machO = { magic: 0xfeedfacf, cpuX64: 0x01000007, headerBytes: 32, segment: 0x19, codeSignature: 0x1d };
const headerField = { cpu: 4, commandCount: 16, commandBytes: 20 };
const segmentField = { name: 8, fileOffset: 40, fileSize: 48 };
const signatureField = { offset: 8, size: 12 };

/** Removes the code signature of an executable for x64 Macs. Leaves all other files as they are. */
export async function removeStaleMacSignature(path: string): Promise<void> {
  const header = Buffer.from(await Bun.file(path).slice(0, machO.headerBytes).bytes());
  if (header.readUInt32LE(0) !== machO.magic || header.readUInt32LE(headerField.cpu) !== machO.cpuX64) return;
  await Bun.write(path, withoutSignature(Buffer.from(await Bun.file(path).bytes())));
}

function withoutSignature(file: Buffer): Buffer {
  const commands = loadCommands(file);
  const signature = commands.find((command) => command.readUInt32LE(0) === machO.codeSignature);
  if (signature === undefined) return file;
  const linkEdit = commands.find((command) => isSegment(command, "__LINKEDIT"));
  const end = signature.readUInt32LE(signatureField.offset);
  const isAtEnd = end + signature.readUInt32LE(signatureField.size) === file.length;
  if (linkEdit === undefined || signature !== commands.at(-1) || !isAtEnd)
    throw new Error(
      "cannot remove the code signature: it is not the last load command and the end of the file",
    );
  const linkEditBytes = BigInt(end) - linkEdit.readBigUInt64LE(segmentField.fileOffset);
  linkEdit.writeBigUInt64LE(linkEditBytes, segmentField.fileSize);
  file.writeUInt32LE(commands.length - 1, headerField.commandCount);
  file.writeUInt32LE(
    file.readUInt32LE(headerField.commandBytes) - signature.length,
    headerField.commandBytes,
  );
  signature.fill(0);
  return file.subarray(0, end);
}

/** Returns views into the file. */
function loadCommands(file: Buffer): Buffer[] {
  const commands: Buffer[] = [];
  for (let at = machO.headerBytes; commands.length < file.readUInt32LE(headerField.commandCount);) {
    const end = at + file.readUInt32LE(at + 4);
    commands.push(file.subarray(at, end));
    at = end;
  }
  return commands;
}

function isSegment(command: Buffer, name: string): boolean {
  return command.readUInt32LE(0) === machO.segment && command.indexOf(`${name}\0`) === segmentField.name;
}
