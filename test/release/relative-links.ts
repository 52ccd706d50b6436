import MarkdownIt from "markdown-it";

const markdown = new MarkdownIt({ html: true });

/** Returns the relative paths that a rendered page links to or embeds, also through HTML and reference links. */
export function relativeLinks(page: string): string[] {
  return [...markdown.render(page).matchAll(/<[a-z][^>]*>/g)]
    .flatMap(([tag]) => [...tag.matchAll(/ (?:href|src|srcset)="([^"#]+)/g)])
    .map(([, target = ""]) => decodeURI(target))
    .filter((target) => !/^[a-z][a-z0-9+.-]*:/i.test(target));
}
