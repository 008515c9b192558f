"""Walks along the registrar's line, and finds the entries that are in time (docs/design/spec/ballots.md)."""

from __future__ import annotations

from collections.abc import Collection

import secret
from ballots import Ballot
from confirmation import Domain, Entry
from events import Event


def amount(registrations: Collection[Event]) -> dict[str, int]:
    """D1: return the number and the weight of some voters."""
    return {"number": len(registrations), "weight": sum(r.weight for r in registrations)}


class Roll:
    """V7: the state of the walk."""

    def __init__(self, ballot: Ballot) -> None:
        self.ballot = ballot
        self.definition = ballot.definition
        self.reasons: dict[Event, str] = {}  # of the events that the walk has judged
        self.accepted: dict[str, Event] = {}  # by registration ID
        self.live: dict[str, Event] = {}  # by registration ID
        self.voters: dict[str, list[Event]] = {}  # the live registrations by voter ID, newest first
        self.holders: dict[str, str] = {}  # the proxy holder of each voter ID that has one
        self.cards: dict[str, str] = {}  # the voter ID of each live card; only where cards must be unique
        self.weight = 0
        self.contested: set[str] = set()
        self.opening: Entry | None = None
        self.closing: Entry | None = None
        self.key: secret.Key | None = None

    def active(self) -> list[Event]:
        """Return the active registration of each voter."""
        return [registrations[0] for registrations in self.voters.values()]

    def apply(self, event: Event) -> None:
        """V7: judge the next event of the line, unless the walk skips it."""
        if not event.ballot or self.ballot.first_checks(event, self.live):
            return
        if event.action == "register":
            self.reasons[event] = self.refuse_registration(event) or self.register(event)
        elif event.action == "open":
            self.reasons[event] = self.open(event)
        elif event.action == "closing":
            self.reasons[event] = self.start_closing(event)
        elif self.is_roll_withdrawal(event):
            self.reasons[event] = self.withdraw(event)

    def refuse_replacement(self, new: Event) -> str:
        """V8: apply the first two rows."""
        if not new.replaces:
            return ""
        old = self.live.get(new.replaces)
        if old is None or self.voters[old.voter][0] is not old:
            return "not-registered"
        if (old.voter, old.electronic_id, old.weight) != (new.voter, new.electronic_id, new.weight):
            return "malformed"
        return ""

    def refuse_registration(self, new: Event) -> str:
        """V8: return the reason for refusing a registration, if any."""
        if reason := self.refuse_replacement(new):
            return reason
        if not new.replaces and new.voter in self.voters:
            return "duplicate-registration"
        if self.cards.get(new.card, new.voter) != new.voter:
            return "duplicate-registration"
        if not new.replaces and self.ballot.strict_cards and self.weight + new.weight > 10**9:
            return "malformed"
        if not new.replaces and self.opening and not self.definition.late:
            return "refused late"
        return self.refuse_proxy(new)

    def holder(self, registration: Event) -> str:
        """V9: return the voter ID of a registration's proxy holder, if any."""
        return registration.proxy if self.definition.proxies else ""

    def refuse_proxy(self, new: Event) -> str:
        """V9: return the reason for refusing a registration's proxy, if any."""
        holder = self.holder(new)
        if holder in ("", self.holders.get(new.voter)):
            return ""
        if self.opening and not (self.definition.meeting or self.definition.item):
            return "proxy-late"
        if holder == new.voter or new.voter in self.holders.values():
            return "proxy-chain"
        if holder not in self.voters:
            return "proxy-unknown"
        if holder in self.holders:
            return "proxy-chain"
        if list(self.holders.values()).count(holder) >= self.definition.proxies:
            return "proxy-limit"
        return ""

    def register(self, new: Event) -> str:
        """V8: accept a registration."""
        if new.replaces and not self.opening:
            self.remove(self.live[new.replaces])
        if new.voter not in self.voters:
            self.weight += new.weight

        self.accepted[new.entry.content_id] = new
        self.live[new.entry.content_id] = new
        self.voters.setdefault(new.voter, []).insert(0, new)
        self.holders.pop(new.voter, None)
        if self.holder(new):
            self.holders[new.voter] = new.proxy
        if self.ballot.strict_cards:
            self.cards[new.card] = new.voter

        if not self.opening:
            return "registered"
        return "replaced" if new.replaces else "late"

    def remove(self, old: Event) -> None:
        """V7: remove a registration. Before the opening, it is its voter's only live one."""
        del self.live[old.entry.content_id]
        del self.voters[old.voter]
        self.holders.pop(old.voter, None)
        self.cards.pop(old.card, None)
        self.weight -= old.weight

    def is_roll_withdrawal(self, event: Event) -> bool:
        """V10: report whether the registrar withdraws a voter, and does not act as a desk."""
        if (event.form, event.action) != ("plain", "withdraw") or not self.ballot.by_registrar(event):
            return False
        own_desk = event.reg in self.accepted and self.accepted[event.reg].desk == event.entry.origin
        return not (self.opening and own_desk and self.ballot.in_service(event.entry))

    def withdraw(self, event: Event) -> str:
        """V10: judge a roll withdrawal."""
        registration = self.live.get(event.reg)
        if registration is None:
            return "not-registered"
        if self.opening:
            self.contested.add(registration.voter)
            return "contested"
        if registration.voter in self.holders.values():
            return "proxy-holder"
        self.remove(registration)
        return "withdrawn-before-open"

    def open(self, event: Event) -> str:
        """V11: judge an open record."""
        if self.opening:
            return "already"
        if event.roll != amount(self.active()):
            return "roll-mismatch"
        if self.definition.sealed:
            self.key = secret.key_of(self.ballot, event)
            if self.key is None:
                return "key-mismatch"
        self.opening = event.entry
        return "open"

    def start_closing(self, event: Event) -> str:
        """V11: judge a closing record."""
        if not self.opening:
            return "before-open"
        if self.closing:
            return "already"
        self.closing = event.entry
        return "closing"


