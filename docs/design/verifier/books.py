"""Gives each entry of kind book its verdict, and finds each book's state (docs/design/spec/books.md)."""

from __future__ import annotations

from collections import defaultdict

import records
from accounts import MAX_TURNOVER, State, Transaction
from book_events import BookEvent, Position
from confirmation import Branches, Domain, Entry, Ledger
from primitives import Json

# B4: the classes of the accepted reasons.
CLASSES = {
    **dict.fromkeys(("counted", "breach"), "counted"),
    **dict.fromkeys(("pledge", "propose", "approve", "assertion"), "informational"),
}
REASONS = {"pledge": "pledge", "propose": "propose", "assert": "assertion"}  # B8: other actions are counted


def counts(entry: Entry, domain: Domain) -> bool:
    """B5: report whether an entry counts in a domain."""
    ledger = domain.ledger
    whole = domain.at is None
    if not entry.sound or entry not in domain or (whole and ledger.k == 0 and entry.disputed):
        return False
    in_doubt = (whole and entry.origin in ledger.accused) or len(domain.heads(entry.origin)) > 1
    return not in_doubt or domain.on_trunk(entry)


class Books:
    """The books of a domain."""

    def __init__(self, domain: Domain) -> None:
        self.domain = domain
        self.ledger: Ledger = domain.ledger
        self.reasons: dict[BookEvent, str] = {}  # the own verdicts
        self.accepted: dict[str, list[BookEvent]] = defaultdict(list)  # by content ID
        self.applied: dict[str, list[BookEvent]] = defaultdict(list)  # by book: the events that make its state
        self.previous: dict[BookEvent, BookEvent] = {}  # the event whose state an applied event continues
        self.states: dict[BookEvent, State] = {}  # the states after those applied events that nothing continues yet
        self.transactions: dict[Entry, Transaction] = {}  # the accepted ones

        for entry in self.ledger.entries.values():
            if entry.kind == "book" and entry in domain:
                event = BookEvent(entry)
                self.reasons[event] = self.judge(event)
                if self.reasons[event] in CLASSES:
                    self.accepted[event.id].append(event)

        self.existing: dict[str, BookEvent] = {}  # B5: each existing book's last event that counts
        for book, events in self.applied.items():
            if last := next((e for e in reversed(events) if counts(e.entry, domain)), None):
                self.existing[book] = last
        self.official = [book for book in self.existing if self.create(book).writer in self.ledger.named]

    def create(self, book: str) -> BookEvent:
        return self.accepted[book][0]

    def find(self, action: str, content_id: str, within: Branches) -> BookEvent | None:
        """Return an accepted event among some entries."""
        return next((e for e in self.accepted[content_id] if e.action == action and e.entry in within), None)

    def resolve(self, origin: str, position: Position, at: Entry) -> Entry | None:
        """B1: return the entry to which a position refers, if it is in the past of another."""
        for strand in self.ledger.logs.get(origin, {}).values():
            index = position.seq - strand[0].seq
            if 0 <= index < len(strand) and strand[index].hash.startswith(position.key) and strand[index] in at.past:
                return strand[index]
        return None

    def last_applied(self, book: str, at: Entry) -> BookEvent | None:
        """Return the last event on an entry's branch that changes a book's state."""
        return next((e for e in reversed(self.applied[book]) if e.entry in at.branch), None)

    def state(self, last: BookEvent) -> State:
        """B4: return the state after an applied event. After a fork or a succession, that takes a replay."""
        if last not in self.states:
            events = [last]
            while events[-1] in self.previous:
                events.append(self.previous[events[-1]])
            self.states[last] = State()
            for event in reversed(events):
                self.apply(self.states[last], event)
        return self.states[last]

    def apply(self, state: State, event: BookEvent) -> None:
        if event.action == "post":
            state.post(self.transactions[event.entry])
        else:
            state.apply(event)

    def extend(self, last: BookEvent | None, event: BookEvent) -> None:
        """Continue the state after one event with another."""
        self.applied[event.book].append(event)
        if last:
            self.previous[event] = last
            self.apply(self.state(last), event)
            self.states[event] = self.states.pop(last)

    def judge(self, event: BookEvent) -> str:
        """B4: return an event's own verdict, and apply it if it is accepted."""
        entry = event.entry
        if not entry.sound:
            return "unsound"
        if event.error:
            return "malformed"
        book = self.find("create", event.book, entry.past)
        if event.action == "account" and event.kind in ("liability", "receivable") and not (book and book.rules == 2):
            return "malformed"
        if event.action == "create":
            return self.judge_create(event)
        if book is None:
            return "unknown-book"
        if event.action == "approve":
            return self.judge_approve(event, book)
        if event.continues:
            return "propose" if self.taken_over(event) else "unknown-target"
        if entry.origin != book.writer:
            return "not-authorised"
        last = self.last_applied(event.book, entry)
        if last is None:
            return "unknown-book"

        if event.action == "post":
            reason = self.judge_transaction(event, self.state(last))
        else:
            reason = self.state(last).refuse(event) or REASONS.get(event.action, "counted")
        if reason in CLASSES:
            self.extend(last, event)
        return reason

    def judge_create(self, new: BookEvent) -> str:
        """B6: judge a create, and start its book."""
        entry = new.entry
        last = None
        if entry.origin != new.writer:
            return "not-authorised"
        if new.renews:
            old = self.find("create", new.renews, entry.branch)
            if old is None or old.rules >= new.rules:
                return "unknown-target"
            if (old.approver, old.above, old.trustees) != (new.approver, new.above, new.trustees):
                return "not-approved"
            last = self.last_applied(old.book, entry)
        if new.proposal:
            proposal = self.find("propose", new.proposal, entry.branch)
            if proposal is None or not proposal.continues or self.create(proposal.book).rules > new.rules:
                return "unknown-target"
            listed = [e for content_id in new.approvals for e in self.accepted[content_id] if e.entry in entry.past]
            approving = {e.entry.origin for e in listed if e.action == "approve" and e.proposal == new.proposal}
            if 2 * len(approving) <= len(self.create(proposal.book).trustees):
                return "not-approved"
            last = self.taken_over(proposal)
        self.extend(last, new)
        return "counted"

    def taken_over(self, proposal: BookEvent) -> BookEvent | None:
        """B7: return the old book's last event at the entry that a takeover proposal continues."""
        writer = self.create(proposal.book).writer
        at = self.resolve(writer, proposal.continues, proposal.entry) if proposal.continues else None
        return self.last_applied(proposal.book, at) if at and at.sound else None

    def judge_approve(self, event: BookEvent, book: BookEvent) -> str:
        """B7: judge an approval."""
        origin = event.entry.origin
        proposal = self.find("propose", event.proposal, event.entry.past)
        if proposal is None or proposal.book != event.book:
            return "unknown-target" if origin in (*book.trustees, book.approver) else "not-authorised"
        return "approve" if origin in (book.trustees if proposal.continues else [book.approver]) else "not-authorised"

    def judge_transaction(self, event: BookEvent, state: State) -> str:
        """B10: judge a transaction."""
        if reason := state.refuse_moves(event):
            return reason
        source = self.resolve(*event.source, event.entry) if event.source else None
        source_reason = self.refuse_source(event, source, state) if event.source else ""
        t = Transaction(event, state, source.content_id if source else "")

        if source_reason == "unknown-target":
            return source_reason
        if event.promise and event.promise not in state.promises:
            return "unknown-promise"
        if earlier := state.refs.get(event.ref):
            same = records.pack([earlier.event.entry.payload]) == records.pack([event.entry.payload])
            return "duplicate" if same else "ref-conflict"
        if event.date <= state.closed or (t.corrects and event.date < t.corrects.event.date):
            return "closed-period"
        if reason := source_reason or state.refuse_reversal(t):
            return reason
        if self.lacks_approval(t, state):
            return "not-approved"
        if any(state.turnover[asset] + units > MAX_TURNOVER for asset, units in t.volume.items()):
            return "overflow"
        broken = state.broken_limits(t)
        if any(limit.refuse for limit in broken):
            return "insufficient"

        self.transactions[event.entry] = t
        return "breach" if broken or any(state.breaks_terms(t, fund, asset) for _, fund, asset in t.sums) else "counted"

    def refuse_source(self, event: BookEvent, source: Entry | None, state: State) -> str:
        """B11: return the reason for refusing a transaction's source, if any."""
        if source is None:
            return "not-seen"
        past = Domain(self.ledger, event.entry)
        if not (source.sound and source.kind == "charity") and not self.is_suitable(event, source, state, past):
            return "unknown-target"
        if source.origin != event.entry.origin and not past.is_backed(source):
            return "not-backed"
        return "already-booked" if source.content_id in state.booked else ""

    def is_suitable(self, event: BookEvent, source: Entry, state: State, past: Domain) -> bool:
        """B11: report whether a transaction may accept an entry as a payment."""

        def matters(t: Transaction) -> bool:
            return self.create(t.event.book).rules <= self.create(event.book).rules and counts(t.event.entry, past)

        payment = self.transactions.get(source)
        if payment is None or payment.event.pays != event.book or not matters(payment):
            return False
        if any(t.corrects is payment and matters(t) for t in self.transactions.values()):
            return False
        income = dict(state.income(event.moves))
        return bool(income) and income == payment.outflow

    def lacks_approval(self, t: Transaction, state: State) -> bool:
        """B13: report whether a transaction needs an approval, and has none."""
        event = t.event
        if all(t.outflow.get(asset, 0) <= units for asset, units in self.create(event.book).above.items()):
            return False
        proposal = state.proposals.get(event.proposal)
        approval = self.find("approve", event.approval, event.entry.past)
        if proposal is None or approval is None or approval.proposal != proposal.id or proposal.id in state.used:
            return True
        return (proposal.type, proposal.target, proposal.moves) != (event.type, event.target, event.moves)

    def verdict(self, event: BookEvent) -> Json:
        """B5: return an event's verdict in the domain."""
        reason = self.reasons[event]
        if reason not in ("unsound", "malformed", "unknown-book", "not-authorised"):
            by_writer = event.action == "create" or event.entry.origin == self.create(event.book).writer
            if by_writer and not counts(event.entry, self.domain):
                reason = "forked"
        return {"class": CLASSES.get(reason, "refused"), "event": event.entry.hash, "reason": reason}

    def report(self, book: str) -> Json:
        """B17: describe an existing book."""
        state = self.state(self.existing[book])
        return {
            "title": self.create(book).title,
            "transactions": len(state.transactions),
            "balances": [
                {"account": cell[0], "fund": cell[1], "units": state.balances[cell], "committed": state.committed[cell]}
                for cell in sorted({*state.balances, *state.committed})
                if state.balances[cell] or state.committed[cell]
            ],
            "promises": dict(state.open),
            "closed": state.closed,
        }
