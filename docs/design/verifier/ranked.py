"""Counts rankings by instant run-off or Scottish STV (docs/design/spec/results.md)."""

from __future__ import annotations

from collections.abc import Sequence

from definitions import Question
from primitives import Json

UNIT = 100_000  # values have five decimal places

Rankings = list[tuple[int, list[str]]]  # numbers of ballots, with their option IDs from the most preferred


def decimal(value: int) -> str:
    """D6: write a value without trailing zeros."""
    return f"{value // UNIT}.{value % UNIT:05}".rstrip("0").rstrip(".")


class RankedCount:
    """D6: a count that is complete, or has stopped at a tie."""

    def __init__(self, question: Question, rankings: Rankings, needs_vote: bool = False, picks: Sequence[str] = ()) -> None:
        """Count rankings. For M9, needs_vote drops unranked options, and picks settles the first ties."""
        ranked = {option for _, ranking in rankings for option in ranking}
        self.question = question
        self.continuing = [option for option in question.options if option in ranked or not needs_vote]
        self.votes = dict.fromkeys(question.options, 0)
        self.piles: dict[str, list[tuple[int, list[str], int]]] = {option: [] for option in question.options}
        self.exhausted = 0
        self.lost = 0
        self.elected: list[str] = []
        self.tied: list[str] = []
        self.surpluses: list[str] = []  # the elected options that hold more votes than they need
        self.history: list[dict[str, int]] = []  # the votes of each round
        self.rounds: list[Json] = []

        for number, ranking in rankings:
            if ranking:
                self.give(number, ranking, UNIT)
        self.needed = self.quota()
        self.elect({"action": "first"})

        remaining = list(picks)
        while self.continuing and self.vacant():
            equal, among = self.next_options()
            if len(among) > 1 and not remaining:
                self.tied = among
                break
            option = among[0] if len(among) == 1 else remaining.pop(0)
            step: Json = {"action": "surplus" if self.surpluses else "exclusion", "from": option}
            if len(equal) > 1:
                step["tie"] = equal
            self.move(option)
            self.elect(step)

    def vacant(self) -> int:
        return self.question.seats - len(self.elected)

    def quota(self) -> int:
        return (sum(self.votes.values()) // UNIT // (self.question.seats + 1) + 1) * UNIT

    def give(self, number: int, ranking: list[str], value: int) -> None:
        """Give ballots to their highest-ranked continuing option."""
        option = next((option for option in ranking if option in self.continuing), None)
        if option is None:
            self.exhausted += number * value
        else:
            self.piles[option].append((number, ranking, value))
            self.votes[option] += number * value

    def elect(self, step: Json) -> None:
        """D6, step 1: elect options, and record the round."""
        if self.question.rule == "instant-runoff":
            self.needed = self.quota()
        unopposed = len(self.continuing) <= self.vacant()
        elected = [option for option in self.continuing if unopposed or self.votes[option] >= self.needed]
        elected.sort(key=lambda option: -self.votes[option])
        self.elected += elected
        self.continuing = [option for option in self.continuing if option not in elected]
        self.surpluses = [option for option, votes in self.votes.items() if votes > self.needed]

        self.history.append(dict(self.votes))
        self.rounds.append({
            **step,
            "votes": [decimal(votes) for votes in self.votes.values()],
            "exhausted": decimal(self.exhausted),
            "lost": decimal(self.lost),
            "needed": decimal(self.needed),
            "elected": elected,
        })

    def move(self, option: str) -> None:
        """D6, steps 3 and 4: transfer an option's surplus, or exclude it."""
        held = self.votes[option]
        moving = held - self.needed if self.surpluses else held
        self.votes[option] -= moving
        self.lost += moving
        if not self.surpluses:
            self.continuing.remove(option)
        for number, ranking, value in self.piles.pop(option):
            new_value = value * moving // held if self.surpluses else value
            self.give(number, ranking, new_value)
            self.lost -= number * new_value

    def next_options(self) -> tuple[list[str], list[str]]:
        """D7: return the options whose ballots could move next, before and after breaking a tie."""

        def extreme(options: list[str], votes: dict[str, int]) -> list[str]:
            level = (max if self.surpluses else min)(votes[option] for option in options)
            return [option for option in options if votes[option] == level]

        equal = extreme(self.surpluses or self.continuing, self.votes)
        if self.votes[equal[0]] == 0 and len(self.continuing) - len(equal) >= self.vacant():
            return equal[:1], equal[:1]
        among = equal
        for votes in reversed(self.history):
            among = extreme(among, votes)
        return equal, [option for option in self.question.lot if option in among][:1] or among
