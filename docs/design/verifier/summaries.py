"""Checks the summary of a meeting or ballot against the ledger (docs/design/elections.md)."""

from __future__ import annotations

import hashlib
import json
from collections import Counter
from dataclasses import asdict, dataclass, field

import definitions
import motions
import outcomes
from definitions import require
from meetings import Item, Json, Meeting, Roll, is_id, is_text

MAX_NUMBER = 16

Facts = frozenset[tuple[str, str]]  # views as (closing, origin), and partial decryptions as (ballot and sum, trustee)


@dataclass
class Step:
    """An entry of the office's log."""

    entry: str  # its hash
    kind: str
    content_id: str
    says: Json
    past: Facts


def fact_of(origin: str, says: Json) -> Facts:
    """Return what a ballot record contributes to the past of later entries."""
    closings = says.get("closings")
    if says.get("Action") == "view" and isinstance(closings, list):
        return frozenset((closing, origin) for closing in closings if is_id(closing))
    if says.get("Action") == "count-share" and is_id(says.get("ballot")) and is_id(says.get("sum")):
        return frozenset([(says["ballot"] + says["sum"], str(says.get("trustee")))])
    return frozenset()


@dataclass
class Course:
    """The records with which the office ended a ballot."""

    definition: Json
    closing: str = ""
    close: str = ""
    decisions: list[Step] = field(default_factory=list)


class Office:
    """The ballots in the office's log, up to the entry of a summary."""

    def __init__(self, summary: Json, steps: list[Step], cosigners: list[str], quorum: int) -> None:
        """Read the steps, oldest first."""
        self.summary, self.cosigners, self.quorum, self.past = summary, cosigners, quorum, steps[-1].past
        self.steps, self.position = steps, {step.entry: n for n, step in enumerate(steps)}
        self.courses: dict[str, Course] = {}
        self.meeting: Meeting | None = None
        for step in steps:
            if step.kind == "ballot" and step.says.get("Action", "define") == "define":
                self.define(step.content_id, step.says)
                continue
            if self.meeting:
                self.meeting.apply(step.entry, step.kind, step.content_id, step.says)
            if step.kind == "ballot":
                self.follow(step)
        require(summary["ballot"] in self.courses, "the office's log lacks the definition")

    def define(self, ballot: str, says: Json) -> None:
        """Note a definition, if it is the summary's or that of one of its items."""
        is_item = (
            self.meeting is not None
            and says.get("item") == self.meeting.ballot
            and says.get("rules") in range(4, self.meeting.definition["rules"] + 1)  # a meeting ignores newer rules
        )
        if says.get("registrar") != self.summary["office"] or not (is_item or ballot == self.summary["ballot"]):
            return
        try:
            definitions.check(says)
        except ValueError:
            return
        self.courses[ballot] = Course(says)
        if self.meeting:
            self.meeting.defined[ballot] = Item(ballot, Roll(says))
        elif says["rules"] >= 4 and "meeting" in says:
            self.meeting = Meeting(ballot, says)

    def follow(self, step: Step) -> None:
        """Note a closing, a valid close or a decision."""
        action, ballot = step.says.get("Action"), step.says.get("ballot")
        course = self.courses.get(str(ballot if is_id(ballot) else step.says.get("subject")))
        item = self.meeting.defined.get(str(ballot)) if self.meeting else None
        if course is None:
            return
        if not is_id(ballot):
            if course.close and outcomes.is_decision(step.says):
                course.decisions.append(step)
        elif action == "closing" and not course.closing:
            course.closing = item.closing if item else step.entry
        elif action == "close" and course.closing and not course.close:
            views = sum((course.closing, cosigner) in step.past for cosigner in self.cosigners)
            course.close = step.entry if views >= self.quorum else ""
            if item:
                item.closed = bool(course.close)

    def is_decrypted(self, ballot: str, past: Facts) -> bool:
        """Report whether a past has enough partial decryptions of one of a ballot's sums, if it needs any."""
        sealed = self.courses[ballot].definition.get("sealed")
        shares = Counter(about for about, _ in past if about.startswith(ballot))
        return sealed is None or max(shares.values(), default=0) >= sealed["threshold"]

    def is_known(self, ballot: str, entry: str) -> bool:
        """Report whether the past of an entry of the office has a ballot's totals."""
        close, at = self.courses[ballot].close, self.position[entry]
        return bool(close) and self.position[close] <= at and self.is_decrypted(ballot, self.steps[at].past)

    def follow_proceedings(self, item: Item, listed: Json, proceedings: motions.Proceedings) -> Json:
        """Apply the rules that depend on earlier results, and return the fields that rules 5 add to the item."""
        d, link = item.roll.definition, motions.rewords(item.roll.definition)
        superseded = bool(item.superseded) and not self.is_known(item.ballot, item.superseded)
        item.stopped = item.stopped or superseded
        item.valid = item.valid and proceedings.allows(d, item.moved)
        if item.valid and not item.stopped:
            proceedings.taken.add(d["uuid"])
        if link and self.state(item.ballot, item) == "counted":
            if self.has_lapsed(item, listed):
                item.valid = False
            elif [outcome["motion"] for outcome in listed["outcome"]] == ["carried"]:  # check_outcome follows
                proceedings.adopted[link["motion"]] = d
        tellers = item.tellers if self.state(item.ballot, item) == "counted" else None
        return {"rewords": link, "by": definitions.method_of(d) or None, "superseded": superseded or None, "tellers": tellers}

    def has_lapsed(self, item: Item, listed: Json) -> bool:
        """Report whether an amendment was carried too late. The summary omits the totals of one that has lapsed."""
        if not item.followed:
            return False
        late = not self.is_known(item.ballot, item.followed)
        decisions, deadline = self.courses[item.ballot].decisions, self.position[item.followed]
        if listed["state"] != "counted":
            return late or any(self.position[s.entry] > deadline for s in decisions)
        outcome, counting = listed["outcome"][0], self.decisions_on(listed)
        late = late or any(self.position[counting[n].entry] > deadline for n in outcome["decisions"])
        return late and outcome["motion"] == "carried"

    def decisions_on(self, listed: Json) -> list[Step]:
        """Return the decisions that count for an item's result document."""
        ballot, text = listed["ballot"], json.dumps(listed["document"], ensure_ascii=False, sort_keys=True, separators=(",", ":"))
        digest = hashlib.sha256(text.encode()).hexdigest()
        return [s for s in self.courses[ballot].decisions if s.says.get("digest") == digest and self.is_decrypted(ballot, s.past)]

    def state(self, ballot: str, item: Item | None) -> str:
        """Return the state of an item or a single ballot."""
        if item and not item.valid:
            return "invalid"
        if item and item.stopped:
            return "stopped"
        return "counted" if self.courses[ballot].close and self.is_decrypted(ballot, self.past) else "unfinished"

    def describe(self, ballot: str, item: Item | None) -> Json:
        """Return the fields of an item that follow from the office's log."""
        d = self.courses[ballot].definition
        trustees = self.meeting.definition["meeting"].get("trustees", []) if self.meeting and "sealed" in d else []
        return {
            "ballot": ballot,
            **dict.fromkeys(("rewords", "by", "superseded", "tellers")),  # see follow_proceedings
            "number": d["number"] if item and is_text(d.get("number"), MAX_NUMBER) else "",
            "title": d["title"],
            "secret": "sealed" in d,
            "questions": [wording(q) for q in d["questions"]],
            "state": self.state(ballot, item),
            "attendance": item.attendance if item else None,
            "omitted": [trustee for trustee in trustees if trustee not in d["sealed"]["trustees"]],
        }

    def check_outcome(self, listed: Json, blt_files: list[str]) -> None:
        """Check the decisions and outcome of a counted item. Its ranked questions take their files from the list."""
        ballot, document = listed["ballot"], listed["document"]
        course = self.courses[ballot]
        require((document["ballot"], document["close"]) == (ballot, course.close), "a result is not that of the valid close")
        decisions = [
            {name: s.says[name] for name in ("digest", "question", "by", "options", "note") if s.says.get(name)}
            for s in self.decisions_on(listed)
        ]
        require(decisions == listed["decisions"], f"{listed['title']!r} has other decisions")
        ranked = sum("ranked" in question for question in document["questions"])
        files = [blt_files.pop(0) for _ in range(min(ranked, len(blt_files)))]
        count = listed.get("tellers")
        if count and "declared" in count:
            found = [outcomes.Outcome(motion=count["declared"])]
        else:
            found = outcomes.outcomes(course.definition, motions.attested(document, count) if count else document, decisions, files)
        require([asdict(outcome) for outcome in found] == listed["outcome"], f"{listed['title']!r} has another outcome")


