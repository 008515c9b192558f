"""Computes who is elected (docs/design/spec/results.md), and applies decisions on ties (spec/meetings.md)."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from definitions import Definition, Question
from primitives import Json
from ranked import RankedCount, Rankings

MAX_TRIALS = 1000


@dataclass
class Figures:
    """D2: the figures of a question. Only a ranked one needs rankings."""

    question: Question
    registered: int
    cast: int
    valid: int
    votes: dict[str, int]  # by option, in the order of the definition
    rankings: Rankings = field(default_factory=list)

    @staticmethod
    def of(question: Question, totals: Json, measure: str, rankings: Rankings) -> Figures:
        """Take the figures from a group's totals."""
        valid = totals["valid"][measure]
        votes = {option["id"]: option[measure] for option in totals["options"]}
        return Figures(question, totals["registered"][measure], valid + totals["blank"][measure], valid, votes, rankings)

    def base(self, threshold: Json) -> int:
        bases: dict[str, int] = {
            "registered": self.registered,
            "cast": self.cast,
            "valid": self.valid,
            "for-and-against": sum(self.votes[option] for option in self.question.options[:2]),
            "members": threshold.get("members", 0),
        }
        return bases[threshold["of"]]

    def reaches(self, votes: int, threshold: Json | None) -> bool:
        """D2: report whether votes pass a threshold, if there is one."""
        if threshold is None:
            return True
        base = self.base(threshold)
        a, b = threshold.get("more") or threshold["least"]
        return base > 0 and bool(votes * b > base * a if "more" in threshold else votes * b >= base * a)

    def passing(self, options: list[str]) -> list[str]:
        return [option for option in options if self.reaches(self.votes[option], self.question.threshold)]

    def turnout_missed(self) -> bool:
        return not self.reaches(self.cast, self.question.turnout)

    def fill_seats(self, options: list[str]) -> Json:
        """D4, steps 1 to 4: return elected, tied and any margin."""
        seats = self.question.seats
        order = sorted(options, key=lambda option: -self.votes[option])
        found: Json = {"tied": []}
        if len(order) > seats:
            outside = self.votes[order[seats]]
            found["margin"] = self.votes[order[seats - 1]] - outside
            if found["margin"] == 0:
                found["tied"] = [option for option in options if self.votes[option] == outside]
        found["elected"] = self.passing([option for option in order[:seats] if option not in found["tied"]])
        return found

    def decide(self) -> Json:
        """D3, D4, D6: return the fields of the result document that say who won."""
        q = self.question
        found: Json
        if q.motion:
            carried = self.passing(q.options[:1]) and not self.turnout_missed()
            found = {"elected": [], "tied": [], "motion": "carried" if carried else "rejected"}
        elif q.rule:
            count = RankedCount(q, self.rankings)
            found = {"elected": count.elected, "tied": count.tied, "ranked": {"rule": q.rule, "rounds": count.rounds}}
        else:
            found = self.fill_seats(q.options)
            if q.threshold and (passed := self.passing(q.options)):
                found["passed"] = passed
        if self.turnout_missed():
            found.update(elected=[], tied=[], turnout_missed=1)
        return found


@dataclass
class Outcome:
    """M9: the outcome of a question."""

    elected: list[str] = field(default_factory=list)
    tied: list[str] = field(default_factory=list)
    run_off: list[str] = field(default_factory=list)
    motion: str = ""
    decisions: list[int] = field(default_factory=list)  # the positions of those that were applied

    def break_tie(self, question: Question, tied: list[str], decisions: list[Json]) -> list[str]:
        """M8: apply the first decision about a tie. Return its order, or nothing if the steps end."""
        for position, decision in enumerate(decisions):
            run_off = decision["by"] == "run-off"
            if decision["question"] != question.id or set(decision["options"]) != set(tied) or (run_off and question.motion):
                continue
            self.decisions.append(position)
            if run_off:
                self.run_off = tied
                return []
            return list(decision["options"])
        self.tied = tied
        return []


def outcome_of(definition: Definition, figures: Figures, decisions: list[Json]) -> Outcome:
    """M9: return the outcome of a question."""
    q = figures.question
    if figures.turnout_missed():
        return Outcome(motion="rejected" if q.motion else "")
    if q.motion:
        return motion_outcome(figures, decisions)
    if q.rule:
        return ranked_outcome(figures, bool(definition.needs_vote), decisions)

    found = figures.fill_seats([o for o in figures.passing(q.options) if figures.votes[o] or not definition.needs_vote])
    outcome = Outcome(elected=found["elected"])
    if found["tied"]:
        outcome.elected += outcome.break_tie(q, found["tied"], decisions)[: q.seats - len(outcome.elected)]
    return outcome


def motion_outcome(figures: Figures, decisions: list[Json]) -> Outcome:
    """M9: return the outcome of a motion."""
    q = figures.question
    yes, no = q.options[:2]
    threshold = q.threshold or {}
    a, b = threshold.get("more", [0, 1])
    tied = threshold["of"] == "for-and-against" and 2 * a == b and figures.votes[yes] == figures.votes[no] > 0
    outcome = Outcome(motion=figures.decide()["motion"])
    if tied and outcome.break_tie(q, [yes, no], decisions) == [yes, no]:
        outcome.motion = "carried"
    return outcome


def ranked_outcome(figures: Figures, needs_vote: bool, decisions: list[Json]) -> Outcome:
    """M9: return the outcome of a ranked question."""

    def completions(picks: list[str]) -> Iterator[list[str]]:
        count = RankedCount(figures.question, figures.rankings, needs_vote, picks)
        if not count.tied:
            yield count.elected
        for option in count.tied:
            yield from completions([*picks, option])

    outcome = Outcome()
    picks: list[str] = []
    while True:
        trials = completions(picks)
        outcome.elected = next(trials)
        if all(n <= MAX_TRIALS and set(elected) == set(outcome.elected) for n, elected in enumerate(trials, 2)):
            return outcome

        count = RankedCount(figures.question, figures.rankings, needs_vote, picks)
        order = outcome.break_tie(figures.question, count.tied, decisions)
        if not order:
            outcome.elected = count.elected
            return outcome
        picks.append(order[0] if count.surpluses else order[-1])
