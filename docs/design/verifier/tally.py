"""Gives each event of a ballot its verdict, and finds each voter's vote (docs/design/spec/ballots.md)."""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property
from itertools import groupby

import secret
from events import KEY_ACTIONS, Event
from fields import NO_PEER
from primitives import Json, signed
from roll import Walk

# V3: all other reasons are refused. The two ambiguous ones are then "refused late" and "refused withdrawn".
CLASSES = {
    "counted": ("counted", "replaced-standing"),
    "uncast": ("uncast",),
    "withdrawn": ("withdrawn",),
    "superseded": ("superseded",),
    "copy": ("copy",),
    "administrative": (
        *("define", "serve", "registered", "late", "replaced", "withdrawn-before-open", "contested", "open"),
        *("reschedule", "closing", "shut", "view", "close", "result", "key", "count", "carrier", "challenge"),
    ),
}


class NoResult(ValueError):
    """A tally fails (V10), or a result does not exist (V22)."""


class Tally:
    """The last two steps of a tally."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.ballot = walk.ballot
        self.roll = walk.roll
        self.reasons: dict[str, str] = {}  # by event ID
        self.sources: dict[str, list[Event]] = {}  # by event ID: the entry, or the carriers of a statement
        self.casts: dict[Event, Event] = {}  # the counted casts, by the voter's active registration
        self.withdrawn: set[Event] = set()  # the active registrations of the voters who have withdrawn

        for event in walk.events:
            reason = self.judge(event)
            if reason:
                self.reasons[event.entry.hash] = reason
                self.sources[event.entry.hash] = [event]
            if reason == "carrier":
                self.reasons[event.vote_id] = "challenge" if event.action == "challenge" else "candidate"
                self.sources.setdefault(event.vote_id, []).append(event)

        self.eligible: dict[Event | None, list[Event]] = defaultdict(list)  # by registration
        for event_id, sources in self.sources.items():
            if self.reasons[event_id] != "candidate":
                continue
            if reason := self.refuse_candidate(sources):
                self.reasons[event_id] = reason
            else:
                self.eligible[self.registration_of(sources[0])].append(sources[0])

        for registrations in self.roll.voters.values():
            self.find_vote(registrations)

    def judge(self, event: Event) -> str:
        """Return an entry's reason, or "candidate", or an empty text if it gets no verdict."""
        refusal = self.ballot.first_checks(event, self.roll.live)
        if event in self.roll.reasons:
            if event.form and not refusal and self.judge_vote(event) == "candidate":
                raise NoResult(f"the withdrawal {event.entry.hash} has two verdicts (V10)")
            return self.roll.reasons[event]
        reason = refusal or (self.judge_vote(event) if event.form else self.judge_other(event))
        return "copy" if reason == "not-authorised" and self.is_copy(event) else reason

    def judge_other(self, event: Event) -> str:
        """V14: judge a record that is no vote record."""
        walk = self.walk
        action = event.action
        if action in ("define", "reschedule", "result"):
            return action
        if action in KEY_ACTIONS:
            return "key-mismatch" if self.roll.key and event.entry.content_id not in self.roll.key.ids else "key"
        if action in ("count-sum", "count-share"):
            return "count"
        if action == "view":
            return "view" if self.ballot.index.is_informed(event) else "no-such-closing"
        if action == "register" and not event.ballot:
            return "not-registered"
        if action == "register" and walk.on_line(event.entry):
            return self.roll.refuse_replacement(event) or walk.too_late(event.entry)
        if action == "close" and walk.on_line(event.entry):
            if not self.roll.closing or event.entry.precedes(self.roll.closing):
                return "before-closing"
            return "close" if event.entry is walk.close else "early-close"
        if action == "serve" and event not in self.ballot.index.permitted:
            return "not-authorised"
        if action == "serve" and not walk.is_late_or_forked(event.entry):
            return "serve" if event in self.ballot.serves else "already"
        if action == "shut" and not walk.is_late_or_forked(event.entry):
            return self.judge_shut(event)
        return walk.too_late(event.entry)

    def judge_shut(self, shut: Event) -> str:
        """V14: judge a shut that is in time."""
        index = self.ballot.index
        earlier = [e for e in self.ballot.passing("shut", shut.entry.branch) if e is not shut and index.is_informed(e)]
        closings = [closing.entry.hash for closing in index.closings(shut) if closing.ballot == self.ballot.id]
        if all(any(closing in e.closings for e in earlier) for closing in closings):
            return "already"
        return "shut" if index.is_informed(shut) else "no-such-closing"

    def registration_of(self, vote: Event) -> Event | None:
        """V15: return the registration of a vote record."""
        if vote.form != "original":
            return self.roll.accepted.get(vote.reg)
        registrations = self.roll.voters.get(vote.voter, [])
        return next((r for r in registrations if r.desk == vote.entry.origin and r.entry in vote.entry.past), None)

    def is_entitled(self, vote: Event, registration: Event) -> bool:
        """V15: report whether a vote record may act for its registration."""
        if vote.form == "carrier":
            return bool(registration.card) and signed(bytes.fromhex(registration.card), vote.statement, vote.sig)
        if vote.action == "challenge":
            casts = (e for e in self.walk.events if e.valid and (e.form, e.action) == ("plain", "cast"))
            return any((c.reg, c.slip) == (vote.reg, vote.slip) and self.is_entitled(c, registration) for c in casts)
        if vote.action == "withdraw" and self.ballot.by_registrar(vote):
            return True
        return vote.entry.origin == registration.desk != NO_PEER and self.ballot.in_service(vote.entry)

    def judge_vote(self, vote: Event) -> str:
        """V15: judge a vote record."""
        registration = self.registration_of(vote)
        if registration is None:
            return "not-registered"
        removed = registration.entry.content_id not in self.roll.live
        if self.roll.is_roll_withdrawal(vote) and not (removed and self.walk.on_line(vote.entry)):
            return self.walk.too_late(vote.entry)
        if removed:
            return "not-registered"
        if not self.is_entitled(vote, registration):
            return "not-authorised"
        if vote.form == "carrier":
            return "carrier"
        if vote.action == "challenge":
            return "challenge"
        return "candidate" if self.ballot.in_service(vote.entry) else ""

    def is_copy(self, event: Event) -> bool:
        """V16: report whether an unauthorised event repeats an authorised record."""

        def is_authorised(other: Event) -> bool:
            if not other.form:
                return self.ballot.has_role(other)
            if other.action == "withdraw" and other.form != "carrier" and self.ballot.by_registrar(other):
                return True
            found = self.registration_of(other)
            return found is not None and found.entry.content_id in self.roll.live and self.is_entitled(other, found)

        return event.action == "define" or any(
            is_authorised(self.ballot.index.events[other.hash])
            for other in self.ballot.ledger.copies[event.entry.kind, event.entry.content_id]
            if other.sound and other in self.walk.domain and other.origin != event.entry.origin
        )

    def refuse_candidate(self, sources: list[Event]) -> str:
        """V17: return the reason for refusing a desk's record, or the statement in some carriers."""
        vote = sources[0]
        at_desk = vote.form != "carrier"
        in_time = [e.entry for e in sources if self.walk.in_time(e.entry)]
        opening = self.roll.opening
        if at_desk and self.walk.is_late_or_forked(vote.entry):
            return self.walk.too_late(vote.entry)
        if not in_time:
            return "not-in-time"
        if vote.action == "cast" and not (opening and any(opening in entry.past for entry in in_time)):
            return "before-open"
        if at_desk and any(shut.precedes(vote.entry) for shut in self.walk.shuts):
            return "after-shut"
        if vote.action == "cast" and self.ballot.choices(vote) is None:
            return "bad-choice"
        return ""

    def give(self, reason: str, votes: list[Event]) -> None:
        for vote in votes:
            self.reasons[vote.vote_id] = reason

    def find_effective(self, registration: Event) -> tuple[Event | None, bool]:
        """V19: return a registration's effective event, and whether it is annulled.

        Each event that becomes effective is marked as superseded. find_vote corrects that for the last one.
        """
        candidates = sorted(self.eligible[registration], key=lambda vote: (vote.number, vote.vote_id))
        withdrawals = [vote for vote in candidates if vote.action == "withdraw"]
        self.give("unchanged", withdrawals[1:])
        overwrite = self.ballot.definition.overwrite
        effective: Event | None = None
        annulled = False
        used = 0

        for number, votes in groupby((v for v in candidates if v.action != "withdraw"), key=lambda vote: vote.number):
            group = list(votes)
            single = group[0] if len(group) == 1 else None
            if withdrawals and number > withdrawals[0].number:
                self.give("refused withdrawn", group)
            elif single and single.action == "uncast" and not (effective and effective.action == "cast"):
                self.give("unchanged", group)
            elif overwrite != -1 and used > overwrite:
                self.give("overwrite-limit", group)
            elif single and single.sealed and not self.ciphertexts(single):
                self.give("bad-proof", group)
                used += 1
            else:
                self.give("superseded" if single else "equivocation", group)
                used += 1
                effective = single
                annulled = single is None
        return (withdrawals[0], False) if withdrawals else (effective, annulled)

    def find_vote(self, registrations: list[Event]) -> None:
        """V20: find the vote of a voter, given their live registrations from the newest to the oldest."""
        active = registrations[0]
        decided = False
        for registration in registrations:
            vote, annulled = self.find_effective(registration)
            if vote is None:
                decided = decided or annulled
            elif vote.action == "withdraw":
                self.give("withdrawn", [vote])
                if registration is active:
                    self.withdrawn.add(active)
                    decided = True
            elif not decided:
                decided = True
                if vote.action == "cast":
                    self.give("counted" if registration is active else "replaced-standing", [vote])
                    self.casts[active] = vote
                else:
                    self.give("uncast", [vote])

    def ciphertexts(self, cast: Event) -> secret.Ciphertexts:
        """Return the content of a sealed vote, or nothing if it has a wrong proof."""
        return self.roll.key.read_vote(self.roll.live[cast.reg].card, cast.sealed) if self.roll.key else []

    @cached_property
    def sum(self) -> secret.Sum | None:
        """S10: the encrypted sum, which needs a key and is never that of the whole ledger."""
        if self.roll.key is None or self.walk.domain.at is None:
            return None
        votes = [(voter.weight, self.ciphertexts(cast)) for voter, cast in self.casts.items()]
        return secret.Sum(self.roll.key, votes, self.walk.close)

    def having(self, reason: str) -> list[Event]:
        """Return a record for each event with a reason, sorted by event ID."""
        return [self.sources[event_id][0] for event_id, found in sorted(self.reasons.items()) if found == reason]

    def verdicts(self) -> list[Json]:
        """V3, V13: return the verdicts, sorted by event ID."""
        verdicts = []
        for event_id, reason in sorted(self.reasons.items()):
            kind = next((name for name, reasons in CLASSES.items() if reason in reasons), "refused")
            verdict: Json = {"class": kind, "event": event_id, "reason": reason.removeprefix("refused ")}
            if reason == "not-in-time":
                backed = max(len(self.walk.timely.backers(e.entry)) for e in self.sources[event_id])
                verdict["facts"] = {"backed": backed, "k": self.walk.k}
            verdicts.append(verdict)
        return verdicts
