"""Serves all-MiniLM-L6-v2 at /v1/embeddings on a free port of loopback, and prints the port.

Usage: embedding-server.py MODEL_FOLDER. It ends when its standard input does.
"""

import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import numpy
import onnxruntime
from tokenizers import Tokenizer

TOKENS_MAX = 256

folder = Path(sys.argv[1])
definition = Tokenizer.from_file(str(folder / "tokenizer.json"))
definition.padding = None
definition.truncation = None
tokenizer = definition.compile()
options = onnxruntime.SessionOptions()
options.intra_op_num_threads = 1
session = onnxruntime.InferenceSession(str(folder / "onnx" / "model.onnx"), options)


def embedding(text):
    ids = numpy.array([tokenizer.encode(text).ids[:TOKENS_MAX]], dtype=numpy.int64)
    inputs = {"input_ids": ids, "attention_mask": numpy.ones_like(ids), "token_type_ids": numpy.zeros_like(ids)}
    mean = session.run(None, inputs)[0][0].mean(axis=0)
    return (mean / numpy.linalg.norm(mean)).tolist()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        data = [{"index": index, "embedding": embedding(text)} for index, text in enumerate(request["input"])]
        body = json.dumps({"object": "list", "model": request["model"], "data": data}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_port, flush=True)
sys.stdin.read()
