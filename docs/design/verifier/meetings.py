"""Replays a meeting from its office's log (docs/design/spec/meetings.md)."""

from __future__ import annotations

from ballots import Ballot
from confirmation import Entry
from definitions import Definition, MeetingTerms, Question
from events import Event
from primitives import Json
from roll import Roll, amount


class Item:
    """An item of a meeting, or the single ballot of a summary."""

    def __init__(self, ballot: Ballot) -> None:
        self.ballot = ballot
        self.definition = ballot.definition
        self.roll = Roll(ballot)  # up to the opening
        self.attendance: Json | None = None  # at the opening
        self.closing: Entry | None = None
        self.fault: Entry | None = None
        self.supersede: Entry | None = None
        self.stopped = False
        self.tellers: Json | None = None
        self.motion = ballot.definition.rewords["motion"] if ballot.definition.rewords else ""
        self.moved: Definition | None = None  # M10: the motion's last definition before this amendment opened


class Meeting:
    """The state of a meeting at the end of a branch of its office's log."""

    def __init__(self, ballot: Ballot, terms: MeetingTerms, branch: list[Event]) -> None:
        """M2: replay the sound, well-formed records of a branch."""
        self.definition = ballot.definition
        self.terms = terms
        self.roll = Roll(ballot)
        self.items: dict[str, Item] = {}  # by ballot ID, in the order of their definitions
        self.opened: list[Item] = []
        self.notes: list[Event] = []
        self.checked_in: set[str] = set()
        self.ever_checked_in: set[str] = set()
        self.represented: set[str] = set()  # as rules 5 define it

        named: set[str] = set()
        for event in branch:
            if event.form == "carrier":
                continue
            named.add(event.ballot)
            content_id = event.entry.content_id
            if event.subject == ballot.id:
                self.apply_subject(event)
            elif event.ballot == ballot.id:
                self.roll.apply(event)
                self.note_represented()
            elif event.ballot in self.items:
                self.apply_to_item(self.items[event.ballot], event)
            elif event.action == "define" and content_id not in named:
                d = event.definition
                if d.item == ballot.id and d.registrar == self.definition.registrar and d.rules <= self.definition.rules:
                    self.items[content_id] = Item(ballot.index.official[content_id])

    def in_session(self) -> bool:
        return self.roll.opening is not None and self.roll.closing is None

    def apply_subject(self, event: Event) -> None:
        """Apply a record whose subject is the meeting."""
        if event.action == "attend" and self.in_session():  # M3
            self.checked_in |= event.came & self.roll.voters.keys()
            self.checked_in -= event.left
            self.ever_checked_in |= self.checked_in
            self.note_represented()
        elif event.action == "decide" and not event.decision:
            self.notes.append(event)
        elif event.action == "tellers" and event.item in self.items:  # M5
            item = self.items[event.item]
            if item.definition.by and item.attendance and not item.closing:
                present = max(a["present"][self.definition.measure] for a in (item.attendance, self.attendance()))
                item.tellers = tellers_count(item.definition, event, present) or item.tellers
        elif event.action == "supersede" and event.item in self.items:  # M6
            item = self.items[event.item]
            if item.definition.sealed and item.closing and not item.stopped:
                item.supersede = item.supersede or event.entry

    def apply_to_item(self, item: Item, event: Event) -> None:
        """Apply a record that names an item."""
        if not item.roll.opening:
            item.roll.apply(event)
            if item.roll.opening is event.entry:
                same_uuid = [other.definition for other in self.items.values() if other.definition.uuid == item.motion]
                item.moved = same_uuid[-1] if same_uuid else None
                item.attendance = self.attendance()
                item.fault = None if self.allows(item.definition) and self.may_open(item) else event.entry
                self.opened.append(item)
        elif event.action == "closing" and not item.closing and not item.ballot.first_checks(event):
            item.closing = event.entry
            item.stopped = bool(event.stop or (item.definition.by and not item.tellers))  # M6
        elif event.action == "register" and not item.fault:  # M4
            member = self.roll.voters.get(event.voter)
            if not member or self.likeness(member[0]) != self.likeness(event):
                item.fault = event.entry

    def present(self) -> list[Event]:
        """M3: return the members who are present."""
        return [r for r in self.roll.active() if (self.roll.holder(r) or r.voter) in self.checked_in]

    def attendance(self) -> Json:
        """M3: return the current attendance."""
        present = self.present()
        return {
            "members": amount(self.roll.active()),
            "present": amount(present),
            "by_proxy": amount([r for r in present if self.roll.holder(r)]),
            "quorum": self.terms.quorum,
            "quorum_met": amount(present)[self.definition.measure] >= self.terms.quorum,
        }

    def note_represented(self) -> None:
        if self.in_session():
            self.represented |= self.held_by(self.checked_in)

    def held_by(self, holders: set[str]) -> set[str]:
        return {voter for voter, holder in self.roll.holders.items() if holder in holders}

    def attended(self) -> Json:
        """M3: return the amount of the members who have attended."""
        represented = self.represented if self.definition.rules >= 5 else self.held_by(self.ever_checked_in)
        return amount([r for r in self.roll.active() if r.voter in self.ever_checked_in or r.voter in represented])

    def likeness(self, r: Event) -> object:
        """M4: return the parts in which two registrations must be alike."""
        return r.voter, r.weight, r.commit, r.card, self.roll.holder(r)

    def allows(self, item: Definition) -> bool:
        """M4: check conditions 1 to 3."""
        meeting = self.definition
        trustees = self.terms.trustees
        if (item.rules, item.weights, item.proxies) != (meeting.rules, meeting.weights, meeting.proxies):
            return False
        if item.voters != "card" or item.amends:
            return False
        if not item.sealed:
            return not self.terms.secret or item.by == "paper"
        if not trustees:
            return False
        return set(item.sealed.origins) <= set(trustees.origins) and item.sealed.threshold >= trustees.threshold

    def may_open(self, item: Item) -> bool:
        """M4: check conditions 4 to 6."""
        voters = [] if item.definition.by else self.present()
        return (
            self.in_session()
            and all(earlier.closing for earlier in self.opened)
            and item.definition.members == amount(self.roll.active())[self.definition.measure]
            and set(map(self.likeness, item.roll.active())) == set(map(self.likeness, voters))
        )


