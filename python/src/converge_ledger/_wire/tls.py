"""The TLS settings of the environment. A process loads them once, and again when one of their files has changed."""

import asyncio
import logging
import os
import ssl
import threading
from typing import NamedTuple

from .._runtime import is_blocking


class _Files(NamedTuple):
    authority: str | None
    certificate: str | None
    key: str | None
    bundle: str | None
    system_file: str | None
    system_folder: str | None


_loaded: dict[object, ssl.SSLContext] = {}
# One lock for each process, since a fork may leave the parent's held.
_locks: dict[int, threading.Lock] = {}


async def environment_tls() -> ssl.SSLContext:
    """Raises ValueError if a file cannot be used."""
    system = ssl.get_default_verify_paths()
    files = _Files(
        os.environ.get("CONVERGE_LEDGER_CA") or None,
        os.environ.get("CONVERGE_LEDGER_CLIENT_CERT") or None,
        os.environ.get("CONVERGE_LEDGER_CLIENT_KEY") or None,
        os.environ.get("REQUESTS_CA_BUNDLE") or os.environ.get("CURL_CA_BUNDLE") or None,
        system.cafile,
        system.capath,
    )
    version = files, tuple(map(_file_version, files))
    if (context := _loaded.get(version)) is not None:
        return context
    return _load_once(files, version) if is_blocking() else await asyncio.to_thread(_load_once, files, version)


def _file_version(path: str | None) -> tuple[int, int, int] | None:
    if path is None:
        return None
    try:
        status = os.stat(path)
    except OSError:
        return None
    return status.st_ino, status.st_size, status.st_mtime_ns


def _load_once(files: _Files, version: object) -> ssl.SSLContext:
    with _locks.setdefault(os.getpid(), threading.Lock()):
        if version not in _loaded:
            context = _load(files)
            _loaded.clear()
            _loaded[version] = context
        return _loaded[version]


def _load(files: _Files) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=files.authority)
        if files.certificate is not None:
            context.load_cert_chain(files.certificate, files.key)
    except OSError as error:
        paths = ", ".join(path for path in (files.authority, files.certificate, files.key) if path)
        remedy = "name files in PEM in CONVERGE_LEDGER_CA, CONVERGE_LEDGER_CLIENT_CERT and CONVERGE_LEDGER_CLIENT_KEY"
        raise ValueError(f"{paths} cannot be used for TLS ({error}): {remedy}") from error
    if files.authority is None and files.bundle is not None:
        _add_bundle(context, files.bundle)
    return context


def _add_bundle(context: ssl.SSLContext, path: str) -> None:
    """The bundle may be meant for other services, so it neither replaces the system's authorities nor stops a call."""
    try:
        if os.path.isdir(path):
            context.load_verify_locations(capath=path)
        else:
            context.load_verify_locations(cafile=path)
    except OSError as error:
        logging.getLogger("converge_ledger").warning(
            "%s cannot be used for TLS (%s): name a file in PEM in REQUESTS_CA_BUNDLE or CURL_CA_BUNDLE", path, error
        )
