"""The built executable in a process of its own."""

import os
import re
import subprocess
import tempfile
from pathlib import Path

from support.free_port import claim_free_port
from support.waiting import until

REPOSITORY = Path(__file__).resolve().parents[3]
EXECUTABLE = Path(os.environ.get("CONVERGE_LEDGER_TEST_EXECUTABLE") or REPOSITORY / "dist" / "converge-ledger")


def plain_environment() -> dict[str, str]:
    """Returns the environment without settings of the ledger and of the test runner's garbage collector."""
    # Node parses the extra certificates at every start, and no test connects to another machine.
    left_out = ("CONVERGE_LEDGER_", "BUN_GC_", "NODE_EXTRA_CA_CERTS")
    return {name: text for name, text in os.environ.items() if not name.startswith(left_out)}


class Server:
    """After `kill` or `stop`, `start` serves the same directory at the same address."""

    def __init__(self, *flags: str, backup: Path | None = None) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="ledger-")
        self.directory = Path(self._folder.name) / "data"
        self.flags = flags
        self.url = self.grpc = ""
        self._port, self._port_claim = claim_free_port()
        self._process: subprocess.Popen[bytes] | None = None
        if backup is not None:
            restore = [EXECUTABLE, "restore", backup, "--data", self.directory]
            subprocess.run(restore, env=plain_environment(), check=True)
        self.start()

    @property
    def pid(self) -> int:
        assert self._process is not None
        return self._process.pid

    @property
    def admin_token(self) -> str:
        """Needs the flags `--auth always`."""
        return (self.directory / "admin.token").read_text().strip()

    def start(self) -> None:
        log = Path(self._folder.name) / "log"
        listeners = ["--http", f"127.0.0.1:{self._port}", "--grpc", "127.0.0.1:0"]
        command = [EXECUTABLE, "serve", "--data", self.directory, *listeners, *self.flags]
        if self._process is None:
            with log.open("wb") as output:
                self._process = subprocess.Popen(command, stdout=output, stderr=output, env=plain_environment())
        process = self._process

        def is_ready() -> bool:
            has_ended = process.poll() is not None
            text = log.read_text()
            assert not has_ended, text
            return "ready in" in text

        until(is_ready, "the server is ready")
        text = log.read_text()
        self.url = re.findall(r"(https?://127\.0\.0\.1:\d+)/readyz", text)[0]
        self.grpc = re.findall(r"gRPC.*?(127\.0\.0\.1:\d+)", text)[0]

    def kill(self) -> None:
        if self._process is not None:
            self._process.kill()
            self._process.wait()
            self._process = None

    def stop(self) -> None:
        assert self._process is not None
        self._process.terminate()
        self._process.wait()
        self._process = None

    def run(self, *arguments: str) -> str:
        """Runs a command of the executable against this server, and returns its output."""
        environment = {**plain_environment(), "CONVERGE_LEDGER_URL": self.url}
        if (self.directory / "admin.token").exists():
            environment["CONVERGE_LEDGER_TOKEN"] = self.admin_token
        done = subprocess.run([EXECUTABLE, *arguments], env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def copy_by_dump(self, prefix: str) -> str:
        """Imports a dump of the contexts below a prefix, and returns the prefix of the copy."""
        dump = Path(self._folder.name) / "dump.jsonl"
        dump.write_text(self.run("dump", f"{prefix}*"), encoding="utf-8")
        self.run("import", str(dump), "--prefix", "copy/")
        return f"copy/{prefix}"

    def create_token(self, name: str, *scopes: str) -> str:
        flags = [flag for scope in scopes for flag in ("--allow", scope)]
        return self.run("token", "new", name, *flags).strip()

    def remove(self) -> None:
        self.kill()
        self._port_claim.close()
        self._folder.cleanup()
