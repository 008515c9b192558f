"""Chooses the tally that is a ballot's result, and writes its document (docs/design/spec/results.md)."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import replace
from functools import cache, cached_property

import secret
from ballots import Ballot, Ballots
from confirmation import Domain, Entry, Ledger
from definitions import Question
from events import Event
from outcomes import Figures
from primitives import Json, Tree, canonical, sha256
from roll import Walk, amount, first_closes
from tally import CLASSES, NoResult, Tally


class Results:
    """Finds the results of a ledger's ballots. Each tally is computed once."""

    def __init__(self, ledger: Ledger) -> None:
        self.ledger = ledger
        self.index = Ballots(ledger)
        self.whole = Domain(ledger)
        self.closes = cache(first_closes)
        self.tally = cache(Tally)
        self.at = cache(self.find)

    def find(self, ballot: Ballot, at: Entry | None) -> Result:
        """V22: return the result at an entry, or in the whole ledger."""
        closes = self.closes(ballot)
        domain = Domain(self.ledger, at)
        if at and at in closes:
            return self.of(closes[at], self.whole)
        if not ballot.is_defined(domain):
            raise NoResult("the ballot is not defined in the past of that entry")
        for close, walk in closes.items():
            if domain.on_trunk(close):
                return self.of(walk, self.whole)

        if ballot.definition.sealed:  # S9
            tallies = [self.tally(walk) for close, walk in closes.items() if domain.is_backed(close)]
            attempt = secret.decrypt(ballot, [tally.sum for tally in tallies if tally.sum], domain)
            if attempt.close:
                walk = closes[attempt.close]
                afresh = at and not attempt.strict_settled
                return self.of(walk, self.whole) if afresh else Result(self.tally(walk), attempt)
        return self.of(Walk(ballot, domain), self.whole)

    def of(self, walk: Walk, shares: Domain) -> Result:
        """Finish a tally, and decrypt its sum with the shares in a domain."""
        tally = self.tally(walk)
        return Result(tally, secret.decrypt(walk.ballot, [tally.sum], shares) if tally.sum else secret.Attempt())


