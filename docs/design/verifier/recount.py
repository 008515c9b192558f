"""Recounts an export, and compares it with what the parties signed (docs/design/spec/recount.md)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress

import caveats
import forward
from ballots import Ballot
from book_events import BookEvent
from books import Books
from confirmation import Domain, Entry, Ledger
from definitions import Definition, format_units
from events import Event
from fields import NewerRules, UnknownPeerID
from primitives import Json, digest_of
from results import Result, Results
from summaries import Summary, usual_entry
from tally import NoResult


class Recount:
    """A1: the recount of one network, or of the past of one entry."""

    def __init__(self, ledger: Ledger, earlier: list[Recount], at: Entry | None = None) -> None:
        self.ledger = ledger
        self.domain = Domain(ledger, at)
        self.results = Results(ledger)
        self.books = Books(self.domain)
        self.states = self.domain.states()
        self.differences: list[str] = []
        self.not_counted: list[str] = []
        self.warnings: list[str] = []
        self.signed: dict[str, bool] = {}  # by entry hash
        self.signers: dict[str, set[str]] = {}  # by digest; signing a summary also signs the results in it
        self.continues: dict[str, str] = {}  # the earlier book that each book matches, by ID

        if at is None:
            for event in self.results.index.valid:
                self.compare_signature(event)
            self.compare_books({other.ledger.network: other.books for other in earlier})
        official = self.results.index.official.values()
        self.ballots = {ballot.id: self.count(ballot) for ballot in official if ballot.is_defined(self.domain)}
        self.note_omissions()

        for origin, checked in ledger.accused.items():
            self.warnings.append(f"there is evidence against {origin}" + ("" if checked else ": NOT CHECKED"))
        self.warnings += [f"ALARM: two branches of the log of {a['origin']} are backed" for a in self.domain.alarms()]

    def result(self, ballot: Ballot, at: Entry | None) -> Result:
        """A3: return a result, and note a difference if its totals are contradicted."""
        result = self.results.at(ballot, at)
        difference = f"ballot {ballot.id}: the proved shares contradict the secret totals"
        if result.decryption.status == "contradicted" and difference not in self.differences:
            self.differences.append(difference)
        return result

    def compare_signature(self, event: Event) -> None:
        """A2: if a record is a signed result or summary, check whether it agrees."""
        ledger = self.ledger
        origin = event.entry.origin
        ballot = self.results.index.official.get(event.ballot or event.subject)
        sole_party = event.action == "certify" and ledger.k == 0 and ledger.named == {origin}
        if ballot is None or event.action not in ("result", "certify") or not (origin in ledger.cosigners or sole_party):
            return

        at = ledger.entries.get(event.at)
        document: Json = {}
        with suppress(NoResult):
            if at and event.action == "result":
                document = self.result(ballot, at).document
            elif at:
                document = Summary(self.results, ballot, at).document()

        digest = digest_of(document) if document else "none"
        self.signed[event.entry.hash] = digest == event.digest
        if digest == event.digest:
            for part in [document, *(item["document"] for item in document.get("items", []) if item["document"])]:
                self.signers.setdefault(digest_of(part), set()).add(origin)
        else:
            claim = f"entry {origin}/{event.entry.seq} signs the digest {event.digest}"
            self.differences.append(f"ballot {ballot.id}: {claim}, but the recount gives {digest}")

    def compare_books(self, earlier: dict[str, Books]) -> None:
        """B16: compare the books that were brought forward."""
        matched = set()
        for book in self.books.official:
            try:
                note = forward.note_of(self.books, book)
            except UnknownPeerID as error:
                self.not_counted.append(f"the forward note of book {book}: {error}")
                continue
            if note is None:
                continue

            continued = (self.books.create(book).writer, note.network, note.of)
            if note.network not in earlier:
                self.warnings.append(f"book {book} was not compared: the file lacks the network {note.network}")
            elif problem := forward.mismatch(note, earlier[note.network], self.books.state(self.books.existing[book])):
                self.differences.append(f"book {book} does not match the earlier book {note.of}: {problem}")
            elif continued in matched:
                self.differences.append(f"the earlier book {note.of} was brought forward twice")
            else:
                matched.add(continued)
                self.continues[book] = note.of

    def count(self, ballot: Ballot) -> Json | None:
        """A3, A4: return a ballot of the report, and note the reasons to doubt it."""
        at = self.domain.at
        try:
            result = self.result(ballot, at)
        except NoResult as error:
            self.not_counted.append(f"ballot {ballot.id}: {error}")
            return None
        try:
            summary = Summary(self.results, ballot, at or usual_entry(self.results, ballot)).document()
        except NoResult:
            summary = None

        return {
            "document": result.document,
            "digest": digest_of(result.document),
            "verdicts": result.tally.verdicts(),
            "decryption": result.decryption.status,
            "summary": summary,
            "summary_digest": digest_of(summary) if summary else None,
        }

    def doubts(self, found: Json) -> list[str]:
        """A3: return the respects in which a ballot of the report is unfinished."""
        document = found["document"]
        doubts = {
            "not closed": document["close"] is None,
            "not final": self.states.get(document["close"]) != "confirmed",
            "not decrypted": "sealed" in document and not found["decryption"],
            "unproved": found["decryption"] == "unproved",
            "not signed": self.domain.at is None and not self.signers_of(found),
        }
        return [doubt for doubt, applies in doubts.items() if applies]

    def signers_of(self, found: Json) -> set[str]:
        """Return the parties that signed a ballot's result or its summary."""
        return self.signers.get(found["digest"], set()) | self.signers.get(found["summary_digest"], set())

    def note_omissions(self) -> None:
        """A3: note the records that this program cannot read, and the ballots and books that are not official."""
        index = self.results.index
        defines = [e for e in index.events.values() if e.action == "define" and e.entry in self.domain]
        judged: list[Event | BookEvent] = [e for e in defines if e.entry.origin in self.ledger.named]
        judged += [e for ballot in self.ballots for e in index.official[ballot].events if e.entry in self.domain]
        judged += self.books.reasons
        for event in judged:
            entry = event.entry
            too_new = isinstance(event.error, NewerRules) and entry.origin in self.ledger.named
            if entry.sound and (too_new or isinstance(event.error, UnknownPeerID)):
                self.not_counted.append(f"entry {entry.origin}/{entry.seq}: {event.error}")

        ballots = {e.entry.content_id for e in defines} - self.ballots.keys()
        books = {e.id for e in self.books.reasons if e.entry.payload.get("Action") == "create"} - set(self.books.official)
        if ballots or books:
            self.warnings.append(f"left out as invalid or not official: {len(ballots)} ballots and {len(books)} books")

    def report(self) -> Json:
        """A4: return a network of the report."""
        return {
            "network": self.ledger.network,
            "entries": self.states,
            "alarms": self.domain.alarms(),
            "ballots": self.ballots,
            "signed": self.signed,
            "books": {book: self.books.report(book) for book in self.books.official},
            "book_verdicts": sorted(map(self.books.verdict, self.books.reasons), key=lambda verdict: verdict["event"]),
            "warnings": self.warnings,
            "unfinished": {ballot: self.doubts(found) for ballot, found in self.ballots.items() if found},
        }

    def describe(self) -> Iterator[tuple[str, str]]:
        """Yield the labels and texts of the report for people."""
        yield "entries", ", ".join(f"{n} {state}" for state, n in sorted(Counter(self.states.values()).items())) or "none"
        summaries = [found["summary"] for found in self.ballots.values() if found and found["summary"]]
        items = {item["ballot"]: item for summary in summaries for item in summary["items"]}
        for ballot, found in self.ballots.items():
            if found:
                yield from self.describe_ballot(self.results.index.official[ballot], found, items.get(ballot, {}))
        for book in self.books.official:
            state = self.books.state(self.books.existing[book])
            yield "book", f"{self.books.create(book).title!r}, {book}: {len(state.transactions)} transactions"
            for (account, fund), units in state.balances.items():
                if units:
                    balance = format_units(units, state.accounts[account].asset)
                    yield "", f"{balance} in {state.labels[account]!r}, fund {state.labels[fund]!r}"
            if earlier := self.continues.get(book):
                yield "note", f"this book continues {earlier}, and opens with its money and debts, balanced by equity"
                yield "", '"pyvnode book balance" joins the books: it adds their balances, and leaves out that opening'
        yield "signed", f"{sum(self.signed.values())} of {len(self.signed)} signed results and summaries agree"
        for label, texts in (("WARNING", self.warnings), ("DIFFERENCE", self.differences), ("UNCOUNTED", self.not_counted)):
            yield from ((label, text) for text in texts)

    def describe_ballot(self, ballot: Ballot, found: Json, item: Json) -> Iterator[tuple[str, str]]:
        """Describe a ballot of the report. The item is its part of a summary, or empty if it is in none."""
        d = ballot.definition
        document = found["document"]
        yield "meeting" if d.meeting else "ballot", f"{d.title!r}, {ballot.id}"
        if item.get("state") in ("stopped", "invalid"):
            yield "note", f"this item is {item['state']}, so no votes count"
        elif d.by:
            yield from describe_tellers(d, item.get("tellers"))
        elif not d.meeting:
            yield from describe_votes(d, document)
        elif found["summary"]:
            meeting = found["summary"]["meeting"]
            yield "attended", f"{meeting['attended']['number']} of {meeting['attendance']['members']['number']} members, in person or by proxy"
        yield "digest", found["digest"]

        if summary := found["summary"]:
            yield "summary", found["summary_digest"]
            yield from map(describe_item, summary["items"])
        yield from (("signed by", origin) for origin in sorted(self.signers_of(found)))

        doubts = self.doubts(found)
        if self.ledger.k == 0:
            doubts.remove("not final")  # C6: nothing is ever confirmed, so waiting would not help
            yield "note", "this network has no cosigners, so this result rests on one party's word"
        if doubts:
            yield "WARNING", "this result is " + ", ".join(doubts)
        yield from (line for line in caveats.describe(document) if line[0] != "limits")


