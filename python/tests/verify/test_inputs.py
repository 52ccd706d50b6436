"""Files as people save them, files that are too large, and wrong arguments."""

import os
import subprocess
import sys
import tracemalloc
from collections.abc import Callable
from pathlib import Path

import pytest

from converge_ledger import LedgerError
from converge_ledger.verify import VerificationError
from verify.cases import ENTRY, STAMPED, verdict, verify_case

SAVED: dict[str, Callable[[str], bytes]] = {
    "UTF-8": str.encode,
    "Notepad": lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    "mixed line ends": lambda text: text.replace("\n", "\r\n", 1).encode(),
    "PowerShell": lambda text: ("\ufeff" + text.replace("\n", "\r\n")).encode("utf-16-le"),
    "UTF-16BE": lambda text: ("\ufeff" + text).encode("utf-16-be"),
}
TEXT: str = ENTRY["evidence"]


@pytest.mark.parametrize("form", SAVED)
def test_saved_files_verify(form: str, tmp_path: Path) -> None:
    texts = {"evidence": STAMPED["evidence"], "policy": STAMPED["policy"], "keys": f"# old\n\n {ENTRY['keys'][0]} \n"}
    for name, text in texts.items():
        (tmp_path / name).write_bytes(SAVED[form](text))
    assert verdict(STAMPED, **{name: tmp_path / name for name in texts}) == {"proven": STAMPED["proven"]}
    assert verdict(ENTRY, keys=SAVED[form](texts["keys"])) == {"proven": ENTRY["proven"]}


@pytest.mark.parametrize(
    ("evidence", "cause"),
    [
        pytest.param(TEXT.encode("cp1252"), "saved in a code page", id="saved as ANSI"),
        pytest.param(TEXT.encode().decode("cp1252"), "decoded with a code page", id="read_text() on Windows"),
        pytest.param(TEXT.encode("utf-8-sig").decode("latin-1"), "decoded with a code page", id="mark in Latin-1"),
        pytest.param(TEXT.encode("utf-16-le").decode("latin-1"), "UTF-16", id="UTF-16 in Latin-1"),
        pytest.param(TEXT.encode("utf-16-le"), "UTF-16 .* byte-order mark", id="UTF-16LE without a mark"),
        pytest.param(TEXT.encode("utf-16-be"), "UTF-16 .* byte-order mark", id="UTF-16BE without a mark"),
        pytest.param(TEXT.encode("utf-16")[:-1], "not text in UTF-16LE", id="half a character"),
        pytest.param(TEXT.strip(), "cut off or stripped", id="stripped"),
        pytest.param(TEXT + "\n", "empty lines at its end", id="print()"),
        pytest.param(TEXT.replace("\n", " \n"), "blanks at the end", id="padded"),
        pytest.param(TEXT[:-1] + " \n", "blanks at the end", id="last line padded"),
        pytest.param("demo-1.tlog-proof", "pathlib.Path", id="name of a file"),
        pytest.param(b"", "is empty", id="empty"),
    ],
)
def test_changed_file_is_refused_with_the_cause(evidence: str | bytes, cause: str) -> None:
    with pytest.raises(VerificationError, match=cause) as caught:
        verify_case(ENTRY, evidence=evidence)
    assert isinstance(caught.value, LedgerError)
    assert caught.value.remedy


@pytest.mark.parametrize("argument", ["evidence", "keys", "policy", "payload"])
def test_huge_file_is_refused_unread(argument: str, tmp_path: Path) -> None:
    huge = tmp_path / "huge"
    huge.touch()
    os.truncate(huge, 200 * 2**20)
    tracemalloc.start()
    try:
        with pytest.raises(VerificationError, match="more than"):
            verify_case(ENTRY, **{argument: huge})
        assert tracemalloc.get_traced_memory()[1] < 20 * 2**20
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize(
    ("argument", "make", "limit"),
    [
        ("evidence", lambda: TEXT + "é" * 2**18, 524288),
        ("evidence", lambda: TEXT + "a" * 2**18, 262144),
        ("evidence", lambda: TEXT.replace("extra ", "extra " + "AAAA" * 22000), 65535),
        ("keys", lambda: "a" * 4097, 4096),
        ("policy", lambda: "quorum none\n#" + "😀" * 2**17, 262144),
    ],
)
def test_long_text_is_refused_with_the_limit(argument: str, make: Callable[[], str], limit: int) -> None:
    with pytest.raises(VerificationError, match=f"more than {limit}"):
        verify_case(ENTRY, **{argument: make()})


def test_wrong_arguments_are_named() -> None:
    with pytest.raises(VerificationError, match=r"demo\.vkey.*pathlib\.Path"):
        verify_case(ENTRY, keys="demo.vkey")
    with pytest.raises(TypeError, match="payload is of type dict"):
        verify_case(ENTRY, payload={"n": 2})
    with pytest.raises(TypeError, match="keys is of type NoneType"):
        verify_case(ENTRY, keys=None)


def test_only_verification_needs_cryptography() -> None:
    program = (
        "import sys; sys.modules['cryptography'] = None; import converge_ledger._client.prove; print('imported');"
        "import converge_ledger.verify"
    )
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    ended = subprocess.run([sys.executable, "-c", program], env=environment, capture_output=True, text=True)
    assert ended.stdout == "imported\n"
    assert "ImportError: converge_ledger.verify needs the package cryptography" in ended.stderr
    assert "converge-ledger[verify]" in ended.stderr
