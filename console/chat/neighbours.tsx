import type { JSX } from "preact";
import { neighboursOf, rowLink } from "../conversations/last-list.ts";
import { useLoaded } from "../shell/loading.ts";
import type { Parent } from "../shell/parts.tsx";
import { ledger } from "../shell/server.ts";

const newestMax = 100;

/** Leads through the list that the reader came from, or else through the newest conversations. */
export function Neighbours({ id }: { readonly id: string }): JSX.Element {
  const listed = neighboursOf(id);
  const { value: amongNewest } = useLoaded(
    async (signal) => {
      if (listed !== undefined) return undefined;
      const { conversations } = await ledger.conversations({
        sort: "time",
        limit: newestMax,
        pagesMax: 1,
        signal,
      });
      const index = conversations.findIndex((each) => each.id === id);
      const [previous, next] = index < 0 ? [] : [conversations[index - 1], conversations[index + 1]];
      return { previous: previous && rowLink(previous, ""), next: next && rowLink(next, "") };
    },
    [id],
  );
  const { previous, next } = listed ?? amongNewest ?? {};
  return (
    <nav aria-label="Other conversations">
      <Step rel="prev" link={previous}>
        Previous
      </Step>
      <Step rel="next" link={next}>
        Next
      </Step>
    </nav>
  );
}

function Step({
  rel,
  link,
  children,
}: Parent & { readonly rel: string; readonly link: string | undefined }): JSX.Element {
  if (link === undefined)
    return (
      <a class="quiet" rel={rel} role="link" aria-disabled>
        {children}
      </a>
    );
  return (
    <a class="quiet" rel={rel} href={link}>
      {children}
    </a>
  );
}
