import type { JSX } from "preact";
import type { Sender, SenderLack } from "../../src/client/conversations.ts";
import { lackHeadings, unrelatedKind } from "../../src/answers/senders/lack-headings.ts";
import { attributesWords } from "../../src/core/attributes-command.ts";
import { sourceName } from "../conversations/source-names.ts";
import { useLive } from "../conversations/use-live.ts";
import { Gaps } from "../home/gaps.tsx";
import { Command } from "../shell/copy.tsx";
import { count, counted } from "../shell/format.ts";
import { Badge, Problem, Text, Time } from "../shell/parts.tsx";
import { allTime, contextLink, pageLink, tracesLink } from "../shell/router.ts";
import { ledger, serverUrl } from "../shell/server.ts";

/** Who has sent what, and what their conversations lack, as the command `senders` tells it. */
export function Senders({ hideIfNone = false }: { readonly hideIfNone?: boolean }): JSX.Element | null {
  const { value, problem } = useLive((signal) => ledger.senders({ signal }), []);
  const senders = value?.senders ?? [];
  if (hideIfNone && senders.length === 0 && problem === undefined) return null;
  return (
    <section class="page senders" aria-labelledby="senders-title">
      <div class="heading">
        <h2 id="senders-title">Senders</h2>
        <p class="muted">
          What has arrived, and what it lacks.
          {value?.sampled === true && " The counts are of a sample of the newest."}
        </p>
      </div>
      <Problem text={problem} />
      <ul class="card flush">
        {senders.map((sender) => (
          <SenderItem
            key={`${sender.source} ${sender.prefix} ${sender.service}`}
            of={sender}
            link={linkOf(sender, senders)}
          />
        ))}
        {senders.length === 0 && problem === undefined && (
          <li class="muted">{value === undefined ? "Loading…" : "No data is stored that you may read."}</li>
        )}
      </ul>
      <Gaps of={value?.gaps} />
    </section>
  );
}

function SenderItem({ of: sender, link }: { readonly of: Sender; readonly link: string }): JSX.Element {
  const { source, prefix, service, conversations, others, instrumentations } = sender;
  const writers = instrumentations.map(({ name, version }) => `${name} ${version}`.trim());
  // Tenants may give their services the same name.
  const folder = service !== "" && prefix !== "" ? [`in ${prefix}`] : [];
  return (
    <li>
      <div class="heading">
        <a href={link}>
          <Text of={service || prefix || "Outside any folder"} />
        </a>
        <span class="muted grow">
          <Text of={[...folder, sourceName(source) || "Other data", ...writers].join(" · ")} />
        </span>
        <span class="muted">
          {amountOf(sender)} · <Time of={sender.lastSeen} relative />
        </span>
      </div>
      {sender.lacks.map((lack) => (
        <Lack of={lack} total={conversations || others} />
      ))}
      <Proposal of={sender} />
    </li>
  );
}

function amountOf({ conversations, others, sampled }: Sender): string {
  const otherText = others > 0 ? `, ${count(others)} other` : "";
  return `${sampled ? "at least " : ""}${counted(conversations, "conversation")}${otherText}`;
}

function linkOf({ source, prefix, service, conversations }: Sender, all: readonly Sender[]): string {
  if (conversations === 0)
    return service === "" ? pageLink("contexts", { prefix }) : tracesLink({ service, prefix });
  // A folder with a subfolder for each user is one sender, so a prefix alone is right unless another sender is below it.
  const isShared = all.some(
    (other) => other.source === source && other.prefix !== prefix && other.prefix.startsWith(prefix),
  );
  const sender = service !== "" || isShared ? prefix + service || "-" : "";
  return pageLink("conversations", { during: allTime, prefix, source, sender });
}

function Proposal({ of: { attributes, proposal } }: { readonly of: Sender }): JSX.Element | null {
  if (attributes.length === 0 && proposal === undefined) return null;
  return (
    <details open={proposal !== undefined}>
      <summary>
        {proposal === undefined ? "Other attributes" : "Its own attributes may have what is lacking"}
      </summary>
      {attributes.length > 0 && (
        <p class="muted">
          <Text of={attributes.join(", ")} />
        </p>
      )}
      {proposal === undefined ? (
        <p>
          If one of them has a user, a conversation, a message or tokens, name it with{" "}
          <code>converge-ledger attributes set</code>.
        </p>
      ) : (
        <>
          <p>
            These names are guessed. Check them with <code>--dry-run</code>. They apply to stored spans too,
            but stored traces move to other conversations only with <code>attributes regroup</code>.
          </p>
          <Command name="the command" words={attributesWords("set", proposal, ["--url", serverUrl])} />
        </>
      )}
    </details>
  );
}

function Lack({ of: lack, total }: { readonly of: SenderLack; readonly total: number }): JSX.Element {
  const amount =
    lack.kind === unrelatedKind
      ? `in ${counted(lack.count, "trace")}`
      : `${count(lack.count)} of ${count(total)}`;
  return (
    <details>
      <summary>
        <Badge tone="warn">{lackHeadings[lack.kind] ?? lack.kind}</Badge> {amount}: <Text of={lack.cause} />
      </summary>
      {lack.remedy !== "" && (
        <p>
          Remedy: <Text of={lack.remedy} />
        </p>
      )}
      <p>
        Newest:{" "}
        <a href={contextLink(lack.example)}>
          <Text of={lack.example} />
        </a>
      </p>
    </details>
  );
}
