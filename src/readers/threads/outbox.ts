export type Post<Message> = (messages: Message[], transfer: ArrayBuffer[]) => void;

/** Sends the messages of one turn of the event loop together, because waking another thread costs more than a small message. */
export class Outbox<Message> {
  readonly #post: Post<Message>;
  readonly #onUnsendable: (message: Message, error: unknown) => void;
  #messages: Message[] = [];
  #transfer: ArrayBuffer[] = [];

  /** `onUnsendable` gets each message that cannot be cloned. */
  constructor(post: Post<Message>, onUnsendable: (message: Message, error: unknown) => void) {
    this.#post = post;
    this.#onUnsendable = onUnsendable;
  }

  /** The sender loses the buffer of `moved`. */
  send(message: Message, moved?: Uint8Array): void {
    if (moved !== undefined) this.#transfer.push(moved.buffer as ArrayBuffer);
    if (this.#messages.push(message) === 1) setImmediate(() => this.#flush());
  }

  #flush(): void {
    const [messages, transfer] = [this.#messages, this.#transfer];
    this.#messages = [];
    this.#transfer = [];
    try {
      this.#post(messages, transfer);
    } catch {
      for (const message of messages) this.#postAlone(message);
    }
  }

  #postAlone(message: Message): void {
    try {
      this.#post([message], []);
    } catch (error) {
      this.#onUnsendable(message, error);
    }
  }
}
