"""Sends a file of OTLP JSON requests, one a line, as protobuf: `send_spans.py FILE URL`."""

import base64
import json
import sys
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from google.protobuf.json_format import ParseDict
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

ID_FIELDS = {"traceId", "spanId", "parentSpanId"}
QUEUE_FULL = 503


def with_base64_ids(members: dict[str, Any]) -> dict[str, Any]:
    """OTLP writes ids in hexadecimal, and protobuf's parser expects base64."""
    for name in ID_FIELDS & members.keys():
        members[name] = base64.b64encode(bytes.fromhex(members[name])).decode()
    return members


def post(url: str, body: bytes) -> None:
    request = urllib.request.Request(url, body, {"content-type": "application/x-protobuf"})
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    while True:
        try:
            opener.open(request).close()
            return
        except urllib.error.HTTPError as error:
            if error.code != QUEUE_FULL:
                raise
        time.sleep(1)


def main(path: str, url: str) -> None:
    with Path(path).open(encoding="utf-8") as lines:
        for line in lines:
            members = json.loads(line, object_hook=with_base64_ids)
            post(url, ParseDict(members, ExportTraceServiceRequest(), ignore_unknown_fields=True).SerializeToString())


if __name__ == "__main__":
    main(*sys.argv[1:])
