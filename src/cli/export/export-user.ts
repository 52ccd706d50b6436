/**
 * `export --user`: writes a person's copy into a folder.
 *
 * @module
 */

import { type ExportReport, IncompleteExportError } from "../../client/export-report.ts";
import { counted } from "../../core/counted.ts";
import { defined } from "../../core/defined.ts";
import { safeJson, withoutControls } from "../../core/utf8.ts";
import { Ended } from "../errors.ts";
import type { Session } from "../session.ts";
import { Folder, privateModes } from "./folder.ts";

interface UserExport {
  readonly user: string;
  readonly prefix?: string | undefined;
  readonly namespaces?: readonly string[] | undefined;
  readonly directory: string;
}

export async function exportUser(session: Session, given: UserExport): Promise<void> {
  const { client, io, json, signal } = session;
  const { user, prefix, namespaces, directory } = given;
  const applications = prefix === undefined ? { allApplications: true as const } : { prefix };
  const options = { ...applications, ...defined({ namespaces }), signal };
  await using folder = await Folder.open(directory, privateModes);
  const report = await client
    .exportUser(user, (path, data) => folder.write(path, data), options)
    .catch((error: unknown) => {
      if (error instanceof IncompleteExportError) return error.report;
      throw error;
    });
  await folder.publish();
  const lines = json ? [safeJson({ directory, ...report })] : linesOf(report, directory);
  await io.stdout.write(lines.map((line) => `${withoutControls(line).replaceAll("\n", "\\n")}\n`).join(""));
  if (!report.complete) throw new Ended(1);
}

function linesOf(report: ExportReport, directory: string): string[] {
  const { complete, conversations, items, records, applications } = report;
  const contents = `${counted(conversations, "conversation")}, ${counted(items, "item")} and ${counted(records, "record")}`;
  return [
    `wrote ${complete ? "a" : "an incomplete"} copy with ${contents} to ${directory}`,
    ...(applications.length > 1
      ? [`note: the id may stand for different people in ${applications.join(", ")}; choose with --prefix`]
      : []),
    ...report.groupChats.map((id) => `group chat: ${id} also has other people's messages`),
    ...report.doubtful.map(({ context, why }) => `left out: ${context} ${why}`),
    ...report.notices.map((notice) => `note: ${notice}`),
    ...report.gaps.map((gap) => `incomplete: ${gap}`),
  ];
}
