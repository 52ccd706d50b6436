import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { EntryCard } from "./entry-card.tsx";
import { type Card, cardHeight, type Edge, type Layout, layOut, pathsOf, type Walks } from "./layout.ts";

const groups = [
  ["causes", "Causes, the most distant first"],
  ["chosen", "This entry"],
  ["effects", "Effects, the nearest first"],
] as const;

/** In rem. A taller picture scrolls within its frame. */
const wholeHeightMax = 54;

export function Picture({ walks }: { readonly walks: Walks }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState(0);
  useLayoutEffect(() => {
    const measure = (): void => {
      const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
      setRoom(Math.floor(((box.current?.clientWidth ?? 0) / rem) * 4) / 4);
    };
    measure();
    const observer = new ResizeObserver(measure);
    if (box.current !== null) observer.observe(box.current);
    return () => observer.disconnect();
  }, []);
  const layout = useMemo(() => (room > 0 ? layOut(walks, room) : undefined), [walks, room]);
  useLayoutEffect(() => {
    const chosen = box.current?.querySelector<HTMLElement>(".why-card.chosen");
    if (!box.current || !chosen) return;
    box.current.scrollTo(
      chosen.offsetLeft - (box.current.clientWidth - chosen.offsetWidth) / 2,
      chosen.offsetTop - (box.current.clientHeight - chosen.offsetHeight) / 2,
    );
    // After a step from another page of the console, the keyboard continues in the picture.
    if (document.activeElement?.tagName === "MAIN") chosen.querySelector("a")?.focus({ preventScroll: true });
  }, [layout]);
  return (
    <div
      class={`why-picture ${layout && layout.height > wholeHeightMax ? "tall" : ""}`}
      ref={box}
      role="region"
      aria-label="Causes and effects"
    >
      {layout && <Drawing layout={layout} />}
    </div>
  );
}

function Drawing({ layout }: { readonly layout: Layout }): JSX.Element {
  const { width, height, cardWidth, cards, edges } = layout;
  const [focusedId, setFocusedId] = useState("");
  const [pointedId, setPointedId] = useState("");
  const current = cards.find(({ id }) => id === focusedId) ?? cards.find(({ side }) => side === "chosen");
  const lit = cards.find(({ id }) => id === pointedId) ?? current;
  const litEdges = useMemo(() => (lit ? [...lit.causes, ...lit.effects] : []), [lit]);
  const linked = new Set(litEdges.flatMap(({ cause, effect }) => [cause, effect]));
  // Preact skips an element that it has seen before, so pointing does not render every card again.
  const contents = useMemo(
    () => new Map(cards.map((card) => [card, <EntryCard card={card} isCurrent={false} />])),
    [cards],
  );
  const item = (card: Card): JSX.Element => (
    <li
      key={card.id}
      class={`why-card ${card.side} ${card.entry.state} ${linked.has(card) ? "linked" : ""}`}
      style={{
        left: `${card.x - cardWidth / 2}rem`,
        top: `${card.y}rem`,
        width: `${cardWidth}rem`,
        height: `${cardHeight}rem`,
      }}
      onFocusIn={() => {
        setFocusedId(card.id);
        setPointedId("");
      }}
      onPointerEnter={() => setPointedId(card.id)}
      onPointerLeave={() => setPointedId("")}
      onKeyDown={(event) => step(event, card, cards)}
    >
      {card === current ? <EntryCard card={card} isCurrent /> : contents.get(card)}
    </li>
  );
  return (
    <div class="why-drawing" style={{ width: `${width}rem`, height: `${height}rem` }}>
      <svg viewBox={`0 0 ${width} ${height}`} aria-hidden="true">
        <Edges edges={edges} class="why-edges" />
        <Edges edges={litEdges} class="why-edges lit" />
      </svg>
      {groups.map(([side, name]) => {
        const members = cards.filter((card) => card.side === side);
        return (
          members.length > 0 && (
            <div key={side}>
              <h2 class="unseen">{name}</h2>
              <ol aria-label={name}>{members.map(item)}</ol>
            </div>
          )
        );
      })}
    </div>
  );
}

function Edges(props: { readonly edges: readonly Edge[]; readonly class: string }): JSX.Element {
  const [named, inferred] = useMemo(
    () => [false, true].map((kind) => pathsOf(props.edges.filter(({ isInferred }) => isInferred === kind))),
    [props.edges],
  );
  return (
    <g class={props.class}>
      <path d={named?.lines} fill="none" />
      <path d={`${named?.arrows}${inferred?.arrows}`} stroke="none" />
      {inferred?.lines !== "" && <path d={inferred?.lines} fill="none" class="inferred" />}
    </g>
  );
}

function step(event: KeyboardEvent, card: Card, cards: readonly Card[]): void {
  if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
  const distance = ({ row, x }: Card): number => Math.abs(row - card.row) * 1e6 + Math.abs(x - card.x);
  const nearest = (others: Card[]): Card | undefined => others.sort((a, b) => distance(a) - distance(b))[0];
  const targets: Readonly<Record<string, Card | undefined>> = {
    ArrowUp: nearest(card.causes.map(({ cause }) => cause)),
    ArrowDown: nearest(card.effects.map(({ effect }) => effect)),
    ArrowLeft: cards[cards.indexOf(card) - 1],
    ArrowRight: cards[cards.indexOf(card) + 1],
    Home: cards.find(({ side }) => side === "chosen"),
  };
  if (!Object.hasOwn(targets, event.key)) return;
  event.preventDefault();
  const link = document.getElementById(targets[event.key]?.id ?? card.id);
  link?.focus({ preventScroll: true });
  link?.closest("li")?.scrollIntoView({ block: "nearest", inline: "nearest" });
}
