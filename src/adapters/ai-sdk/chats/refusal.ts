/** A call of a chat store that cannot be carried out as it is. The message is safe to show in the page. */
export class ChatRefusal extends Error {
  override readonly name = "ChatRefusal";
  /** The HTTP status that fits. */
  readonly status: 400 | 404 | 409 | 413 | 415;

  constructor(status: ChatRefusal["status"], message: string) {
    super(message);
    this.status = status;
  }

  toResponse(): Response {
    const headers = { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff" };
    return new Response(this.message, { status: this.status, headers });
  }
}
