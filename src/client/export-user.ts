/**
 * Gets the files of a person's copy.
 *
 * @module
 */

import { type Client, Code, ConnectError } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import { quote } from "../core/errors.ts";
import type { ErasureService } from "../gen/converge/ledger/v1/erasure_pb.ts";
import { streamEvents } from "./event-stream.ts";
import { type ExportReport, exportReportOf, IncompleteExportError } from "./export-report.ts";
import type { RetryPolicy } from "./retry.ts";
import { joinBytes } from "./split-value.ts";
import {
  type Applications,
  checkedNamespaces,
  requireApplications,
  withApplications,
} from "./applications.ts";

/** With only `allApplications: false`, the copy is that of the one application that has the user. */
export type ExportUserOptions = (
  Applications | { readonly prefix?: never; readonly allApplications: boolean }
) & {
  /** The namespaces of the user's items, such as `users/{user}`. They replace the guess from a store's words. */
  readonly namespaces?: readonly string[];
  readonly signal?: AbortSignal | undefined;
};

/** Is awaited. `path` is relative, has at most one folder, and is safe on every system. */
export type WriteFile = (path: string, data: Uint8Array) => unknown;

export interface ExportCalls {
  /**
   * Calls `write` with each file of a person's copy. Throws NOT_FOUND if there is no data, and IncompleteExportError after the
   * last file if something is missing. After any other error, discard the files.
   */
  exportUser(user: string, write: WriteFile, options: ExportUserOptions): Promise<ExportReport>;
}

type ExportRequest = Parameters<Client<typeof ErasureService>["exportUser"]>[0];

const safePath = /^(?:[a-z\d][a-z\d-]{0,99}\/)?[a-z\d][a-z\d-]{0,99}\.[a-z\d]{1,8}$/i;
const windowsDevice = /(?:^|\/)(?:con|prn|aux|nul|com\d|lpt\d)[./]/i;

export function exportCalls(service: Client<typeof ErasureService>, policy: RetryPolicy): ExportCalls {
  async function copy(request: ExportRequest, write: WriteFile, ended?: AbortSignal): Promise<ExportReport> {
    const events = streamEvents(
      {
        name: "export",
        remedy: "allow more time",
        open: (signal) => service.exportUser(request, { signal }),
        policy,
        restarts: false,
      },
      ended,
    );
    const written = new Set<string>();
    const pieces: Uint8Array[] = [];
    let report: ExportReport | undefined;
    for await (const { case: kind, value } of events) {
      if (kind === "outcome") report = exportReportOf(value);
      if (kind !== "piece") continue;
      pieces.push(value.data);
      if (value.last) await write(checkedPath(value.path, written), joinBytes(pieces.splice(0)));
    }
    if (report === undefined || pieces.length > 0)
      throw new ConnectError("the answer ended within a file; repeat the export", Code.Unavailable);
    if (report.complete) return report;
    throw new IncompleteExportError(report);
  }

  return {
    async exportUser(user, write, options) {
      if (typeof user !== "string" || typeof write !== "function")
        throw new TypeError("exportUser needs the user's id as text, and a function that writes a file");
      if (options?.allApplications !== false) requireApplications("exportUser", options);
      const namespaces = checkedNamespaces(options.namespaces);
      const request = { user, ...defined({ prefix: options.prefix, namespaces }) };
      return await withApplications(options, (field) =>
        copy({ ...request, ...field }, write, options.signal),
      );
    },
  };
}

/** Adds the path to `written`. */
function checkedPath(path: string, written: Set<string>): string {
  if (!safePath.test(path) || windowsDevice.test(path) || written.has(path.toLowerCase()))
    throw new Error(`the server has sent the file name ${quote(path)}, which is unsafe or repeated`);
  written.add(path.toLowerCase());
  return path;
}
