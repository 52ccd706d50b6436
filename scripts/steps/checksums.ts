/** Writes SHA256SUMS for the named files of a folder, in the format of `sha256sum`. */
export async function writeChecksums(folder: string, names: readonly string[]): Promise<void> {
  let sums = "";
  for (const name of names)
    sums += `${Bun.SHA256.hash(await Bun.file(`${folder}/${name}`).bytes(), "hex")}  ${name}\n`;
  await Bun.write(`${folder}/SHA256SUMS`, sums);
}
