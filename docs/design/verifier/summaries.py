"""Writes the summary of a meeting or a single ballot (docs/design/spec/meetings.md)."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from functools import cache

from ballots import Ballot
from confirmation import Domain, Entry
from definitions import Definition
from events import Event
from meetings import Item, Meeting, is_in_order
from outcomes import Figures, Outcome, outcome_of
from primitives import Json, digest_of
from results import Results
from roll import Walk
from tally import NoResult


@dataclass
class Counted:
    """A result that has totals."""

    document: Json
    figures: list[Figures]
    known_at: Entry | None  # M6


class Summary:
    """The summary of a ballot at an entry. Its methods raise NoResult if there is none."""

    def __init__(self, results: Results, ballot: Ballot, at: Entry) -> None:
        if ballot.definition.item or not ballot.is_defined(at.branch):
            raise NoResult("the office's log lacks the definition of a meeting or single ballot")
        self.results = results
        self.ballot = ballot
        self.at = at
        self.past = Domain(ballot.ledger, at)
        self.branch = [event for event in ballot.index.valid if event.entry in at.branch]
        self.counted = cache(self.count)

        terms = ballot.definition.meeting
        self.meeting = Meeting(ballot, terms, self.branch) if terms else None
        self.items = self.meeting.opened if self.meeting else [Item(ballot)]
        self.rules_5 = self.meeting is not None and ballot.definition.rules >= 5

    def walk(self, ballot: Ballot) -> Walk | None:
        """Return the walk of a ballot's first close on the branch."""
        return next((walk for close, walk in self.results.closes(ballot).items() if close in self.at.branch), None)

    def close(self, ballot: Ballot) -> Entry | None:
        walk = self.walk(ballot)
        return walk.close if walk else None

    def is_faulty(self, item: Item) -> bool:
        """M4: report whether an item has a fault that its close does not precede."""
        close = self.close(item.ballot)
        return item.fault is not None and not (close and close.precedes(item.fault))

    def count(self, item: Item) -> Counted | None:
        """Return an item's result, unless the item is faulty, stopped, not closed or not decrypted."""
        walk = self.walk(item.ballot)
        return self.result(walk) if walk and not self.is_faulty(item) and not item.stopped else None

    def result(self, walk: Walk) -> Counted | None:
        """Return the result of a close, decrypted with the shares in the summary's past."""
        result = self.results.of(walk, self.past)
        if not result.has_totals:
            return None
        figures = [result.figures(q, result.voters) for q in result.definition.questions]
        return Counted(result.document, figures, result.decryption.settled if result.definition.sealed else walk.close)

    def is_known(self, item: Item, at: Entry) -> bool:
        """M6: report whether an item's totals are known at an entry or earlier."""
        counted = self.counted(item)
        return bool(counted and counted.known_at and counted.known_at.seq <= at.seq)

    def is_superseded(self, item: Item) -> bool:
        """M6: report whether the office gave up an item before its totals were known."""
        return self.rules_5 and item.supersede is not None and not self.is_known(item, item.supersede)

    def decisions(self, item: Item, counted: Counted) -> list[Event]:
        """M8: return the decisions about an item's result."""
        digest = digest_of(counted.document)
        about = [e for e in self.branch if e.subject == item.ballot.id and e.decision.get("digest") == digest]
        return [e for e in about if item.ballot.is_defined(e.entry.branch) and self.is_known(item, e.entry)]

    def outcomes(self, item: Item, counted: Counted, before: Entry | None = None) -> list[Outcome]:
        """M9: return the outcome of each question, optionally with only the decisions before an entry."""
        decisions = [e.decision for e in self.decisions(item, counted) if before is None or e.entry.precedes(before)]
        figures = counted.figures
        if item.tellers and "declared" in item.tellers:
            return [Outcome(motion=item.tellers["declared"])]
        if item.tellers:
            figures = []
            for q, t in zip(item.definition.questions, item.tellers["totals"]):
                cast = t["valid"] + t["blank"] + t["spoilt"]
                figures.append(Figures(q, item.tellers["present"], cast, t["valid"], dict(zip(q.options, t["options"]))))
        return [outcome_of(item.definition, one, decisions) for one in figures]

    def is_carried(self, item: Item, by: Entry | None = None) -> bool:
        """M10: report whether a motion is carried, optionally by the time of an entry."""
        counted = self.counted(item)
        if counted is None or (by and not self.is_known(item, by)):
            return False
        return self.outcomes(item, counted, by)[0].motion == "carried"

    def out_of_order_or_lapsed(self) -> set[Item]:
        """M10: return the items that the course of the amendments makes invalid."""
        invalid: set[Item] = set()
        taken: set[str] = set()
        adopted: dict[str, Definition] = {}
        for position, item in enumerate(self.items):
            if not is_in_order(item, taken, adopted):
                invalid.add(item)
                continue
            if self.is_faulty(item) or item.stopped or self.is_superseded(item):
                continue
            taken.add(item.definition.uuid)
            if item.motion and self.is_carried(item):
                later = (i.roll.opening for i in self.items[position + 1 :] if item.motion in (i.definition.uuid, i.motion))
                if self.is_carried(item, by=next(later, None)):
                    adopted[item.motion] = item.definition
                else:
                    invalid.add(item)
        return invalid

    def compare_rolls(self, item: Item) -> Json | None:
        """M11: compare an item's voters with the members who signed in themselves."""
        walk = self.walk(item.ballot)
        if walk is None:
            return None
        voters = self.results.tally(walk).roll  # even an item without a roll needs a tally that does not fail
        if not self.meeting or item.definition.by:
            return None
        meeting = self.results.at(self.ballot, walk.close).tally
        voted = {r.voter for r in meeting.casts}

        def is_signed_in(registration: Event) -> bool:
            return (meeting.roll.holder(registration) or registration.voter) in voted

        return {
            "unsigned": sum(not is_signed_in(r) for r in voters.active()),
            "left_off": sum(is_signed_in(r) and r.voter not in voters.voters for r in meeting.roll.active()),
            "added": len(meeting.having("late")),
            "replaced": len(meeting.having("replaced")),
        }

    def describe_item(self, item: Item, invalid: bool) -> Json:
        """M11: return an item of the summary."""
        d = item.definition
        trustees = self.meeting.terms.trustees if self.meeting and d.sealed else None
        found: Json = {
            "ballot": item.ballot.id,
            "number": d.number,
            "title": d.title,
            "secret": bool(d.sealed),
            "questions": [{"id": q.id, "text": q.text, "details": q.details, "labels": q.labels} for q in d.questions],
            "state": "unfinished",
            "attendance": item.attendance,
            "omitted": [origin for origin in trustees.origins if origin not in item.ballot.trustees] if trustees else [],
            "roll": self.compare_rolls(item),
            "document": None,
            "decisions": [],
            "outcome": [],
        }
        if self.rules_5:
            optional = {"rewords": d.rewords, "by": d.by, "superseded": self.is_superseded(item)}
            found.update({name: value for name, value in optional.items() if value})

        if invalid or self.is_faulty(item):
            found["state"] = "invalid"
        elif item.stopped or self.is_superseded(item):
            found["state"] = "stopped"
        elif counted := self.counted(item):
            found["state"] = "counted"
            found["document"] = counted.document
            found["decisions"] = [e.decision for e in self.decisions(item, counted)]
            found["outcome"] = [asdict(outcome) for outcome in self.outcomes(item, counted)]
            if item.tellers:
                found["tellers"] = item.tellers
        return found

    def describe_meeting(self, meeting: Meeting) -> Json:
        """M11: return the field meeting."""
        close = self.close(self.ballot)
        return {
            "ended": close is not None,
            "attendance": meeting.attendance(),
            "attended": meeting.attended(),
            "challenges": self.results.at(self.ballot, close or self.at).document["challenges"],
            "notes": [event.note for event in meeting.notes],
        }

    def document(self) -> Json:
        """M11: return the summary that officers sign."""
        invalid = self.out_of_order_or_lapsed() if self.rules_5 else set()
        return {
            "network": self.ballot.ledger.network,
            "ballot": self.ballot.id,
            "at": self.at.hash,
            "title": self.ballot.definition.title,
            "office": self.ballot.definition.registrar,
            "test": bool(self.ballot.definition.test),
            "meeting": self.describe_meeting(self.meeting) if self.meeting else None,
            "items": [self.describe_item(item, item in invalid) for item in self.items],
        }

    def last_change(self) -> Entry:
        """M12: return the last entry that matters to the summary of a closed ballot."""
        entries = [self.close(self.ballot)]
        if self.meeting:
            entries += [note.entry for note in self.meeting.notes]
        for item in self.items:
            entries += [item.roll.opening, item.closing, self.close(item.ballot)]
            if self.is_faulty(item):
                entries.append(item.fault)
            if self.is_superseded(item):
                entries.append(item.supersede)
            if counted := self.counted(item):
                entries += [counted.known_at, *(e.entry for e in self.decisions(item, counted))]

        seq = max(entry.seq for entry in entries if entry)
        last = self.at
        while last.prev and last.seq > seq:
            last = last.prev
        return last


def usual_entry(results: Results, ballot: Ballot) -> Entry:
    """M12: return the entry at which the parties summarise a ballot."""
    heads = results.whole.heads(ballot.definition.registrar, lambda entry: True)
    if len(heads) > 1 and ballot.ledger.k > 0:
        heads = results.whole.tips(ballot.definition.registrar)
    if not heads:
        raise NoResult("the office has forked its log, and none of it is backed")
    summary = Summary(results, ballot, heads[-1])
    summary.document()  # raises NoResult if there is no summary at that entry
    return summary.last_change() if summary.close(ballot) else summary.at
