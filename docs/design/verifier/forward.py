"""Compares a book with the book of an earlier network that it continues (B16 in docs/design/spec/books.md)."""

from __future__ import annotations

from collections import Counter
from itertools import count

from accounts import MONEY, Cell, State
from book_events import SEQ
from books import Books, counts
from fields import ID, Fields, Malformed, UnknownPeerID, peer


class Note:
    """A forward note."""

    def __init__(self, f: Fields) -> None:
        self.network = f.required("network", ID)
        self.of = f.required("of", ID)
        self.last = (f.required("origin", peer), f.required("seq", SEQ), f.required("hash", ID))


def note_of(books: Books, book: str) -> Note | None:
    """Return a book's forward note, if it has one."""
    for entry in books.ledger.log(books.create(book).writer):
        about = (entry.kind, entry.payload.get("Action"), entry.payload.get("book"))
        if about == ("book-note", "forward", book) and counts(entry, books.domain):
            try:
                return Note(Fields(entry.payload))
            except UnknownPeerID:
                raise
            except Malformed:
                continue
    return None


def lower(label: str) -> str:
    """Apply Unicode's simple mapping to lower case, which keeps the number of characters."""
    return "".join(character.lower()[0] for character in label)


def counterparts(old: State, new: State) -> dict[str, str]:
    """Return the counterpart of each old account and fund in use that has one."""
    first: dict[tuple[str, str], str] = {}  # by asset, which is empty for a fund, and label
    for event in (new.accounts | new.funds).values():
        first.setdefault((event.asset, lower(event.label)), event.id)
    wanted = {e.id: (e.asset, lower(old.labels[e.id])) for e in (old.accounts | old.funds).values() if e.id in old.in_use}
    return {old_id: first[key] for old_id, key in wanted.items() if key in first}


def mismatch(note: Note, earlier: Books, new: State) -> str:
    """Describe the first condition that a new book fails, or return an empty text if it matches."""
    last = earlier.existing.get(note.of)
    if last is None:
        return "the old book does not exist"
    for event, previous in earlier.previous.items():
        if event.action == "create" and previous.book == note.of and event.book in earlier.existing:
            return "the old book has a successor"
    if note.last != (last.entry.origin, last.entry.seq, last.entry.hash):
        return "the note does not name the old book's last entry"

    old = earlier.state(last)
    to = counterparts(old, new)
    if len(set(to.values())) != len(old.in_use):
        return "an account or fund has no counterpart of its own"
    for a in old.accounts.values():
        if a.id in to and (a.kind, a.limit) != (new.kind(to[a.id]), new.accounts[to[a.id]].limit):
            return "an account has another class or limit"

    opened: Counter[Cell] = Counter()
    for number in count(1):
        opening = new.refs.get("opening" if number == 1 else f"opening-{number}")
        if opening is None or opening.event.type != "opening":
            break
        if opening in new.reversed:
            return "an opening is reversed"
        opened.update(opening.changes)

    carried = {
        (to.get(account, ""), to.get(fund, "")): units
        for (account, fund), units in old.balances.items()
        if units and old.kind(account) in (*MONEY, "payable")
    }
    if carried != {cell: units for cell, units in opened.items() if units and new.kind(cell[0]) != "equity"}:
        return "the opening balances are not the old balances"

    promises = [(p.action, p.asset, p.due, p.donor, p.amount, p.fund, p.account) for p in new.promises.values()]
    for p in old.promises.values():
        if p.fund not in to or (p.account and p.account not in to):
            continue  # its fund or account is retired
        wanted = (p.action, p.asset, p.due, p.donor, old.open[p.id], to.get(p.fund, ""), to.get(p.account, ""))
        if wanted in promises:
            promises.remove(wanted)
        elif old.open[p.id]:
            return "an open promise is missing"
    return "a closed period is open again" if new.closed < old.closed else ""
