"""Computes who is elected from a result document, rankings and decisions on ties (docs/design/elections.md)."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from fractions import Fraction
from itertools import islice
from typing import Any

from definitions import require

MAX_TRIALS = 1000
STV_UNIT = 100_000  # Scottish STV keeps five decimal places

Json = dict[str, Any]
Rankings = list[tuple[int, list[str]]]  # weights with option IDs, the most preferred first


@dataclass
class Outcome:
    """The outcome of a question, with the field names of "pyvnode election tally"."""

    elected: list[str] = field(default_factory=list)
    tied: list[str] = field(default_factory=list)
    run_off: list[str] = field(default_factory=list)
    motion: str = ""
    decisions: list[int] = field(default_factory=list)  # indexes of those that were applied


@dataclass
class Count:
    """A ranked count that is complete, or stopped at a tie that needs a lot."""

    elected: list[str]
    rounds: list[dict[str, int]]
    tie: list[str] = field(default_factory=list)
    excludes: bool = False  # the tie is about an exclusion, not a surplus


@dataclass
class RankedElection:
    """The input of a ranked count."""

    standing: list[str]
    seats: int
    instant_runoff: bool
    lot: list[str]  # drawn before the count, if at all
    rankings: Rankings

    def count(self, choices: list[str]) -> Count:
        """Count the rankings, taking the given options in turn at ties that need a lot."""
        unit, left = (1 if self.instant_runoff else STV_UNIT), list(choices)
        hopeful, votes = list(self.standing), dict.fromkeys(self.standing, 0)
        piles: dict[str, list[tuple[int, list[str], int]]] = {option: [] for option in hopeful}
        quota = (sum(weight for weight, ranking in self.rankings if ranking) // (self.seats + 1) + 1) * unit
        result = Count([], [])

        def give(weight: int, ranking: list[str], value: int) -> None:
            to = next((option for option in ranking if option in hopeful), None)
            if to is not None:
                piles[to].append((weight, ranking, value))
                votes[to] += weight * value

        for weight, ranking in self.rankings:
            give(weight, ranking, unit)
        while True:
            needed = sum(votes.values()) // 2 + 1 if self.instant_runoff else quota
            unopposed = len(hopeful) <= self.seats - len(result.elected)
            result.elected += sorted((o for o in hopeful if unopposed or votes[o] >= needed), key=lambda o: -votes[o])
            hopeful[:] = [o for o in hopeful if o not in result.elected]
            result.rounds.append(dict(votes))
            if len(result.elected) == self.seats or not hopeful:
                return result
            surpluses = [o for o in self.standing if o in result.elected and votes[o] > needed]
            among = self.next_options(result, surpluses, hopeful)
            if len(among) > 1 and not left:
                result.tie, result.excludes = among, not surpluses
                return result
            taken = among[0] if len(among) == 1 else left.pop(0)
            had = votes[taken]
            votes[taken] = needed if surpluses else 0
            if not surpluses:
                hopeful.remove(taken)
            for weight, ranking, value in piles.pop(taken):
                give(weight, ranking, value * (had - needed) // had if surpluses else value)

    def next_options(self, so_far: Count, surpluses: list[str], hopeful: list[str]) -> list[str]:
        """Return the option whose votes move next, or all that only a lot can separate."""
        among = surpluses or hopeful
        for age, votes in enumerate(reversed(so_far.rounds)):
            extreme = (max if surpluses else min)(votes[o] for o in among)
            among = [o for o in among if votes[o] == extreme]
            if age == 0 and extreme == 0 and len(hopeful) - len(among) >= self.seats - len(so_far.elected):
                return among[:1]  # all of them will be excluded, and they transfer nothing
        return [o for o in self.lot if o in among][:1] or among

    def completions(self, choices: list[str]) -> Iterator[Count]:
        """Yield every complete count that starts with the given choices."""
        count = self.count(choices)
        if not count.tie:
            yield count
        for option in count.tie:
            yield from self.completions([*choices, option])

    def certain_winners(self, choices: list[str]) -> list[str] | None:
        """Return the winners if no further lot can change them."""
        counts = self.completions(choices)
        first = next(counts).elected
        for number, count in enumerate(islice(counts, MAX_TRIALS), 2):
            if number > MAX_TRIALS or set(count.elected) != set(first):
                return None
        return first


class Question:
    """A question of a ballot, with its totals from the result document."""

    def __init__(self, definition: Json, index: int, totals: Json, decisions: list[Json]) -> None:
        """Read the question at an index of a definition."""
        fields = definition["questions"][index]
        if definition["rules"] < 3:  # older rules ignore these fields
            fields = {k: v for k, v in fields.items() if k not in ("motion", "turnout", "rule", "lot")}
        unit = "weight" if definition.get("weights") == 1 else "number"
        self.fields, self.decisions, self.seats = fields, decisions, fields.get("seats", 1)
        self.rules, self.needs_vote = definition["rules"], definition.get("needs_vote") == 1
        self.votes: dict[str, int] = {o["id"]: o[unit] for o in totals["options"]}
        require(list(self.votes) == [o["id"] for o in fields["options"]], "the document has other options")
        self.bases = {
            "registered": totals["registered"][unit],
            "cast": totals["valid"][unit] + totals["blank"][unit],
            "valid": totals["valid"][unit],
            "for-and-against": sum(list(self.votes.values())[:2]),
            "members": definition.get("members"),
        }

    def passes(self, name: str, votes: int) -> bool:
        """Report whether votes meet the question's threshold or turnout, if it has one."""
        share = self.fields.get(name)
        if share is None:
            return True
        base = self.bases[share["of"]]
        if self.rules >= 3 and any(share.get("least", [])):
            return bool(base > 0 and votes >= base * Fraction(*share["least"]))
        return bool(base > 0 and votes > base * Fraction(*share["more"]))

    def decide(self, outcome: Outcome, tied: list[str]) -> list[str]:
        """Apply the first decision about a tie. Return its order, or nothing if no seat is filled."""
        for index, decision in enumerate(self.decisions):
            run_off = decision["by"] == "run-off"
            if decision["question"] != self.fields["id"] or set(decision["options"]) != set(tied):
                continue
            if run_off and self.fields.get("motion") == 1:
                continue
            outcome.decisions.append(index)
            if run_off:
                outcome.run_off = tied
                return []
            return list(decision["options"])
        outcome.tied = tied
        return []

    def outcome(self, rankings: Rankings) -> Outcome:
        """Return the outcome. Only a ranked question needs rankings."""
        motion = self.fields.get("motion") == 1
        if not self.passes("turnout", self.bases["cast"]):
            return Outcome(motion="rejected" if motion else "")
        if motion:
            return self.motion()
        return self.ranked(rankings) if self.fields.get("rule") else self.plain()

    def motion(self) -> Outcome:
        """Return the outcome of a motion."""
        (yes, in_favour), (no, against) = list(self.votes.items())[:2]
        outcome, threshold = Outcome(), self.fields["threshold"]
        carried = self.passes("threshold", in_favour)
        part, whole = threshold.get("more", [0, 0])
        if threshold["of"] == "for-and-against" and 0 < 2 * part == whole and in_favour == against > 0:
            carried = self.decide(outcome, [yes, no])[:1] == [yes]
        outcome.motion = "carried" if carried else "rejected"
        return outcome

    def plain(self) -> Outcome:
        """Return the outcome of an election without rankings."""
        votes = {o: n for o, n in self.votes.items() if (n or not self.needs_vote) and self.passes("threshold", n)}
        outcome = Outcome()
        for level in sorted(set(votes.values()), reverse=True):
            equal, vacant = [o for o in votes if votes[o] == level], self.seats - len(outcome.elected)
            if len(equal) > vacant:
                outcome.elected += self.decide(outcome, equal)[:vacant] if vacant else []
                break
            outcome.elected += equal
        return outcome

    def election(self, rankings: Rankings, standing: list[str]) -> RankedElection:
        """Return the input for a ranked count among some of the options."""
        instant_runoff = self.fields["rule"] == "instant-runoff"
        return RankedElection(standing, self.seats, instant_runoff, self.fields.get("lot", []), rankings)

    def ranked(self, rankings: Rankings) -> Outcome:
        """Return the outcome of a ranked election."""
        mentioned = {option for _, ranking in rankings for option in ranking}
        election = self.election(rankings, [o for o in self.votes if o in mentioned or not self.needs_vote])
        outcome = Outcome()
        choices: list[str] = []
        while (winners := election.certain_winners(choices)) is None:
            count = election.count(choices)
            order = self.decide(outcome, count.tie)
            if not order:
                winners = count.elected
                break
            choices.append(order[-1] if count.excludes else order[0])
        outcome.elected = winners
        return outcome

    def check_rankings(self, rankings: Rankings, rounds: list[Json]) -> None:
        """Raise a ValueError unless the rankings give the rounds of the result document."""
        election = self.election(rankings, list(self.votes))
        unit = 1 if election.instant_runoff else STV_UNIT
        counted = [list(votes.values()) for votes in election.count([]).rounds]
        require(counted == [[Fraction(n) * unit for n in r["votes"]] for r in rounds], "the rankings give other rounds")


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


