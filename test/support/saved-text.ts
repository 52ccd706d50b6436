/** Text as editors, shells and mail programs of Windows save it, by what they change. */
export const savedText: Readonly<Record<string, (text: string) => Uint8Array>> = {
  "a byte-order mark": (text) => Buffer.from(`\uFEFF${text}`),
  "line ends of CR LF": (text) => Buffer.from(windowsEnds(text)),
  "some line ends of CR LF": (text) => Buffer.from(text.replace("\n", "\r\n")),
  "both, as Notepad": (text) => Buffer.from(`\uFEFF${windowsEnds(text)}`),
  "UTF-16, as > of PowerShell": (text) => Buffer.from(`\uFEFF${windowsEnds(text)}`, "utf16le"),
  "UTF-16 with the high bytes first": (text) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16(),
};

function windowsEnds(text: string): string {
  return text.replaceAll("\n", "\r\n");
}
