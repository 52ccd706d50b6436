/**
 * The transcripts in the home of a coding agent, as a recording keeps them.
 *
 * @module
 */

const transcript = /^\.(?:claude\/projects|codex\/sessions|gemini\/tmp)\/.*\.(?:jsonl|project_root)$/;

/** By path within the home. */
export async function transcriptsIn(home: string): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const path of new Bun.Glob("**/*").scanSync({ cwd: home, dot: true })) {
    if (!transcript.test(path)) continue;
    const text = await Bun.file(`${home}/${path}`).text();
    files[path] = text.replaceAll(home, "/project").replaceAll(/"(?:[^"\\]|\\.)*"/g, shortened);
  }
  return files;
}

/** The programs' own instructions are long, and not ours. */
function shortened(string: string): string {
  if (string.length <= 600) return string;
  const text = JSON.parse(string) as string;
  return JSON.stringify(`${text.slice(0, 40)} … ${text.slice(-40)}`);
}