def tellers_count(item: Definition, event: Event, present: int) -> Json | None:
    """M5: return the count in a tellers record, or None if it is invalid."""

    def fits(q: Question, totals: Json) -> bool:
        votes = totals["options"]
        valid = totals["valid"]
        return bool(
            len(votes) == len(q.options)
            and valid + totals["blank"] + totals["spoilt"] <= present
            and max(votes) <= valid
            and valid * q.min <= sum(votes) <= valid * q.max
        )

    may_declare = item.by == "hands" and not item.weights and item.is_motion
    if event.declared in ("carried", "rejected") and not event.totals and may_declare:
        return {"present": present, "declared": event.declared}
    if not event.declared and len(event.totals) == len(item.questions) and all(map(fits, item.questions, event.totals)):
        return {"present": present, "totals": event.totals}
    return None


def wording(ballot: Definition) -> str:
    """M7: return the operative text of the first question."""
    q = ballot.questions[0]
    text = q.text or ballot.title
    if not q.details:
        return text
    if text == ballot.title and (not q.amount or "\n" in q.details):
        return q.details
    return text + "\n" + q.details


def is_in_order(item: Item, taken: set[str], adopted: dict[str, Definition]) -> bool:
    """M10: report whether an item may follow the earlier ones."""
    d = item.definition
    if d.uuid in taken or item.motion in taken:
        return False
    if amendment := adopted.get(d.uuid):
        same_amount = d.questions[0].amount == amendment.questions[0].amount
        if not (d.is_motion and wording(d) == wording(amendment) and same_amount):
            return False
    current = adopted.get(item.motion, item.moved)
    return d.rewords is None or (current is not None and d.rewords["base"] == wording(current))
