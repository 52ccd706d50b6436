"""A stand-in for the Messages API, which answers with the plants that the conversation names."""

import json
import re
import threading
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class MessagesApi(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.answering = threading.Event()
        self.answering.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()


class _Handler(BaseHTTPRequestHandler):
    server: MessagesApi

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        if self.path.partition("?")[0] != "/v1/messages":
            self.send_error(404)
            return
        self.server.answering.wait()
        request = json.loads(body)
        text = " and ".join(re.findall(r"(?<=plant-)[a-z]+", json.dumps(request["messages"]))) or "none"
        usage = {"input_tokens": 1, "output_tokens": 1}
        message = {"id": str(uuid.uuid4()), "type": "message", "role": "assistant", "content": [], "usage": usage}
        events = [
            {"type": "message_start", "message": {**message, "model": request["model"]}},
            {"type": "content_block_start", "index": 0, "content_block": {"type": "text", "text": ""}},
            {"type": "content_block_delta", "index": 0, "delta": {"type": "text_delta", "text": text}},
            {"type": "content_block_stop", "index": 0},
            {"type": "message_delta", "delta": {"stop_reason": "end_turn"}, "usage": usage},
            {"type": "message_stop"},
        ]
        self.send_response(200)
        self.send_header("content-type", "text/event-stream")
        self.end_headers()
        self.wfile.write("".join(f"event: {e['type']}\ndata: {json.dumps(e)}\n\n" for e in events).encode())

    def log_message(self, *_: object) -> None:
        pass
