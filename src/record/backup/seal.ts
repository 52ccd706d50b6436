/** Returns what a server signs of a manifest. It has two lines, and a checkpoint has three. */
export function sealText(manifestSha256: string): string {
  return `converge-ledger/backup/v1\nmanifest ${manifestSha256}\n`;
}
