"""The examples of the manual."""

import re

from support.server import REPOSITORY


def python_blocks(page: str) -> list[str]:
    """Returns the Python code blocks of a page, such as `docs/guide/python.md`."""
    return re.findall(r"^```python\n(.*?)^```$", (REPOSITORY / page).read_text(), re.DOTALL | re.MULTILINE)
