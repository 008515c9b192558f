"""Finds the entries that are sound, backed and confirmed (docs/design/spec/confirmation.md)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from functools import cache
from typing import Any

import records
from primitives import Json, Tree, peer_id


class Branches:
    """A set of entries that contains the branch of each of them, stored as a vector clock.

    Each log is split into strands, which are runs of consecutive entries. A log has one strand
    unless it has forked. The set stores the highest seq that it contains of each strand.
    """

    def __init__(self, parts: Iterable[Branches]) -> None:
        """Make the union of some sets."""
        self.highest: dict[str, int] = {}
        for part in parts:
            for strand, seq in part.highest.items():
                self.highest[strand] = max(seq, self.highest.get(strand, 0))

    def __contains__(self, entry: Entry) -> bool:
        return entry.seq <= self.highest.get(entry.strand, -1)


class Entry:
    """An entry with its branch and its past (C2). Hashes are in hex, and origins are peer IDs."""

    def __init__(self, ledger: Ledger, header: Any, record: Json, disputed: bool) -> None:
        """Link a verify.Entry that has passed the checks of an entry file."""
        self.hash: str = header.hash.hex()
        self.origin = peer_id(header.origin)
        self.seq: int = header.seq
        self.kind: str = header.kind
        self.uuid: str = record["header"]
        self.payload: Json = record["PayLoad"]
        self.content_id = records.content_id(record)
        self.disputed = disputed

        prev = ledger.entries[header.prev.hex()] if self.seq else None
        before = [prev] if prev else []
        cited = [ledger.entries[citation.hash.hex()] for citation in header.seen]
        self.prev: Entry | None = prev
        self.strand: str = prev.strand if prev and ledger.logs[self.origin][prev.strand][-1] is prev else self.hash
        self.branch: Branches = Branches(e.branch for e in before)
        self.branch.highest[self.strand] = self.seq
        self.past: Branches = Branches([self.branch, *(e.past for e in before + cited)])
        # C4: the entries for which this entry, or one that precedes it, vouches if it is a cosigner's.
        self.vouched: Branches = Branches([self.branch, *(e.branch for e in cited), *(e.vouched for e in before)])

        # C3: only a disputed entry can fail these checks.
        self.tree: Tree = Tree(prev.tree if prev else None)
        self.sound: bool = not disputed or (
            (prev.sound if prev else header.prev == bytes(32))
            and header.root == self.tree.root()
            and not any(e.precedes(self) for e in ledger.copies[self.kind, self.content_id])
            and header.is_signed()
        )
        self.tree.append(header.hash)

    def precedes(self, other: Entry) -> bool:
        """Report whether this entry is earlier on the other's branch."""
        return self is not other and self in other.branch

    def place(self) -> tuple[int, str]:
        """Return the key by which the entries of a log are sorted."""
        return self.seq, self.hash


class Ledger:
    """The parties (C1) and the entries of one network."""

    def __init__(self, export: Any, items: Iterable[tuple[Any, Json, bool]]) -> None:
        """Read a checked verify.Export, with the entries that it visited."""
        genesis = export.genesis
        self.network: str = genesis.network.hex()
        self.k: int = genesis.quorum
        self.cosigners = [peer_id(key) for key in genesis.cosigners]
        self.named = {peer_id(key) for key in genesis.members + genesis.cosigners}
        self.accused = {peer_id(a.accused): bool(a.proven) for a in export.evidence}  # whether the evidence was checked
        self.entries: dict[str, Entry] = {}  # by hash, in canonical order
        self.logs: dict[str, dict[str, list[Entry]]] = {}  # by origin and strand
        self.copies: dict[tuple[str, str], list[Entry]] = defaultdict(list)  # by kind and content ID
        for item in items:
            entry = Entry(self, *item)
            self.entries[entry.hash] = entry
            self.logs.setdefault(entry.origin, {}).setdefault(entry.strand, []).append(entry)
            self.copies[entry.kind, entry.content_id].append(entry)

    def log(self, origin: str) -> list[Entry]:
        """Return the entries of an origin, sorted by seq and hash."""
        return sorted((e for strand in self.logs.get(origin, {}).values() for e in strand), key=Entry.place)


