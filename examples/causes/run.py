"""Runs three agents on a temporary ledger, traces their wrong refund, and proves the trace offline.

    python run.py [path of converge-ledger]

README.md says what it needs.
"""

import contextlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from base64 import b64decode, b64encode
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
# Settings of another ledger must not reach the temporary one.
ENVIRONMENT = {name: text for name, text in os.environ.items() if not name.startswith("CONVERGE_LEDGER_")}
AGENTS = {
    "researcher": ([sys.executable, "researcher.py"], ["read:research/*", "append:research/*"]),
    "planner": (["node", "planner.mjs"], ["read:research/facts*", "append:plans/*"]),
    "cashier": ([sys.executable, "cashier.py"], ["read:plans/*", "read:payments/*", "append:payments/*"]),
}
WRONG_FACT, WRONG_ACTION = "research/facts@1", "payments/refunds@1"


class CommandLine:
    """Runs converge-ledger in a folder. A command with an unexpected exit code ends the example."""

    def __init__(self, executable: str, folder: Path, settings: dict[str, str]) -> None:
        self._executable, self._folder, self._settings = executable, folder, settings

    def output(self, arguments: str, *, exit_code: int = 0, stderr: int | None = None) -> str:
        command = [self._executable, *shlex.split(arguments)]
        environment = ENVIRONMENT | self._settings
        done = subprocess.run(
            command, cwd=self._folder, env=environment, stdout=subprocess.PIPE, stderr=stderr, encoding="utf-8"
        )
        if done.returncode != exit_code:
            sys.exit(f"{done.stdout}converge-ledger {arguments} ended with {done.returncode}, not {exit_code}")
        return done.stdout

    def show(self, arguments: str, *, exit_code: int = 0) -> None:
        print(f"$ converge-ledger {arguments}")
        print(self.output(arguments, exit_code=exit_code, stderr=subprocess.STDOUT), end="", flush=True)


def heading(text: str) -> None:
    print(f"\n# {text}", flush=True)


@contextlib.contextmanager
def temporary_server(executable: str, data: Path) -> Iterator[str]:
    """Yields the address of a server that requires tokens."""
    flags = ["--data", str(data), "--auth", "always", "--http", "127.0.0.1:0", "--grpc", "127.0.0.1:0"]
    with subprocess.Popen(
        [executable, "serve", *flags],
        env=ENVIRONMENT,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
    ) as server:
        try:
            log = ""
            for line in server.stdout or ():
                log += line
                if "ready in" in log and (address := re.search(r"(http://\S+)/readyz", log)):
                    yield address[1]
                    return
            sys.exit(f"{log}the server has not started")
        finally:
            server.terminate()
            server.communicate()


def run_agents(admin: CommandLine, url: str) -> None:
    for name, (command, scopes) in AGENTS.items():
        token = admin.output(f"token new {name} --allow {' --allow '.join(scopes)}", stderr=subprocess.DEVNULL)
        settings = {"CONVERGE_LEDGER_URL": url, "CONVERGE_LEDGER_TOKEN": token.strip()}
        subprocess.run(command, cwd=HERE, env=ENVIRONMENT | settings, check=True)


def forge(chain: str, old: bytes, new: bytes | None) -> str:
    """Replaces bytes in the record or the payload of the entries that have them. None removes those entries."""
    lines = []
    for line in chain.split("\n"):
        kind, *fields = line.split(" ")
        contents = [b64decode(field) for field in fields[:2]] if kind == "entry" else []
        if not any(old in each for each in contents):
            lines.append(line)
        elif new is not None:
            changed = [b64encode(each.replace(old, new)).decode() for each in contents]
            lines.append(" ".join([kind, *changed, *fields[2:]]))
    return "\n".join(lines)


def audit(auditor: CommandLine, folder: Path) -> None:
    heading("The server has stopped, and its data is deleted. An auditor has the file and a public key")
    auditor.show("verify refund.chain --key ledger.vkey")
    chain = (folder / "refund.chain").read_text()
    for description, forged in (
        ("One changed byte is noticed", forge(chain, b"refunded 240", b"refunded 140")),
        ("A changed link is noticed", forge(chain, WRONG_FACT.encode(), b"research/facts@2")),
        ("A left-out entry is noticed", forge(chain, b"was never delivered", None)),
    ):
        heading(description)
        (folder / "forged.chain").write_bytes(forged.encode())
        auditor.show("verify forged.chain --key ledger.vkey", exit_code=1)


def main(executable: str, folder: Path) -> None:
    data = folder / "data"
    with temporary_server(executable, data) as url:
        settings = {"CONVERGE_LEDGER_URL": url, "CONVERGE_LEDGER_TOKEN_FILE": str(data / "admin.token")}
        admin = CommandLine(executable, folder, settings)
        heading("Three agents work, each in its own process and with its own token")
        run_agents(admin, url)
        heading("Order 1182 did arrive. Why was it refunded?")
        admin.show(f"why {WRONG_ACTION}")
        heading("What else was built on the wrong fact?")
        admin.show(f"why {WRONG_FACT} --effects")
        heading("The refund and its causes go into one file")
        admin.show(f"prove {WRONG_ACTION} --with-causes -o refund.chain")
        (folder / "ledger.vkey").write_bytes(admin.output("key").encode())
    shutil.rmtree(data)
    audit(CommandLine(executable, folder, {}), folder)


if __name__ == "__main__":
    program = shutil.which(sys.argv[1] if len(sys.argv) > 1 else "converge-ledger")
    if program is None or shutil.which("node") is None:
        sys.exit("this example needs node on the PATH, and converge-ledger on the PATH or as its argument")
    with tempfile.TemporaryDirectory(prefix="causes-") as temporary:
        main(os.path.abspath(program), Path(temporary))
