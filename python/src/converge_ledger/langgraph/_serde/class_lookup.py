"""Finds the class that stored data names."""

import ast
import importlib
import sys
from collections import deque
from importlib.util import find_spec
from inspect import getattr_static
from typing import Any
from weakref import WeakValueDictionary


class ClassLookup:
    def __init__(self, may_import: bool) -> None:
        self._may_import = may_import
        # For classes that are no attribute of their module, such as those defined in a function.
        self._known = WeakValueDictionary[tuple[str, str], type]()

    def remember(self, cls: type) -> tuple[str, str]:
        """Returns the module and name by which `find` gets the class."""
        name = cls.__name__ if _attribute_of(cls.__module__, cls.__name__) is cls else cls.__qualname__
        self._known[cls.__module__, name] = cls
        return cls.__module__, name

    def find(self, module: str, name: str) -> type[Any] | None:
        # The truth value of a class is up to its metaclass.
        cls = _attribute_of(module, name)
        if cls is None:
            cls = self._known.get((module, name))
        if cls is None and "[" in name:
            # `Page[Item]` exists only once the program has evaluated it. Until then `Page` has the same fields.
            origin = self.find(module, name.partition("[")[0])
            evaluated: list[type] = [] if origin is None else type.__subclasses__(origin)
            return next((each for each in evaluated if each.__name__ == name), origin)
        if cls is None and self._may_import and module not in sys.modules and _declares(module, name):
            importlib.import_module(module)
            cls = _attribute_of(module, name)
        if cls is None and (cls := _search(module, name)) is not None:
            self._known[module, name] = cls
        return cls


def _declares(module: str, name: str) -> bool:
    """Reads the source of a module, so that stored data cannot run a script by naming it. Imports its packages."""
    parts, spec = module.split("."), None
    for count, part in enumerate(parts, 1):
        is_below_script = spec is not None and spec.submodule_search_locations is None
        if not part or part == "__main__" or is_below_script or not (spec := find_spec(".".join(parts[:count]))):
            return False
    source = getattr(spec and spec.loader, "get_source", lambda _: None)(module)
    return any(_is_declaration(node, name.partition(".")[0]) for node in ast.walk(ast.parse(source or "")))


def _is_declaration(node: ast.AST, name: str) -> bool:
    match node:
        case ast.ClassDef() if node.name == name:
            return bool(node.bases or node.decorator_list) or not all(type(each) is ast.Pass for each in node.body)
        case ast.Assign(targets=[ast.Name(target)], value=ast.Call(args=[ast.Constant(given), *_])):
            # Such as `Point = namedtuple("Point", "x y")`.
            return target == given == name
    return False


def _attribute_of(module: str, name: str) -> type | None:
    found: Any = sys.modules.get(module)
    for part in name.split("."):
        # `getattr` could make a lazy module import another.
        found = getattr_static(found, part, None)
        if not issubclass(type(found), type):
            return None
    return found if isinstance(found, type) else None


def _search(module: str, name: str) -> type | None:
    """Returns the last class of that name among all classes of the process."""
    found = None
    seen: set[int] = set()
    waiting = deque[type]([object])
    while waiting:
        subclasses: list[type] = type.__subclasses__(waiting.popleft())
        for cls in subclasses:
            if id(cls) not in seen:
                seen.add(id(cls))
                waiting.append(cls)
                # `type.__getattribute__` leaves out the hooks of a metaclass.
                names = (type.__getattribute__(cls, each) for each in ("__qualname__", "__name__"))
                if name in names and type.__getattribute__(cls, "__module__") == module:
                    found = cls
    return found
