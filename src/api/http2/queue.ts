/** What can wait in one {@link Queue} at a time. The fields are the queue's. */
export interface Queued<T extends Queued<T>> {
  queue: Queue<T> | undefined;
  previous: T | undefined;
  next: T | undefined;
}

/** First in, first out, and any item may leave early. Unlike a Set it allocates nothing. */
export class Queue<T extends Queued<T>> {
  first: T | undefined;
  #last: T | undefined;

  /** An item that waits here keeps its place; one that waits in another queue leaves that. */
  add(item: T): void {
    if (item.queue === this) return;
    item.queue?.delete(item);
    item.queue = this;
    item.previous = this.#last;
    if (this.#last === undefined) this.first = item;
    else this.#last.next = item;
    this.#last = item;
  }

  /** Takes an item that waits here. */
  delete(item: T): void {
    const { previous, next } = item;
    if (previous === undefined) this.first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    item.queue = item.previous = item.next = undefined;
  }
}
