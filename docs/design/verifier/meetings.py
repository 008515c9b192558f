"""Replays a meeting from its office's log: attendance, items and their validity (docs/design/elections.md)."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

import motions
from definitions import CONTENT_ID, is_between, method_of

MAX_NAME = 128
MAX_ATTEND = 256
MAX_NOTE = 500
MAX_WEIGHT = 1_000_000

Json = dict[str, Any]


def is_text(value: object, most: int) -> bool:
    """Report whether a value is a text of 1 to most bytes."""
    return isinstance(value, str) and 1 <= len(value.encode()) <= most


def is_id(value: object) -> bool:
    """Report whether a value is a content ID or a hash."""
    return isinstance(value, str) and CONTENT_ID.fullmatch(value) is not None


def is_registration(says: Json) -> bool:
    """Report whether a payload is a well-formed registration."""
    return (
        all(is_text(says.get(name), MAX_NAME) for name in ("buuid", "nuuid", "uuid", "commit"))
        and is_between(says.get("weight"), 1, MAX_WEIGHT)
        and ("replaces" not in says or is_id(says["replaces"]))
        and (is_id(says["card"]) and "desk" not in says if "card" in says else "desk" in says)
    )


def is_attend(says: Json) -> bool:
    """Report whether a payload is a well-formed attend record."""
    came, left, answers = (says.get(name, []) for name in ("in", "out", "answers"))
    if not all(isinstance(ids, list) and len(ids) <= MAX_ATTEND for ids in (came, left, answers)):
        return False
    if not all(is_text(voter, MAX_NAME) for voter in came + left) or not all(map(is_id, answers)):
        return False
    return bool(came == sorted(set(came)) and left == sorted(set(left)) and not set(came) & set(left))


def amount(registrations: list[Json]) -> Json:
    """Return the number and the weight of registrations."""
    return {"number": len(registrations), "weight": sum(r["weight"] for r in registrations)}


class Roll:
    """The registrations of a meeting or an item, by the order of the registrar's log."""

    def __init__(self, definition: Json) -> None:
        """Start an empty roll."""
        self.definition, self.opened = definition, False
        self.active: dict[str, Json] = {}  # by voter ID
        self.accepted: dict[str, Json] = {}  # by content ID, including those that were replaced
        self.cards: dict[str, str] = {}  # voter IDs

    def holder(self, registration: Json) -> str:
        """Return the voter ID of the proxy holder, or an empty text."""
        proxy = registration.get("proxy")
        return str(proxy) if self.definition.get("proxies") and is_text(proxy, MAX_NAME) else ""

    def holds(self, voter: str) -> int:
        """Return the number of proxies that a voter holds."""
        return sum(self.holder(r) == voter for r in self.active.values())

    def fits(self, says: Json) -> bool:
        """Report whether a registration has a form that this ballot takes."""
        d, by_card = self.definition, "card" in says
        strict = "sealed" in d or "meeting" in d
        return (
            says["buuid"] == d["uuid"]
            and d["voters"] in ("both", "card" if by_card else "desk")
            and not (strict and not d.get("weights") and says["weight"] != 1)
            and not (strict and self.cards.get(says.get("card", ""), says["nuuid"]) != says["nuuid"])
        )

    def may_grant(self, says: Json, old: Json | None) -> bool:
        """Report whether a registration may name its proxy holder."""
        holder, voter = self.holder(says), says["nuuid"]
        if not holder or (old is not None and self.holder(old) == holder):
            return True
        return (
            holder != voter
            and holder in self.active
            and not self.holder(self.active[holder])
            and not self.holds(voter)
            and self.holds(holder) < self.definition["proxies"]
        )

    def register(self, content_id: str, says: Json) -> None:
        """Add a well-formed registration, unless the rules refuse it."""
        old = self.active.get(says["nuuid"])
        if "replaces" in says:
            allowed = old is not None and self.accepted.get(says["replaces"]) is old
            allowed = allowed and old is not None and all(old[name] == says[name] for name in ("uuid", "weight"))
        else:
            allowed = old is None and (not self.opened or self.definition.get("late") == 1)
        if not (allowed and self.fits(says) and self.may_grant(says, old)):
            return
        if old is not None and not self.opened:
            self.cards.pop(old.get("card", ""), None)
        self.active[says["nuuid"]] = self.accepted[content_id] = says
        if "card" in says:
            self.cards[says["card"]] = says["nuuid"]

    def withdraw(self, says: Json) -> None:
        """Remove a voter, which the registrar can do only before the opening."""
        old = self.accepted.get(str(says.get("reg")))
        if old is None or self.opened or "sig" in says:
            return
        if self.active.get(old["nuuid"]) is old and not self.holds(old["nuuid"]):
            del self.active[old["nuuid"]]
            self.cards.pop(old.get("card", ""), None)

    def apply(self, kind: str, content_id: str, says: Json) -> bool:
        """Apply a record of the registrar, and report whether it opens the ballot."""
        action = says.get("Action")
        if kind == "vote" and action == "register" and is_registration(says):
            self.register(content_id, says)
        elif kind == "vote" and action in ("withdraw", "unregister"):
            self.withdraw(says)
        elif kind == "ballot" and action == "open" and not self.opened:
            self.opened = amount(list(self.active.values())) == {"number": says.get("registered"), "weight": says.get("weight")}
            return self.opened
        return False