class Result:
    """A tally with its decryption."""

    def __init__(self, tally: Tally, decryption: secret.Attempt) -> None:
        self.tally = tally
        self.decryption = decryption
        self.definition = tally.ballot.definition
        self.has_totals = not self.definition.sealed or bool(decryption.totals)
        self.choices = {voter: tally.ballot.choices(cast) or {} for voter, cast in tally.casts.items()}

        roll = tally.roll
        self.voters = roll.active()
        self.groups = {  # D1
            "all": self.voters,
            "roll": [r for r in self.voters if roll.reasons[r] == "registered"],
            "late": [r for r in self.voters if roll.reasons[r] == "late"],
            "replaced": [r for r in self.voters if roll.reasons[r] == "replaced"],
            "contested": [r for r in self.voters if r.voter in roll.contested],
            "without_contested": [r for r in self.voters if r.voter not in roll.contested],
        }
        self.doubtful = {*self.groups["late"], *self.groups["replaced"], *self.groups["contested"]}  # D5

    def totals(self, q: Question, voters: list[Event]) -> Json:
        """D1, S10: return the totals of a group."""
        voted = [r for r in voters if r in self.choices]
        totals: Json = {
            "registered": amount(voters),
            "not_voted": amount([r for r in voters if r not in self.choices and r not in self.tally.withdrawn]),
            "withdrawn": amount([r for r in voters if r in self.tally.withdrawn]),
        }
        if not self.definition.sealed:
            chosen = {r: self.choices[r][q.id][:1] if q.rule else self.choices[r][q.id] for r in voted}
            totals["valid"] = amount([r for r in voted if chosen[r]])
            totals["blank"] = amount([r for r in voted if not chosen[r]])
            totals["options"] = [{"id": o, **amount([r for r in voted if o in chosen[r]])} for o in q.options]
        elif voters is self.voters and self.has_totals:
            totals.update(self.decrypted_totals(q, voted))
        elif voted:
            totals["sealed"] = amount(voted)
        return totals

    def decrypted_totals(self, q: Question, voted: list[Event]) -> Json:
        """S10: return the totals that decryption adds to the group of all voters."""
        blank, *votes = self.decryption.totals[self.definition.questions.index(q)]
        weighted = self.definition.weights and voted
        known = ["weight"] if weighted else ["number", "weight"]
        totals: Json = {
            "valid": dict.fromkeys(known, amount(voted)["weight"] - blank),
            "blank": dict.fromkeys(known, blank),
            "options": [{"id": option, **dict.fromkeys(known, n)} for option, n in zip(q.options, votes)],
        }
        if weighted:
            totals["sealed"] = {"number": len(voted), "weight": 0}
        return totals

    def figures(self, q: Question, voters: list[Event]) -> Figures:
        """D2: return the figures of some voters."""
        measure = self.definition.measure
        rankings = [(amount([r])[measure], self.choices[r][q.id]) for r in voters if q.rule and r in self.choices]
        return Figures.of(q, self.totals(q, voters), measure, rankings)

    def without_doubtful(self, real: Figures) -> Iterator[Figures]:
        """D5: yield the figures that may remain without the doubtful voters' votes."""
        if not self.definition.sealed:
            rest = self.figures(real.question, [r for r in self.voters if r not in self.doubtful])
            yield replace(rest, registered=real.registered)
            return
        c = amount([r for r in self.doubtful if r in self.choices])[self.definition.measure]
        for option, n in real.votes.items():
            votes = {**real.votes, option: max(0, n - c)}
            yield replace(real, cast=max(0, real.cast - c), valid=max(0, real.valid - c), votes=votes)

    def outcome_depends(self, real: Figures) -> bool:
        """D5, D8: report whether the doubtful voters could have changed the outcome."""
        q = real.question
        d = amount(self.doubtful)[self.definition.measure]
        if d == 0 or (q.rule and len(q.options) <= q.seats):
            return False
        if self.definition.rules < 3:
            return is_narrow(real, d)

        actual = winners(real)
        for rest in self.without_doubtful(real):
            with_blanks = replace(rest, cast=rest.cast + d)
            if q.rule and rest.turnout_missed():
                return not with_blanks.turnout_missed()
            trials = [rest, with_blanks]
            for option, n in rest.votes.items():
                rankings = [*rest.rankings, (d, [option])]
                trials.append(replace(with_blanks, valid=rest.valid + d, votes={**rest.votes, option: n + d}, rankings=rankings))
            if any(winners(trial) != actual for trial in trials):
                return True
        return False

    def question(self, q: Question) -> Json:
        """D10: return a question of the result document."""
        found: Json = {"id": q.id, "seats": q.seats, "threshold": q.threshold, "elected": [], "tied": [], "outcome_depends": 0}
        found.update({name: self.totals(q, voters) for name, voters in self.groups.items()})
        if q.turnout:
            found["turnout"] = q.turnout
        if self.has_totals and not self.definition.by:
            figures = self.figures(q, self.voters)
            found.update(figures.decide(), outcome_depends=int(self.outcome_depends(figures)))
        return found

    def flags(self) -> Iterator[Json]:
        """D10: yield the electronic IDs and voter IDs that do not match one to one."""
        pairs = {(r.electronic_id, r.voter) for r in self.tally.roll.accepted.values()}
        for side, kind in enumerate(("electronic-id", "voter-id")):
            partners = Counter(pair[side] for pair in pairs)
            yield from ({"kind": kind, "id": name} for name in sorted(partners) if partners[name] > 1)

    def missing(self) -> Json:
        """D10: return the desks without a shut, and the cosigners without a view."""
        closing = self.tally.roll.closing
        if closing is None:
            return {"desks": [], "cosigners": []}
        serving = {e.entry.origin for e in self.tally.having("serve")}
        shut = {e.entry.origin for e in self.tally.having("shut") if closing.hash in e.closings}
        viewed = {view.origin for view in self.tally.walk.views}
        return {
            "desks": [desk for desk in self.definition.desks if desk in serving - shut],
            "cosigners": [cosigner for cosigner in self.tally.ballot.ledger.cosigners if cosigner not in viewed],
        }

    @cached_property
    def document(self) -> Json:
        """D10: the result document."""
        tally = self.tally
        walk = tally.walk
        document: Json = {
            "rules": self.definition.rules,
            "test": self.definition.test,
            "network": tally.ballot.ledger.network,
            "ballot": tally.ballot.id,
            "domain": walk.domain.at.hash if walk.domain.at else "0" * 64,
            "closing": tally.roll.closing.hash if tally.roll.closing else None,
            "close": walk.close.hash if walk.close else None,
            "questions": [self.question(q) for q in self.definition.questions],
            "flags": list(self.flags()),
            "missing": self.missing(),
            "alarms": walk.domain.alarms(),
            "challenges": [{"event": e.vote_id, "reg": e.reg, "text": e.text} for e in tally.having("challenge")],
            **verdict_fields(tally.verdicts()),
        }
        if self.definition.proxies:
            document["proxies"] = amount([r for r in self.voters if tally.roll.holder(r)])
        if self.definition.sealed:  # S10
            document["sealed"] = {
                "election": tally.roll.key.election.hash if tally.roll.key else None,
                "sum": tally.sum.hash if tally.sum else None,
                "opened": int(self.has_totals),
            }
        return document


def is_narrow(real: Figures, d: int) -> bool:
    """D5: apply the test of rules 1 and 2."""
    margin = real.decide().get("margin")
    threshold = real.question.threshold
    if (margin is not None and margin <= 2 * d) or (threshold and real.base(threshold) == 0):
        return True
    return any(real.reaches(v + d, threshold) and not real.reaches(v - d, threshold) for v in real.votes.values())


def winners(figures: Figures) -> object:
    """D5, D8: return the parts of a result in which a trial can differ."""
    found = figures.decide()
    return found.get("motion"), set(found["elected"]), set(figures.passing(found["tied"]))


def verdict_fields(verdicts: list[Json]) -> Json:
    """D9, D10: count and hash the verdicts."""
    counts: dict[str, Counter[str]] = defaultdict(Counter)
    sums = dict.fromkeys([*CLASSES, "refused"], 0)
    for verdict in verdicts:
        counts[verdict["class"]][verdict["reason"]] += 1
        sums[verdict["class"]] += 1

    lines = [canonical(verdict) for verdict in verdicts]
    tree = Tree()
    for line in lines:
        tree.append(sha256(b"\0", line))
    return {
        "counts": dict(counts),
        "sums": {**sums, "events": len(verdicts)},
        "verdicts_digest": sha256(*(line + b"\n" for line in lines)).hex(),
        "verdicts_root": tree.root().hex(),
    }