def describe_votes(d: Definition, document: Json) -> Iterator[tuple[str, str]]:
    """Describe the totals of a result document. A secret ballot has none until it is decrypted."""
    for q, result in zip(d.questions, document["questions"]):
        yield "question", repr(q.text or q.id)
        for label, option in zip(q.labels, result["all"].get("options", [])):
            yield "", f"{option[d.measure]} for {label!r}" + (" as first preference" if q.rule else "")


def describe_tellers(d: Definition, count: Json | None) -> Iterator[tuple[str, str]]:
    """M5: describe the tellers' count of an item."""
    for index, q in enumerate(d.questions):
        yield "question", repr(q.text or q.id)
        if count is None:
            yield "tellers", "no finished count"
        elif "declared" in count:
            yield "tellers", f"no figures: the motion was declared {count['declared']}"
        else:
            totals = count["totals"][index]
            yield from (("tellers", f"{votes} for {label!r}") for label, votes in zip(q.labels, totals["options"]))
            yield "tellers", f"{totals['valid']} valid, {totals['blank']} blank, {totals['spoilt']} spoilt"

    method = "by show of hands" if d.by == "hands" else "on paper"
    yield "note", f"votes {method} are not in the ledger, so they cannot be recounted"


def describe_item(item: Json) -> tuple[str, str]:
    """Describe the state and the outcomes of a summary's item."""
    parts = [item["state"]]
    if item["attendance"] and not item["attendance"]["quorum_met"]:
        parts.append("without a quorum")
    for outcome in item["outcome"]:
        parts += [f"{name} {outcome[name]!r}" for name in ("motion", "elected", "tied", "run_off") if outcome[name]]
    return "outcome", f"{item['title']!r}: {', '.join(parts)}"


def count_networks(ledgers: list[Ledger], at: str | None) -> list[Recount]:
    """Recount the networks of a file, oldest first, or only the past of one entry."""
    if at is not None:
        return [Recount(ledger, [], ledger.entries[at]) for ledger in ledgers if at in ledger.entries]
    recounts: list[Recount] = []
    for ledger in ledgers:
        recounts.append(Recount(ledger, recounts))
    return recounts


def report(recounts: list[Recount]) -> Json:
    """A4: return the report for programs."""
    return {
        "networks": [one.report() for one in recounts],
        "differences": [text for one in recounts for text in one.differences],
        "not_counted": [text for one in recounts for text in one.not_counted],
    }
