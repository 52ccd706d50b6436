import { singleFlight } from "../../system/tasks/serial.ts";
import type { PeerAnswer } from "../peers/messages.ts";
import type { GroupHomes } from "./group-answers.ts";
import { notExchanged } from "../replication/refusals.ts";
import { GroupHome, notGroupHome, sessionOver } from "../rules/group-home.ts";
import type { AnnounceRefusal, AnnounceRequest, GroupNews } from "../rules/peer-messages.ts";
import type { GroupMember, GroupMessage } from "../../record/groups/groups.ts";
import { releaseOnAbort } from "../../system/tasks/release-on-abort.ts";

/** Groups that are looked at between two turns of the event loop. */
const checkedAtOnce = 256;
/**
 * `settleMs` is counted in so many timers, one after the other. A process that stalls reads no announcements meanwhile, and a
 * stall of any length then uses up only one tick.
 */
const settleTicks = 10;

interface Settling {
  readonly over: PromiseWithResolvers<void>;
  /** Until the groups have settled, unless the view changes again. */
  ticksLeft: number;
  /** Until they have settled, however often the view changes. */
  ticksLeftMax: number;
  cancel: () => void;
}

/**
 * The groups that are at home at this node, for members at all nodes. After a change of who is alive nobody speaks to a group
 * that is new here before all nodes had the time to announce their members of it.
 */
export class GroupHost {
  readonly #parts: GroupHomes;
  readonly #home = new GroupHome();
  readonly #stopped = new AbortController();
  /** Who was there when it was looked at last. */
  #seen = "";
  #settling: Settling | undefined;
  readonly #check = singleFlight(() => this.#dropMoved());

  constructor(parts: GroupHomes) {
    this.#parts = parts;
    this.viewChanged();
  }

  /** Takes what a node says of its members. Rejects with LedgerError GROUP_SESSION_OVER, NOT_JOINED. */
  async announce(nodeId: string, request: AnnounceRequest): Promise<PeerAnswer<"announce">> {
    if (!this.#parts.view.hasExchanged) throw notExchanged();
    const homes = await Promise.all(request.items.map(({ contextId }) => this.#isHere(contextId)));
    const refusals: AnnounceRefusal[] = [];
    const items = request.items.filter(({ contextId, joins }, index) => {
      // Whoever leaves is gone, wherever the group is now.
      if (homes[index] === true || joins.length === 0) return true;
      refusals.push({ kind: "not-home", contextId });
      return false;
    });
    const isSettling = this.#settling !== undefined;
    return { refusals: [...refusals, ...this.#home.announce(nodeId, { ...request, items }, isSettling)] };
  }

  /**
   * Hands a message to everybody, and returns how many members those are. Rejects with LedgerError NOT_HOME: nothing was done,
   * as when `signal` has fired before the group has settled.
   */
  async broadcast(contextId: string, message: GroupMessage, signal: AbortSignal): Promise<number> {
    await this.#settled(contextId);
    // Whoever has given up may have sent it again.
    if (signal.aborted) throw notGroupHome(contextId);
    return this.#home.broadcast(contextId, message);
  }

  /** Rejects with LedgerError NOT_HOME. */
  async members(contextId: string): Promise<readonly GroupMember[]> {
    await this.#settled(contextId);
    return this.#home.members(contextId);
  }

  /** What a node is to hear, as long as it listens. */
  async *open(nodeId: string, id: number, signal: AbortSignal): AsyncGenerator<readonly GroupNews[], void> {
    if (!this.#parts.view.isAlive(nodeId)) throw sessionOver("the node is dead");
    if (this.#stopped.signal.aborted) throw sessionOver("this node stops");
    const session = this.#home.open(nodeId, id);
    const { outbox } = session;
    using _ = releaseOnAbort(signal, () => this.#home.close(session));
    if (signal.aborted) return;
    yield [];
    for (;;) {
      if (outbox.failure !== undefined) throw outbox.failure;
      if (outbox.isEmpty) {
        await new Promise<void>((resolve) => (outbox.onChange = resolve));
        continue;
      }
      yield outbox.take();
    }
  }

  /** Somebody may have come or gone. */
  viewChanged(): void {
    const { view } = this.#parts;
    const roster = view.roster();
    const seen = `${view.hasExchanged} ${roster.filter((nodeId) => view.isAlive(nodeId)).join()} ${roster.join()}`;
    if (seen === this.#seen) return;
    this.#seen = seen;
    for (const nodeId of this.#home.nodeIds()) if (!view.isAlive(nodeId)) this.#home.closeNode(nodeId);
    if (roster.length > 1) this.#settle();
    this.check();
  }

  /** Lets go of groups that are at home elsewhere now. */
  check(): void {
    this.#check().catch(reportError);
  }

  stop(): void {
    this.#stopped.abort();
    this.#settling?.cancel();
    this.#settling?.over.resolve();
    for (const nodeId of this.#home.nodeIds()) this.#home.closeNode(nodeId);
  }

  /** Never rejects. */
  async #dropMoved(): Promise<void> {
    for (const [index, contextId] of this.#home.contextIds().entries()) {
      if (index % checkedAtOnce === checkedAtOnce - 1) await this.#parts.clock.yield();
      if (this.#stopped.signal.aborted) break;
      // A look that fails says nothing; the next one may.
      const isHere = this.#home.has(contextId) ? await this.#isHere(contextId).catch(() => true) : true;
      if (!isHere) this.#home.drop(contextId);
    }
  }

  #settle(): void {
    if (this.#settling !== undefined) {
      // The tick under way is partly over, and does not count.
      this.#settling.ticksLeft = settleTicks + 1;
      return;
    }
    const { clock, timing } = this.#parts;
    const tickMs = timing.settleMs / settleTicks;
    const tick = (): void => {
      settling.ticksLeft -= 1;
      settling.ticksLeftMax -= 1;
      if (settling.ticksLeft > 0 && settling.ticksLeftMax > 0) {
        settling.cancel = clock.after(tickMs, tick);
        return;
      }
      this.#settling = undefined;
      this.#home.settle();
      settling.over.resolve();
    };
    const settling: Settling = {
      over: Promise.withResolvers<void>(),
      ticksLeft: settleTicks,
      ticksLeftMax: timing.settleMsMax / tickMs,
      cancel: clock.after(tickMs, tick),
    };
    this.#settling = settling;
  }

  /** Resolves when this node knows who is in a group. Rejects with LedgerError NOT_HOME, after which the caller asks again. */
  async #settled(contextId: string): Promise<void> {
    if (!this.#parts.view.hasExchanged) throw notExchanged();
    if (this.#awaitsMembers(contextId)) await this.#settling?.over.promise;
    const isHere = await this.#isHere(contextId);
    // This node may have become the home during the look-up.
    if (!isHere || this.#awaitsMembers(contextId)) throw notGroupHome(contextId);
  }

  #awaitsMembers(contextId: string): boolean {
    return this.#settling !== undefined && (!this.#home.has(contextId) || this.#home.isSettling(contextId));
  }

  /** The others are asked of what is new here: they may know of a context that is kept elsewhere. */
  async #isHere(contextId: string): Promise<boolean> {
    const { homeOf, view } = this.#parts;
    return (await homeOf(contextId, !this.#home.has(contextId))) === view.selfId;
  }
}
