import { rm } from "node:fs/promises";
import { headingsOf } from "../../src/cli/manual/headings.ts";
import { readContents, type ReadPage, titleOf } from "../manual/contents.ts";
import { llmsText } from "../manual/llms-text.ts";
import { repositoryUrl } from "../release/repository.ts";
import { withShippedLinks } from "../release/shipped-links.ts";
import { brokenLinks, documents } from "../steps/links.ts";
import { manifest } from "../steps/manifest.ts";
import { projectRoot } from "../steps/project.ts";
import { deadLinksIn } from "./dead-links.ts";
import { generate, siteFolder, type SitePage } from "./generators.ts";
import { htmlPath, rootFrom } from "./render.ts";

const read: ReadPage = (path) => Bun.file(`${projectRoot}/${path}`).text();

/**
 * Replaces `folder` with the site, and returns its dead links. Each page is there as HTML, and as the Markdown that llms.txt links
 * to. Links to other files of the project are treated as in a release.
 */
export async function buildSite(folder: string): Promise<string[]> {
  // In the site, a link to a missing source file would look like any other link to the source code.
  const broken = await brokenLinks();
  if (broken.length > 0) return broken;

  const assets = [...new Bun.Glob("docs/**").scanSync({ cwd: projectRoot })]
    .map(withSlashes)
    .filter((path) => !path.endsWith(".md"));
  const pages = await sitePages([...assets, "llms.txt"]);
  await rm(folder, { recursive: true, force: true });
  await generate(pages, folder);
  const llms = await llmsText(read);
  await Promise.all([
    ...pages.map(({ path, markdown }) => Bun.write(`${folder}/${path}`, markdown)),
    ...assets.map((path) => Bun.write(`${folder}/${path}`, Bun.file(`${projectRoot}/${path}`))),
    Bun.write(`${folder}/style.css`, Bun.file(`${siteFolder}/style.css`)),
    Bun.write(`${folder}/llms.txt`, llms),
  ]);
  return await deadLinksIn(folder);
}

async function sitePages(otherFiles: readonly string[]): Promise<SitePage[]> {
  const paths = documents().map(withSlashes).toSorted();
  const repository = repositoryUrl(manifest);
  const shipment = {
    paths: [...paths, ...otherFiles],
    sourceUrl: repository === undefined ? undefined : `${repository}/blob/v${manifest.version}`,
  };
  const chapters = await readContents(read);
  return await Promise.all(
    paths.map(async (path) => {
      const markdown = withShippedLinks(await read(path), path, shipment);
      const data = {
        title: titleOf(path, markdown),
        version: manifest.version,
        root: rootFrom(path),
        sections: headingsOf(markdown)
          .filter(({ level }) => level === 2)
          .map(({ text, anchor }) => ({ title: text.replaceAll(/[`[\]]/g, ""), anchor })),
        chapters: chapters.map(({ title, pages }, index) => ({
          title,
          isOpen: index === 0 || pages.some((page) => page.path === path),
          links: pages.map((page) => ({
            title: page.title,
            href: htmlPath(page.path),
            isCurrent: page.path === path,
          })),
        })),
      };
      return { path, markdown, data };
    }),
  );
}

function withSlashes(path: string): string {
  return path.replaceAll("\\", "/");
}
