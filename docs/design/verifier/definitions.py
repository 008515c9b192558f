"""Checks the parts of a ballot's definition that depend on its version of the rules (docs/design/elections.md)."""

from __future__ import annotations

import re
from typing import Any

MAX_TRUSTEES = 32
MAX_COUNT = 2**52
PEER_ID = re.compile(r"12D3KooW[1-9A-HJ-NP-Za-km-z]{44}")
CONTENT_ID = re.compile(r"[0-9a-f]{64}")


def require(holds: object, text: str) -> None:
    """Raise a ValueError with the text unless the condition holds."""
    if not holds:
        raise ValueError(text)


def is_between(value: object, least: int, most: int) -> bool:
    """Report whether a value is an integer in a range."""
    return type(value) is int and least <= value <= most


def as_dict(value: object, name: str) -> dict[str, Any]:
    """Return a field's value, which must be a dict."""
    if isinstance(value, dict):
        return value
    raise ValueError(f"{name} is not a dict")


def check_trustees(fields: dict[str, Any], fewest: int) -> None:
    """Check a list of trustees and their threshold."""
    trustees = fields.get("trustees")
    if not isinstance(trustees, list) or not all(isinstance(t, str) and PEER_ID.fullmatch(t) for t in trustees):
        raise ValueError("trustees is not a list of peer IDs")
    number = len(trustees)
    require(fewest <= number <= MAX_TRUSTEES, f"there are {number} trustees; want {fewest} to {MAX_TRUSTEES}")
    require(len(set(trustees)) == number, "a trustee is listed twice")
    require(is_between(fields.get("threshold"), number // 2 + 1, number), "the threshold is not a majority")


def check_meeting(meeting: dict[str, Any]) -> None:
    """Check the form of the field meeting."""
    require(is_between(meeting.get("secret", 0), 0, 1), "secret is neither 0 nor 1")
    require(is_between(meeting.get("quorum", 1), 1, MAX_COUNT), "quorum is not a positive number")
    if "trustees" in meeting or "threshold" in meeting:
        check_trustees(meeting, 1)


def method_of(definition: dict[str, Any]) -> str:
    """Return hands or paper for an item that tellers count, and an empty text for any other ballot."""
    by = definition.get("by", "") if definition["rules"] >= 5 else ""
    if by != "":
        require(by in ("hands", "paper") and "item" in definition, "by is hands or paper, and requires item")
        require("sealed" not in definition and not definition.get("late"), "by excludes sealed and late")
        require(not any(q.get("rule") for q in definition["questions"]), "by excludes ranked questions")
    return str(by)


def check(definition: dict[str, Any]) -> None:
    """Raise a ValueError if a definition uses a feature that its rules lack, or uses one wrongly."""
    require(is_between(definition.get("rules"), 1, 5), "this verifier knows rules 1 to 5")
    rules = definition["rules"]
    if rules == 2 or (rules > 2 and "sealed" in definition):
        check_trustees(as_dict(definition.get("sealed"), "sealed"), 1 if rules >= 4 else 2)
    method_of(definition)
    has_members = rules >= 4 and "members" in definition
    if rules >= 4 and "meeting" in definition:
        require("item" not in definition, "a ballot has both meeting and item")
        check_meeting(as_dict(definition["meeting"], "meeting"))
    if rules >= 4 and "item" in definition:
        item = definition["item"]
        require(isinstance(item, str) and CONTENT_ID.fullmatch(item), "item is not a content ID")
    if has_members:
        require("item" in definition, "members requires item")
        require(is_between(definition["members"], 1, MAX_COUNT), "members is not a positive number")
    for question in definition["questions"]:
        for name in ("threshold", "turnout") if rules >= 3 else ("threshold",):
            require(has_members or question.get(name, {}).get("of") != "members", f"the {name} needs members")
