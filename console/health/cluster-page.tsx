import type { JSX } from "preact";
import { useState } from "preact/hooks";
import {
  type ContextStatus,
  CopiesAgreement,
  type Holder,
} from "../../src/gen/converge/ledger/v1/cluster_pb.ts";
import { type Member, MemberState } from "../../src/gen/converge/ledger/v1/membership_pb.ts";
import { count } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Heading, Problem, Table, Text, Time, type Tone } from "../shell/parts.tsx";
import { contextLink, go, pageLink, parameter } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { Figures } from "./figures.tsx";
import { readMetrics, silentNodesText, withTimeLimit } from "./metrics.ts";

const membersPerStep = 100;
/** Every replica of each is asked. */
const contextsMax = 15;

const states: Readonly<Partial<Record<MemberState, readonly [Tone, string]>>> = {
  [MemberState.ALIVE]: ["good", "alive"],
  [MemberState.SUSPECT]: ["warn", "suspect"],
  [MemberState.DEAD]: ["bad", "dead"],
  [MemberState.LEFT]: ["plain", "left"],
};

const agreements: Readonly<Partial<Record<CopiesAgreement, readonly [Tone, string]>>> = {
  [CopiesAgreement.EQUAL]: ["good", "equal"],
  [CopiesAgreement.INCOMPLETE]: ["warn", "incomplete"],
  [CopiesAgreement.DIFFERENT]: ["bad", "different"],
};

export function ClusterPage(): JSX.Element {
  const [shownMax, setShownMax] = useState(membersPerStep);
  const { value, problem } = useLoaded(
    async (stop) => {
      const signal = withTimeLimit(stop);
      return { metrics: await readMetrics(signal), ...(await ledger.membership.members({ signal })) };
    },
    [],
    2000,
  );
  if (value === undefined || problem !== undefined)
    return (
      <>
        <Heading title="Cluster" />
        <Problem text={problem} />
      </>
    );
  const { gossip, members, metrics } = value;
  const hasReplicas = gossip?.on === true;
  const inState = (wanted: MemberState): number => members.filter(({ state }) => state === wanted).length;
  const silent = silentNodesText(metrics);
  const isDegraded =
    silent !== undefined ||
    members.some(({ readOnly }) => readOnly) ||
    metrics.sum("led_contexts_short") + metrics.sum("scrub_damaged") > 0;
  const figures = {
    "Nodes alive": `${count(inState(MemberState.ALIVE))} of ${count(members.length - inState(MemberState.LEFT))}`,
    ...(hasReplicas &&
      members.length > 1 && {
        "Led here, with a copy behind": count(metrics.sum("led_contexts_behind")),
        "Led here, short of replicas": count(metrics.sum("led_contexts_short")),
      }),
    "Damaged here": count(metrics.sum("scrub_damaged")),
  };
  return (
    <>
      <Heading title="Cluster">
        <span role="status">{badgeOf(isDegraded ? ["warn", "degraded"] : ["good", "healthy"])}</span>
      </Heading>
      <Problem text={silent} />
      <Figures of={figures} />
      <h2>Members</h2>
      <Table
        name="Members"
        columns={["Node", "State", ["Since", "wide"], ["Address", "wide"], ["Version", "wide"]]}
      >
        {members
          .toSorted((one, other) => other.state - one.state)
          .slice(0, shownMax)
          .map(memberRow)}
      </Table>
      {members.length > shownMax && (
        <p>
          <button type="button" onClick={() => setShownMax(shownMax + membersPerStep)}>
            More members
          </button>
        </p>
      )}
      <h2>Replicas</h2>
      {hasReplicas ? (
        <Replicas />
      ) : (
        <p class="card">
          This server is not a node of a cluster: it keeps every context in its own file or database.
        </p>
      )}
    </>
  );
}

function badgeOf([tone, word]: readonly [Tone, string] = ["plain", "unknown"]): JSX.Element {
  return <Badge tone={tone}>{word}</Badge>;
}

function memberRow({
  name,
  isSelf,
  state,
  readOnly,
  stateSinceNs,
  httpAddress,
  version,
}: Member): JSX.Element {
  return (
    <tr key={name}>
      <th scope="row">
        <Text of={name} /> {isSelf && <span class="muted">(this one)</span>}
      </th>
      <td>
        {badgeOf(states[state])} {readOnly && <Badge tone="warn">takes no appends</Badge>}
      </td>
      <td class="wide muted">
        <Time ns={stateSinceNs} />
      </td>
      <td class="wide">
        <Text of={httpAddress} />
      </td>
      <td class="wide">
        <Text of={version} />
      </td>
    </tr>
  );
}

function Replicas(): JSX.Element {
  const [prefix, startAfter] = [parameter("prefix"), parameter("after")];
  const { value, problem } = useLoaded(
    (signal) =>
      Array.fromAsync(
        ledger.list({ prefix, startAfter, limit: contextsMax + 1, signal }),
        ({ contextId }) => contextId,
      ),
    [prefix, startAfter],
    5000,
  );
  const ids = value?.slice(0, contextsMax) ?? [];
  return (
    <>
      <label>
        Contexts that begin with
        <input
          type="search"
          value={prefix}
          onInput={({ currentTarget }) =>
            go(pageLink("cluster", { prefix: currentTarget.value }), "replaceState")
          }
        />
      </label>
      <Problem text={problem} />
      {value?.length === 0 && <p class="card">There is no such context that you may read.</p>}
      {ids.length > 0 && (
        <Table name="Replicas" columns={["Context", "Copies", "Nodes"]}>
          {ids.map((id) => (
            <Copies key={id} contextId={id} />
          ))}
        </Table>
      )}
      {(value?.length ?? 0) > contextsMax && (
        <p>
          <a href={pageLink("cluster", { prefix, after: ids.at(-1) ?? "" })}>More contexts</a>
        </p>
      )}
    </>
  );
}

function Copies({ contextId }: { readonly contextId: string }): JSX.Element {
  const { value, problem } = useLoaded<ContextStatus>(
    (signal) => ledger.cluster.status(contextId, { signal: withTimeLimit(signal) }),
    [],
    3000,
  );
  return (
    <tr>
      <th scope="row">
        <a href={contextLink(contextId)}>
          <Text of={contextId} />
        </a>
      </th>
      <td>{badgeOf(value && problem === undefined ? agreements[value.agreement] : undefined)}</td>
      <td>{problem === undefined ? value?.holders.map(holderLine) : <Text of={problem} />}</td>
    </tr>
  );
}

function holderLine({ name, nodeId, isHome, outcome }: Holder): JSX.Element {
  const lag = outcome.case === "copy" ? outcome.value.lag : 0n;
  const state = outcome.case === "copy" ? `at ${count(outcome.value.latestSequence)}` : (outcome.value ?? "");
  return (
    <div>
      <Text of={name || nodeId} />{" "}
      <span class="muted">
        {isHome && "leader, "}
        <Text of={state} />
      </span>{" "}
      {lag > 0n && <Badge tone="warn">{count(lag)} behind</Badge>}
    </div>
  );
}