class Domain:
    """The past of an entry, or the whole ledger (C2)."""

    def __init__(self, ledger: Ledger, at: Entry | None = None, views: Sequence[Entry] = ()) -> None:
        """Make a domain. Entries that follow one of the views do not vouch in it (V13)."""
        self.ledger = ledger
        self.at = at
        self.tips = cache(self.find_tips)
        self.trunk_end = cache(self.find_trunk_end)
        self.vouched: dict[str, Branches] = {}
        for cosigner in ledger.cosigners:
            heads = self.heads(cosigner, lambda e: e.sound and not any(view.precedes(e) for view in views))
            self.vouched[cosigner] = Branches(head.vouched for head in heads)

    def __contains__(self, entry: Entry) -> bool:
        return self.at is None or entry in self.at.past

    def heads(self, origin: str, passes: Callable[[Entry], bool] = lambda e: e.sound) -> list[Entry]:
        """Return the entries of a log that pass a test, and precede no other that does."""
        last = []
        for strand in self.ledger.logs.get(origin, {}).values():
            if found := next((e for e in reversed(strand) if e in self and passes(e)), None):
                last.append(found)
        return sorted((e for e in last if not any(e.precedes(other) for other in last)), key=Entry.place)

    def backers(self, entry: Entry) -> list[str]:
        """C4: return the cosigners that vouch for an entry."""
        return [cosigner for cosigner, vouched in self.vouched.items() if entry.sound and entry in vouched]

    def is_backed(self, entry: Entry) -> bool:
        """C5: report whether an entry has a quorum of backers."""
        return entry.sound and entry in self and len(self.backers(entry)) >= self.ledger.k

    def states(self) -> dict[str, str]:
        """C6: return the state of each entry, by hash."""
        ledger = self.ledger
        # Backing only grows along a branch, so it is enough to look at each cosigner's last entries.
        known = [[Domain(ledger, head) for head in self.heads(cosigner)] for cosigner in ledger.cosigners]

        def state(entry: Entry) -> str:
            if not entry.sound:
                return "unsound"
            if ledger.k == 0 or not self.is_backed(entry):
                return "recorded"
            confirming = sum(any(past.is_backed(entry) for past in pasts) for pasts in known)
            return "confirmed" if confirming >= ledger.k else "backed"

        return {entry.hash: state(entry) for entry in ledger.entries.values() if entry in self}

    def find_tips(self, origin: str) -> list[Entry]:
        """C7: return the last backed entries of a log."""
        return self.heads(origin, self.is_backed)

    def find_trunk_end(self, origin: str) -> Entry | None:
        """C7: return the last entry of a log's trunk."""
        tips = self.tips(origin)
        end = tips[0] if tips else None
        while end and not all(end in tip.branch for tip in tips):
            end = end.prev
        return end

    def on_trunk(self, entry: Entry) -> bool:
        """C7: report whether an entry is on the trunk of its log."""
        end = self.trunk_end(entry.origin)
        return end is not None and entry in end.branch

    def after_fork(self, entry: Entry) -> bool:
        """C7: report whether an entry follows a fork of which two branches are backed."""
        end = self.trunk_end(entry.origin)
        return len(self.tips(entry.origin)) > 1 and (end is None or end.precedes(entry))

    def alarms(self) -> list[Json]:
        """C8: list each pair of tips."""
        if self.ledger.k == 0:
            return []
        return [
            {
                "origin": origin,
                "a": {"seq": a.seq, "key": a.hash[:32]},
                "b": {"seq": b.seq, "key": b.hash[:32]},
                "cosigners": [cosigner for cosigner in self.backers(a) if cosigner in self.backers(b)],
            }
            for origin in sorted(self.ledger.logs)
            for index, b in enumerate(self.tips(origin))
            for a in self.tips(origin)[:index]
        ]
