"""Gives the Python package the version of ../package.json, and an extra `server` of the same version."""

import json
from pathlib import Path
from typing import Any

from hatchling.metadata.plugin.interface import MetadataHookInterface


class PackageJsonHook(MetadataHookInterface):
    def update(self, metadata: dict[str, Any]) -> None:
        manifest = json.loads((Path(self.root).parent / "package.json").read_text(encoding="utf-8"))
        version = manifest["version"]
        # PyPI refuses versions with a "+", so no stranger's package can meet this requirement.
        server_version = version if manifest["config"]["registryNamesClaimed"] else f"{version}+local"
        metadata["version"] = version
        metadata["optional-dependencies"] = {
            "server": [f"converge-ledger-server=={server_version}"],
            **self.config["extras"],
        }
