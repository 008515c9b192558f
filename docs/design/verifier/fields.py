"""The types of fields (F1 in docs/design/spec/fields.md).

A type is a function that returns the value of a field, or raises Malformed.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any, TypeVar

from primitives import peer_id, peer_key

T = TypeVar("T")
Default = TypeVar("Default")


class Malformed(ValueError):
    """A record or document breaks a rule of its form."""


class NewerRules(Malformed):
    """A3: a definition or a create has rules that this program does not know."""


class UnknownPeerID(Malformed):
    """F1: a peer ID may be valid in a form that this program does not decode."""


def require(holds: object, message: str) -> None:
    """Raise Malformed unless the condition holds."""
    if not holds:
        raise Malformed(message)


def instance(value: object, kind: type[T]) -> T:
    """Read a value of one Python type."""
    if not isinstance(value, kind):
        raise Malformed(f"a field is not of the type {kind.__name__}")
    return value


def checked(kind: type[T], test: Callable[[T], object], name: str) -> Callable[[object], T]:
    """Return the type of the values that pass a test."""

    def read(value: object) -> T:
        found = instance(value, kind)
        require(test(found), f"a field is not {name}")
        return found

    return read


def text(most: int, least: int = 0) -> Callable[[object], str]:
    return checked(str, lambda v: least <= len(v.encode()) <= most, f"text of {least} to {most} bytes")


def binary(least: int = 0, most: int = 65536) -> Callable[[object], bytes]:
    return checked(bytes, lambda v: least <= len(v) <= most, f"{least} to {most} bytes")


def integer(least: int, most: int) -> Callable[[object], int]:
    return checked(int, lambda v: least <= v <= most, f"an integer from {least} to {most}")


def matching(pattern: str) -> Callable[[object], str]:
    return checked(str, re.compile(pattern).fullmatch, f"of the form {pattern}")


def list_of(most: int, element: Callable[[Any], T], distinct: bool = False) -> Callable[[object], list[T]]:
    def read(value: object) -> list[T]:
        found = [element(v) for v in instance(value, list)]
        require(len(found) <= most, f"a list has more than {most} elements")
        require(not distinct or len(set(found)) == len(found), "a list has an element twice")
        return found

    return read


def ascending(most: int, element: Callable[[object], str]) -> Callable[[object], list[str]]:
    return checked(list, lambda v: v == sorted(list_of(most, element, distinct=True)(v)), "in ascending order")


def dict_of(most: int, key: Callable[[object], str], element: Callable[[Any], T]) -> Callable[[object], dict[str, T]]:
    def read(value: object) -> dict[str, T]:
        found = {key(k): element(v) for k, v in instance(value, dict).items()}
        require(len(found) <= most, f"a dict has more than {most} keys")
        return found

    return read


def peer(value: object) -> str:
    found = instance(value, str)
    if 40 <= len(found.encode()) <= 128 and not found.startswith("1") and not re.fullmatch("[0-9a-f]{64}", found):
        raise UnknownPeerID("a peer ID is not in base58")
    require(peer_key(found), "a field is not a peer ID")
    return found


NO_PEER = peer_id(bytes(32))
FLAG = integer(0, 1)
COUNT = integer(0, 2**52)
ID = matching("[0-9a-f]{64}")
ASSET = matching("[A-Za-z0-9-]{1,16}/[0-9]")  # B1
UNITS = integer(1, 10**15)  # B1


class Fields:
    """A payload, or a dict inside one."""

    def __init__(self, value: object) -> None:
        self.values: dict[str, Any] = instance(value, dict)

    def __contains__(self, name: str) -> bool:
        return name in self.values

    def required(self, name: str, kind: Callable[[Any], T]) -> T:
        """Read a field that must be present, and must not be an empty text."""
        require(self.values.get(name, "") != "", f"{name} is missing")
        return kind(self.values[name])

    def optional(self, name: str, kind: Callable[[Any], T], default: Default) -> T | Default:
        """Read a field that may be missing."""
        return kind(self.values[name]) if name in self else default

    def lenient(self, name: str, kind: Callable[[Any], T], default: Default) -> T | Default:
        """Read a field that counts as missing if it is invalid."""
        try:
            return self.optional(name, kind, default)
        except Malformed:
            return default

    def items(self, name: str, most: int, element: Callable[[Any], T], distinct: bool = False) -> list[T]:
        """Read an optional list."""
        return list_of(most, element, distinct)(self.values.get(name, []))

    def rules(self, newest: int) -> int:
        """Read the version of a ballot's or a book's rules."""
        version = self.values.get("rules")
        if isinstance(version, int) and version > newest:
            raise NewerRules(f"this verifier knows rules 1 to {newest}")
        return self.required("rules", integer(1, newest))

    def since(self, rules: int, added: dict[str, int]) -> Fields:
        """Drop the fields that later rules have added."""
        return Fields({name: value for name, value in self.values.items() if added.get(name, 1) <= rules})
