import { fileName } from "./file-name.ts";

/** Downloads a file. */
export function save(name: string, blob: Blob): void {
  const link = document.createElement("a");
  // With its own type, stored markup could be opened as a page of this origin.
  link.href = URL.createObjectURL(blob.slice(0, blob.size, "application/octet-stream"));
  link.download = fileName(name);
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}
