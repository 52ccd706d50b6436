/** Returns a name that is one visible file on every system, and no option of a command. A long one keeps its end. */
export function fileName(name: string): string {
  return (
    name
      .replaceAll(/[^\w.-]+/g, "-")
      .slice(-120)
      .replace(/^[.-]+/, "") || "download"
  );
}

/** Downloads a file. */
export function save(name: string, blob: Blob): void {
  const link = document.createElement("a");
  // With its own type, stored markup could be opened as a page of this origin.
  link.href = URL.createObjectURL(blob.slice(0, blob.size, "application/octet-stream"));
  link.download = fileName(name);
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}
