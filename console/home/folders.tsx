import type { JSX } from "preact";
import { isListed } from "../contexts/is-listed.ts";
import { count, counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Problem, Text } from "../shell/parts.tsx";
import { pageLink, parameter } from "../shell/router.ts";
import { Gaps } from "./gaps.tsx";
import { type Folder, readOverview } from "./overview.ts";

/** The folders directly below a prefix. Shows nothing if there are none. */
export function Folders({ prefix }: { readonly prefix: string }): JSX.Element | null {
  const { value, problem } = useLoaded(
    (signal) => readOverview("folders", { prefix }, signal),
    [prefix],
    10_000,
  );
  const folders = value?.folders.filter((folder) => isListed(folder.prefix, prefix)) ?? [];
  if (problem === undefined && folders.length === 0) return null;
  return (
    <section class="folders" aria-labelledby="folders-title">
      <h2 id="folders-title">Folders</h2>
      <ul class="card">
        {folders.map((folder) => (
          <li key={folder.prefix}>
            <a href={pageLink("contexts", { prefix: folder.prefix, span: parameter("span") })}>
              <Text of={folder.prefix.slice(prefix.lastIndexOf("/") + 1)} />
            </a>
            <span class="note">{countsOf(folder)}</span>
          </li>
        ))}
      </ul>
      {value?.more === true && (
        <p class="note">There may be more folders. Type the start of a name in the search box.</p>
      )}
      <Gaps of={value?.gaps} />
      <Problem text={problem} />
    </section>
  );
}

function countsOf({ contexts, entries, more }: Folder): string {
  const of = (value: number, one: string, many: string): string =>
    more ? `at least ${count(value)} ${many}` : counted(value, one, many);
  return `${of(contexts, "context", "contexts")} · ${of(entries, "entry", "entries")}`;
}
