export class ChatRefusal extends Error {
    name = "ChatRefusal";
    status;
    constructor(status, message) {
        super(message);
        this.status = status;
    }
    toResponse() {
        const headers = { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff" };
        return new Response(this.message, { status: this.status, headers });
    }
}
