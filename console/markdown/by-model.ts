/** Only what a model writes is Markdown. A person's `40*60*80` or `> 100` means just that. */
export function writesMarkdown(role: string): boolean {
  return role === "assistant" || role === "summary";
}