def is_decision(payload: Json) -> bool:
    """Report whether a payload is a well-formed decision on a tie."""

    def is_text(value: object, least: int, most: int) -> bool:
        return isinstance(value, str) and least <= len(value.encode()) <= most

    options = payload.get("options")
    return (
        payload.get("Action") == "decide"
        and payload.get("by") in ("lot", "chair", "run-off")
        and is_text(payload.get("question"), 1, 64)
        and is_text(payload.get("note", ""), 0, 500)
        and isinstance(options, list)
        and all(is_text(option, 1, 64) for option in options)
        and 2 <= len(set(options)) == len(options) <= 256
    )


def outcomes(definition: Json, document: Json, decisions: list[Json], blt_files: list[str]) -> list[Outcome]:
    """Return the outcome of each question. Each ranked question takes the next BLT file."""
    files, found = list(blt_files), []
    require(len(document["questions"]) == len(definition["questions"]), "the document has other questions")
    for index, result in enumerate(document["questions"]):
        question = Question(definition, index, result["all"], decisions)
        rankings: Rankings = []
        if question.fields.get("rule"):
            require(files, "each ranked question needs its votes: give --blt")
            rankings = read_blt(files.pop(0), list(question.votes))
            question.check_rankings(rankings, result["ranked"]["rounds"])
        found.append(question.outcome(rankings))
    return found