class Walk:
    """The first two steps of a tally: the final roll, and the entries that are in time."""

    def __init__(self, ballot: Ballot, domain: Domain, close: Entry | None = None) -> None:
        self.ballot = ballot
        self.domain = domain
        self.close = close
        self.k = ballot.ledger.k
        self.line_end = close or domain.trunk_end(ballot.definition.registrar)  # V4
        self.events = [e for e in ballot.events if e.entry in domain and ballot.has_event(e, domain)]
        self.roll = Roll(ballot)
        self.views: list[Entry] = []  # the binding ones
        self.shuts: list[Entry] = []  # the binding ones
        self.timely = domain  # the same entries, of which only the timely ones vouch

        for event in self.events:
            if self.on_line(event.entry) and self.in_time(event.entry):
                self.roll.apply(event)
            if event.entry is self.roll.closing:
                self.bind(event.entry)

    def bind(self, closing: Entry) -> None:
        """V12: find the binding views and shuts."""
        ballot = self.ballot
        for event in self.events:
            if event.valid and closing.hash in event.closings and closing in event.entry.past and ballot.has_role(event):
                if event.action == "view":
                    self.views.append(event.entry)
                elif ballot.index.is_informed(event):
                    self.shuts.append(event.entry)
        self.timely = Domain(ballot.ledger, self.domain.at, self.views)

    def on_line(self, entry: Entry) -> bool:
        return self.line_end is not None and entry in self.line_end.branch

    def in_time(self, entry: Entry) -> bool:
        """V13: report whether an entry is in time."""
        closing = self.roll.closing
        if self.on_line(entry) and not (closing and closing.precedes(entry)):
            return True
        return self.timely.is_backed(entry) and (self.k > 0 or not self.timely.after_fork(entry))

    def is_late_or_forked(self, entry: Entry) -> bool:
        return not self.in_time(entry) or self.timely.after_fork(entry)

    def too_late(self, entry: Entry) -> str:
        """V13: return the reason for an entry that is too late."""
        return "forked" if self.k > 0 and self.timely.is_backed(entry) else "not-in-time"


def first_closes(ballot: Ballot) -> dict[Entry, Walk]:
    """V21: return the first closes of the whole ledger, sorted by seq and hash, each with its walk."""
    ledger = ballot.ledger
    found: dict[Entry, Walk] = {}
    for close in sorted((e.entry for e in ballot.passing("close", Domain(ledger))), key=Entry.place):
        if any(earlier.precedes(close) for earlier in found):
            continue
        walk = Walk(ballot, Domain(ledger, close), close)
        if (
            walk.roll.closing
            and walk.timely.is_backed(walk.roll.closing)
            and len({view.origin for view in walk.views}) >= ledger.k
            and (ledger.k > 0 or not walk.timely.after_fork(close))
        ):
            found[close] = walk
    return found
