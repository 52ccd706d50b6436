/**
 * Downloads from the server's plain routes. The page fetches each file itself, because a browser tells it nothing about a link that fails.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { save } from "../proof/save.ts";
import { useAction } from "./loading.ts";
import { Problem } from "./parts.tsx";
import { fetchFromServer } from "./server.ts";

export interface RemoteFile {
  readonly name: string;
  readonly url: string;
  readonly accept?: string;
  /** True if a whole file ends with a line break. */
  readonly hasLines?: boolean;
  /** Is offered if a part of the ledger cannot be read. */
  readonly withGaps?: RemoteFile;
}

export class DownloadError extends Error {
  /** False if the request was refused, so that allowing gaps would not help. */
  readonly mayHaveGaps: boolean;

  constructor(why: string, mayHaveGaps: boolean) {
    super(`Nothing was saved: ${why}`);
    this.mayHaveGaps = mayHaveGaps;
  }
}

/** Saves the whole file or nothing, and returns the headers of the answer. Rejects with DownloadError. */
export async function download(file: RemoteFile, signal: AbortSignal): Promise<Headers> {
  const { name, url, accept = "*/*", hasLines = false } = file;
  const answer = await fetchFromServer(url, { headers: { accept }, signal }).catch(() => {
    throw new DownloadError("the server does not answer.", false);
  });
  if (!answer.ok) {
    const { detail, reason } = (await answer.json().catch(() => ({}))) as {
      detail?: string;
      reason?: string;
    };
    const mayHaveGaps = reason !== undefined && (answer.status >= 500 || reason === "EXPORT_INCOMPLETE");
    throw new DownloadError(detail ?? `the server has answered with status ${answer.status}.`, mayHaveGaps);
  }
  // The browser keeps a blob outside the page, and a large one on disk. A proxy may hide that the answer was broken off.
  const blob = await answer.blob().catch(() => undefined);
  if (blob === undefined || (hasLines && !/^\n?$/.test(await blob.slice(-1).text())))
    throw new DownloadError(
      "the download broke off. The server has stopped, or a part cannot be read.",
      true,
    );
  save(name, blob);
  return answer.headers;
}

export interface Downloader {
  readonly start: (file: RemoteFile) => void;
  /** The properties of a link that starts it. The browser's own "Save link as" still works. */
  readonly linkTo: (file: RemoteFile) => { href: string; download: string; onClick: (event: Event) => void };
  /** Tells the progress, or the failure and the ways on. */
  readonly outcome: JSX.Element;
}

export function useDownload(): Downloader {
  const { run, isBusy, problem } = useAction();
  const [last, setLast] = useState<{ file: RemoteFile; withGaps?: RemoteFile | undefined }>();
  const start = (file: RemoteFile): void =>
    run(async (signal) => {
      setLast({ file });
      await download(file, signal).catch((error: unknown) => {
        if (error instanceof DownloadError && error.mayHaveGaps) setLast({ file, withGaps: file.withGaps });
        throw error;
      });
    });
  const linkTo: Downloader["linkTo"] = (file) => ({
    href: file.url,
    download: file.name,
    onClick: (event) => {
      event.preventDefault();
      start(file);
    },
  });
  const { file, withGaps } = last ?? {};
  const outcome = (
    <>
      <span class="muted" aria-live="polite">
        {isBusy && "Downloading…"}
      </span>
      <Problem text={problem} onRetry={file && (() => start(file))} />
      {withGaps && (
        <button type="button" onClick={() => start(withGaps)}>
          Save what can be read
        </button>
      )}
    </>
  );
  return { start, linkTo, outcome };
}
