/**
 * The two buttons of a conversation, and the dialogs that they open.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { transcriptText } from "../../src/readers/transcript-text.ts";
import { findTraces } from "../context/find-traces.ts";
import { Export, linkTo, type ToolProps } from "../context/tools.tsx";
import { TrustedKey } from "../proof/trusted-key.tsx";
import { lazy } from "../shell/lazy.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Menu } from "../shell/menu.tsx";
import { contextLink, tracesLink } from "../shell/router.ts";
import { ledger, may } from "../shell/server.ts";
import { tracePrefixOf } from "../traces/links.ts";
import { TraceListLink } from "../traces/trace-list-link.tsx";
import { Dialog } from "../shell/dialog.tsx";
import { showsNumbers } from "../shell/preferences.ts";
import { mayGiveFeedback } from "./use-feedback.ts";
import type { Copy } from "../shell/use-copy.tsx";

interface Props {
  /** Of the conversation's main context. */
  readonly id: string;
  readonly tools: ToolProps;
  readonly isTraced: boolean;
  /** Of one of its traces. */
  readonly traceId: string | undefined;
  readonly copy: Copy;
  /** Empty if it has none. */
  readonly title: string;
  readonly onFind: () => void;
  readonly onRenamed: (title: string) => void;
}

const ConversationEvidence = lazy(
  async () => (await import("../proof/conversation-evidence.tsx")).ConversationEvidence,
);
const ErasureForm = lazy(async () => (await import("../person/erasure-form.tsx")).ErasureForm);
const RenameForm = lazy(async () => (await import("./rename-form.tsx")).RenameForm);

const dialogTitles = {
  rename: "Rename",
  evidence: "Save as evidence",
  export: "Export",
  trust: "Check signatures",
  erase: "Erase this conversation",
} as const;

type DialogName = keyof typeof dialogTitles;

export function Menus({ id, tools, isTraced, traceId, copy, title, onFind, onRenamed }: Props): JSX.Element {
  const { wanted, state } = tools;
  const { contextId } = wanted;
  // A dialog keeps its id: that of the page may change when an erasure parts the halves of a chat.
  const [dialog, setDialog] = useState<{ name: DialogName; id: string }>();
  const opener = (name: DialogName): JSX.Element => (
    <button type="button" aria-haspopup="dialog" onClick={() => setDialog({ name, id })}>
      {dialogTitles[name]}
    </button>
  );
  const readText = async (signal: AbortSignal): Promise<string> =>
    transcriptText(await ledger.conversation(id, { signal }));
  return (
    <>
      <Menu label="Share">
        <button type="button" onClick={() => copy("the link", () => location.href)}>
          Copy link
        </button>
        <button type="button" onClick={() => copy("the text", readText)}>
          Copy as text
        </button>
        {opener("evidence")}
      </Menu>
      <Menu label="…" name="More actions">
        <button type="button" onClick={onFind}>
          {isTraced ? "Find" : "Find or jump"}
        </button>
        {mayGiveFeedback(id) && opener("rename")}
        {!isTraced && <TracesLink contextId={contextId} />}
        {isTraced && tracePrefixOf(contextId) !== undefined && (
          <a href={contextLink(contextId)}>Show as trace</a>
        )}
        <TraceListLink contextId={contextId} traceId={traceId} />
        <a href={linkTo({ ...wanted, view: "table" })}>Show as table</a>
        <button type="button" onClick={() => (showsNumbers.value = !showsNumbers.value)}>
          {showsNumbers.value ? "Hide" : "Show"} entry numbers
        </button>
        {!isTraced && opener("export")}
        {opener("trust")}
        {may(`erase:${id}`) && opener("erase")}
      </Menu>
      {dialog && (
        <Dialog title={dialogTitles[dialog.name]} onClose={() => setDialog(undefined)}>
          {dialog.name === "rename" && <RenameForm id={dialog.id} title={title} onRenamed={onRenamed} />}
          {dialog.name === "evidence" && <ConversationEvidence id={dialog.id} />}
          {dialog.name === "export" && <Export wanted={wanted} state={state} />}
          {dialog.name === "trust" && <TrustedKey contextId={contextId} isOpen />}
          {dialog.name === "erase" && (
            <ErasureForm subject={{ conversationId: dialog.id }} confirmation="erase" />
          )}
        </Dialog>
      )}
    </>
  );
}

/** Shows nothing if the search fails, as it does for a token that may not read traces. */
function TracesLink({ contextId }: { readonly contextId: string }): JSX.Element | undefined {
  const { value } = useLoaded((signal) => findTraces(contextId, signal), [contextId]);
  return value && <a href={tracesLink(value)}>Show traces</a>;
}
