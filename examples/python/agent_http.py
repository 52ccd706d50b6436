"""An agent that answers questions from what it finds in the ledger, with nothing but Python. README.md says how to start it.

Everything that it knows is in the ledger, so it can be stopped at any time, and continues where it was.
"""

import base64
import http.client
import json
import os
import sys
import time
import urllib.error
import urllib.request

server = sys.argv[1] if len(sys.argv) > 1 else "http://127.0.0.1:8080"
context = "/v1/contexts/demo"
token = os.environ.get("CONVERGE_LEDGER_TOKEN")
AUTH = {"Authorization": f"Bearer {token}"} if token else {}

# What happens to requests while the server restarts. HTTPError is another matter: the server has answered.
BROKEN = (OSError, http.client.HTTPException)


def call(path, body=None, headers={}):
    """Sends a request, GET without a body and POST with one; repeats it for a minute while the server restarts."""
    give_up = time.monotonic() + 60
    while True:
        try:
            request = urllib.request.Request(server + path, body, {**AUTH, **headers})
            with urllib.request.urlopen(request, timeout=10) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code != 503 or time.monotonic() > give_up:
                raise SystemExit(f"{path}: {error.read().decode()}")
        except BROKEN:
            if time.monotonic() > give_up:
                raise
        time.sleep(0.5)


def facts():
    """Yields all facts, however many there are: each page names the next one."""
    path = f"{context}/entries?key=facts"
    while path:
        page = call(path)
        for entry in page["entries"]:
            yield entry.get("text") or json.dumps(entry.get("json"))
        path = page.get("next")


def questions(after):
    """Yields the questions after a sequence, then new ones as they come, also across restarts of the server."""
    while True:
        try:
            request = urllib.request.Request(f"{server}{context}/watch?key=questions", headers={**AUTH, "Last-Event-ID": after})
            # The server sends at least a comment every 15 seconds; silence means that the connection is lost.
            with urllib.request.urlopen(request, timeout=60) as lines:
                event = {}
                for line in lines:
                    if line.strip():
                        name, _, value = line.decode().strip().partition(": ")
                        event[name] = value
                        continue
                    # An empty line ends an event.
                    after = event.get("id", after)
                    if event.get("event") == "entry":
                        yield json.loads(event["data"])
                    event = {}
        except urllib.error.HTTPError as error:
            if error.code != 503:
                raise SystemExit(error.read().decode())
        except BROKEN:
            pass
        time.sleep(0.5)


def think(question):
    """Returns the fact that has the most words of the question. Your agent would ask a model here."""
    words = set(question.lower().strip("?").split())
    return max(facts(), key=lambda fact: len(words & set(fact.lower().split())), default="I know nothing yet")


# Where was I? The newest answer says which question it belongs to.
newest = call(f"{context}/entries?key=answers&last=1")["entries"]
answered = newest[0]["metadata"]["question"] if newest else "0"
print(f"waiting for questions after entry {answered}", flush=True)

for question in questions(after=answered):
    # Watches carry bytes as base64.
    text = base64.b64decode(question["payload"]).decode(errors="replace")
    answer = think(text)
    headers = {
        "Content-Type": "text/plain",
        "Ledger-Meta-Question": question["sequence"],
        # However often this is sent, the ledger stores one answer to each question.
        "Idempotency-Key": f"answer-{question['sequence']}",
    }
    call(f"{context}/entries?key=answers", answer.encode(), headers)
    print(f"{text} {answer}", flush=True)
