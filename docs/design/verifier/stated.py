"""The commands outcome and summary, which take the totals from a given document instead of counting votes."""

from __future__ import annotations

import secret
from ballots import Ballot
from confirmation import Entry, Ledger
from definitions import Definition
from fields import require
from meetings import Item
from outcomes import Figures, Outcome, outcome_of
from primitives import Json
from ranked import RankedCount, Rankings
from results import Results
from roll import Walk
from summaries import Counted, Summary


def read_blt(text: str, options: list[str]) -> Rankings:
    """Parse the votes in a BLT file, given the IDs of its options."""
    head, *lines = (line.split() for line in text.split("\n"))
    require(head[:1] == [str(len(options))], "the BLT file has another number of options")
    rankings: Rankings = []
    for words in lines:
        numbers = [int(word) for word in words]
        if numbers == [0]:
            return rankings
        if numbers and numbers[0] > 0:  # negative numbers withdraw options, which follows from the votes
            require(numbers[-1] == 0 and all(0 < n <= len(options) for n in numbers[1:-1]), "a BLT vote is invalid")
            rankings.append((numbers[0], [options[n - 1] for n in numbers[1:-1]]))
    raise ValueError("the BLT file is cut off")


def figures_of(definition: Definition, document: Json, blt_files: list[str]) -> list[Figures]:
    """Return the figures in a result document. Each ranked question removes its BLT file from the list."""
    require(len(document["questions"]) == len(definition.questions), "the document has other questions")
    found = []
    for q, result in zip(definition.questions, document["questions"]):
        figures = Figures.of(q, result["all"], definition.measure, [])
        require(list(figures.votes) == q.options, "the document has other options")
        if q.rule:
            require(blt_files, "each ranked question needs its votes: give --blt")
            figures.rankings = read_blt(blt_files.pop(0), q.options)
            counted = [r["votes"] for r in RankedCount(q, figures.rankings).rounds]
            require(counted == [r["votes"] for r in result["ranked"]["rounds"]], "the rankings give other rounds")
        found.append(figures)
    return found


def outcomes(definition: Definition, document: Json, decisions: list[Json], blt_files: list[str]) -> list[Outcome]:
    """Return the outcome of each question of a result document."""
    return [outcome_of(definition, figures, decisions) for figures in figures_of(definition, document, list(blt_files))]


class StatedSummary(Summary):
    """A summary that takes its result documents and the comparisons of rolls from another."""

    def __init__(self, results: Results, ballot: Ballot, at: Entry, stated: Json, blt_files: list[str]) -> None:
        super().__init__(results, ballot, at)
        self.listed: dict[str, Json] = {item["ballot"]: item for item in stated["items"]}
        self.blt_files = list(blt_files)

    def result(self, walk: Walk) -> Counted | None:
        """Return the stated result of a close. Votes are counted only if the summary omits their totals."""
        ballot = walk.ballot
        document = self.listed.get(ballot.id, {}).get("document")
        if document is None or walk.close is None:
            return super().result(walk)
        require((document["ballot"], document["close"]) == (ballot.id, walk.close.hash), "a result is not that of the valid close")

        known_at: Entry | None = walk.close
        if ballot.definition.sealed:
            shares = [e for e in ballot.passing("count-share", self.past) if e.sum == document["sealed"]["sum"]]
            known_at = secret.settling_entry(ballot, walk.close, shares, self.past)
        return Counted(document, figures_of(ballot.definition, document, self.blt_files), known_at) if known_at else None

    def compare_rolls(self, item: Item) -> Json | None:
        return self.listed.get(item.ballot.id, {}).get("roll")


def require_fields(listed: Json, expected: Json, part: str) -> None:
    """Raise a ValueError that names the first field in which a part of the summary is wrong."""
    for name, value in expected.items():
        require(listed.get(name) == value, f"{part}: {name} should be {value!r}")


def check_summary(ledger: Ledger, stated: Json, blt_files: list[str]) -> None:
    """Raise a ValueError unless a summary follows from the ledger and its own result documents."""
    results = Results(ledger)
    at = ledger.entries.get(stated["at"])
    if at is None or at.origin != stated["office"]:
        raise ValueError("the office's log lacks the entry of this summary")
    require(stated["ballot"] in results.index.official, "the office's log lacks the definition")
    expected = StatedSummary(results, results.index.official[stated["ballot"]], at, stated, blt_files).document()

    meeting = expected.pop("meeting")
    items = expected.pop("items")
    require_fields(stated, expected, "the summary")
    require((stated["meeting"] is None) == (meeting is None), "the summary is of another kind of ballot")
    require_fields(stated["meeting"], meeting or {}, "the meeting")
    require(len(stated["items"]) == len(items), f"the summary should have {len(items)} items")
    for number, (listed, item) in enumerate(zip(stated["items"], items), 1):
        decisions = item.pop("decisions")
        outcome = item.pop("outcome")
        omitted = {name: None for name in ("rewords", "by", "superseded", "tellers") if name not in item}
        require_fields(listed, {**item, **omitted}, f"item {number}")
        require(listed["decisions"] == decisions, f"{listed['title']!r} has other decisions")
        require(listed["outcome"] == outcome, f"{listed['title']!r} has another outcome")