@dataclass
class Item:
    """An item, from its definition on."""

    ballot: str
    roll: Roll
    attendance: Json = field(default_factory=dict)  # at the opening
    valid: bool = True
    closing: str = ""  # the hash of its entry
    stopped: bool = False
    closed: bool = False
    tellers: Json | None = None
    superseded: str = ""  # the hash of that entry
    moved: Json | None = None  # for an amendment, its motion's last definition before it opened
    followed: str = ""  # for an amendment, the entry that opened the next vote on its motion


class Meeting:
    """The state of a meeting after a part of its office's log."""

    def __init__(self, ballot: str, definition: Json) -> None:
        """Start at the meeting's definition."""
        self.ballot, self.definition, self.roll = ballot, definition, Roll(definition)
        self.unit = "weight" if definition.get("weights") == 1 else "number"
        self.ended = False  # it has a closing
        self.checked_in: dict[str, bool] = {}  # False for those who have left
        self.came: set[str] = set()  # present at any time
        self.defined: dict[str, Item] = {}
        self.opened: list[Item] = []
        self.notes: list[str] = []

    def present(self) -> list[Json]:
        """Return the registrations of the members who are present."""
        return [r for r in self.roll.active.values() if self.checked_in.get(self.roll.holder(r) or r["nuuid"])]

    def attended(self) -> Json:
        """Count the members who were present at any time."""
        if self.definition["rules"] >= 5:
            return amount([self.roll.active[voter] for voter in self.came])
        return amount([r for r in self.roll.active.values() if self.checked_in.keys() & {r["nuuid"], self.roll.holder(r)}])

    def attendance(self) -> Json:
        """Return the attendance as a summary has it."""
        present, quorum = self.present(), self.definition["meeting"].get("quorum", 0)
        return {
            "members": amount(list(self.roll.active.values())),
            "present": amount(present),
            "by_proxy": amount([r for r in present if self.roll.holder(r)]),
            "quorum": quorum,
            "quorum_met": amount(present)[self.unit] >= quorum,
        }

    def voter(self, registration: Json) -> tuple[object, ...]:
        """Return the parts of a registration that an item must copy."""
        return (*(registration.get(name) for name in ("nuuid", "weight", "commit", "card")), self.roll.holder(registration))

    def allows(self, item: Json) -> bool:
        """Check the conditions of validity that depend only on the two definitions."""
        meeting, sealed = self.definition["meeting"], item.get("sealed")
        if any(item.get(name, 0) != self.definition.get(name, 0) for name in ("rules", "weights", "proxies")):
            return False
        if item["voters"] != "card" or item.get("amends"):
            return False
        if sealed is None:
            return not meeting.get("secret") or method_of(item) == "paper"
        return set(sealed["trustees"]) <= set(meeting.get("trustees", [])) and sealed["threshold"] >= meeting["threshold"]

    def open(self, entry: str, item: Item) -> None:
        """Check an item at its opening."""
        item.attendance = self.attendance()
        voters = [] if method_of(item.roll.definition) else self.present()
        item.valid = (
            self.allows(item.roll.definition)
            and self.roll.opened
            and not self.ended
            and all(earlier.closing for earlier in self.opened)
            and item.roll.definition.get("members", 0) == item.attendance["members"][self.unit]
            and set(map(self.voter, item.roll.active.values())) == set(map(self.voter, voters))
        )
        if link := motions.rewords(item.roll.definition):
            newest_first = (other.roll.definition for other in reversed(self.defined.values()))
            item.moved = next((d for d in newest_first if d["uuid"] == link["motion"]), None)
        for earlier in self.opened:
            link = motions.rewords(earlier.roll.definition)
            if link and link["motion"] in motions.concerns(item.roll.definition):
                earlier.followed = earlier.followed or entry
        self.opened.append(item)

    def remark_on_item(self, entry: str, says: Json) -> None:
        """Apply a tellers or supersede record."""
        item = self.defined.get(str(says.get("item")))
        if item is None or not item.roll.opened:
            return
        if says.get("Action") == "tellers" and method_of(item.roll.definition) and not item.closing:
            present = max(a["present"][self.unit] for a in (item.attendance, self.attendance()))
            item.tellers = motions.tellers_count(item.roll.definition, says, present) or item.tellers
        if says.get("Action") == "supersede" and "sealed" in item.roll.definition and item.closing and not item.stopped:
            item.superseded = item.superseded or entry

    def note_presence(self) -> None:
        """Remember those who are present now."""
        if self.roll.opened and not self.ended:
            self.came.update(r["nuuid"] for r in self.present())

    def remark(self, says: Json) -> None:
        """Apply a record that names the meeting in subject."""
        if says.get("Action") == "attend" and is_attend(says) and self.roll.opened and not self.ended:
            self.checked_in.update({voter: True for voter in says.get("in", []) if voter in self.roll.active})
            self.checked_in.update({voter: False for voter in says.get("out", []) if voter in self.checked_in})
            self.came.update(self.checked_in)
            self.note_presence()
        is_note = says.get("Action") == "decide" and not says.keys() & {"digest", "question", "by", "options"}
        if is_note and is_text(says.get("note"), MAX_NOTE):
            self.notes.append(says["note"])

    def apply(self, entry: str, kind: str, content_id: str, says: Json) -> None:
        """Apply the next record of the office's log that is not a definition."""
        ballot, action = says.get("ballot"), says.get("Action")
        item = self.defined.get(str(ballot))
        if kind == "ballot" and not is_id(ballot) and says.get("subject") == self.ballot:
            self.remark(says)
            self.remark_on_item(entry, says)
        elif ballot == self.ballot:
            self.roll.apply(kind, content_id, says)
            self.note_presence()
            self.ended = self.ended or (kind == "ballot" and action == "closing" and self.roll.opened)
        elif item is None:
            return
        elif not item.roll.opened:
            if item.roll.apply(kind, content_id, says):
                self.open(entry, item)
        elif kind == "ballot" and action == "closing" and not item.closing:
            uncounted = bool(method_of(item.roll.definition)) and item.tellers is None
            item.closing, item.stopped = entry, says.get("stop") == 1 or uncounted
        elif kind == "vote" and action == "register" and is_registration(says) and not item.closed:
            member = self.roll.active.get(says["nuuid"])
            item.valid = item.valid and member is not None and self.voter(member) == self.voter(says)