def wording(question: Json) -> Json:
    """Return a question as a summary has it."""
    return {
        "id": question["id"],
        "text": question.get("text", ""),
        "details": motions.lenient(question.get("details"), motions.MAX_DETAILS),
        "labels": [option.get("label", "") for option in question["options"]],
    }


def require_fields(listed: Json, expected: Json, what: str) -> None:
    """Raise a ValueError that names the first field in which a part of the summary is wrong."""
    for name, value in expected.items():
        require(listed.get(name) == value, f"{what}: {name} should be {value!r}")


def check(summary: Json, steps: list[Step], cosigners: list[str], quorum: int, blt_files: list[str]) -> None:
    """Raise a ValueError unless a summary follows from the office's log. Result documents are taken as they are."""
    office, files = Office(summary, steps, cosigners, quorum), list(blt_files)
    meeting, course = office.meeting, office.courses[summary["ballot"]]
    require_fields(summary, {"title": course.definition["title"], "test": course.definition.get("test") == 1}, "the summary")
    require((summary["meeting"] is None) == (meeting is None), "the summary is of another kind of ballot")
    expected = [office.describe(summary["ballot"], None)]
    if meeting:
        fields = {"ended": bool(course.close), "attendance": meeting.attendance(), "attended": meeting.attended()}
        require_fields(summary["meeting"], {**fields, "notes": meeting.notes}, "the meeting")
        expected = [office.describe(item.ballot, item) for item in meeting.opened]
    if meeting and meeting.definition["rules"] >= 5:
        proceedings = motions.Proceedings()
        for item, listed, want in zip(meeting.opened, summary["items"], expected):
            want.update(office.follow_proceedings(item, listed, proceedings))
            want["state"] = office.state(item.ballot, item)
    require(len(summary["items"]) == len(expected), f"the summary should have {len(expected)} items")
    for number, (listed, want) in enumerate(zip(summary["items"], expected), 1):
        require_fields(listed, want, f"item {number}")
        if want["state"] == "counted":
            office.check_outcome(listed, files)
        else:
            require_fields(listed, {"document": None, "decisions": [], "outcome": []}, f"item {number}")
