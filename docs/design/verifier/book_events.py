"""Reads the records of kind book (docs/design/spec/books.md)."""

from __future__ import annotations

from datetime import date, timedelta
from typing import NamedTuple
from uuid import UUID

from confirmation import Entry
from fields import (
    ASSET,
    FLAG,
    ID,
    NO_PEER,
    UNITS,
    Fields,
    Malformed,
    dict_of,
    integer,
    matching,
    peer,
    require,
    text,
)

# B1
AMOUNTS = dict_of(64, ASSET, integer(0, 10**15))
SEQ = integer(0, 2**48 - 1)


class Limit(NamedTuple):
    least: int = 0
    refuse: int = 0


class Move(NamedTuple):
    source: str
    to: str
    fund: str
    amount: int


def read_date(value: object) -> str:
    found = matching("[0-9]{4}-[0-9]{2}-[0-9]{2}")(value)
    try:
        date.fromisoformat(found)
    except ValueError:
        raise Malformed("a date does not exist") from None
    return found


def read_limit(value: object) -> Limit:
    f = Fields(value)
    return Limit(f.optional("least", integer(-(10**15), 10**15), 0), f.optional("refuse", FLAG, 0))


def read_move(value: object) -> Move:
    f = Fields(value)
    move = Move(f.required("from", ID), f.required("to", ID), f.required("fund", ID), f.required("amount", UNITS))
    require(move.source != move.to, "a move stays in one account")
    return move


class Position:
    """B1: a reference to an entry of a given log."""

    def __init__(self, value: object) -> None:
        f = Fields(value)
        self.seq = f.required("seq", SEQ)
        self.key = f.required("hash", ID)[:32]


class Terms:
    """B2: the terms of a fund."""

    def __init__(self, value: object) -> None:
        f = Fields(value)
        self.categories = f.items("categories", 64, text(500, 1))
        self.purposes = f.items("purposes", 64, text(500, 1))
        self.budget = AMOUNTS(f.values.get("budget", {}))
        self.administration = f.optional("administration", text(500), "")
        self.cap = f.items("cap", 2, integer(0, 2**30))
        if self.administration or self.cap:
            require(self.administration and len(self.cap) == 2 and self.cap[1] > 0, "cap does not fit administration")


class BookEvent:
    """An entry of kind book. Only a well-formed one has the attributes of its action."""

    def __init__(self, entry: Entry) -> None:
        self.entry = entry
        self.id = entry.content_id
        self.continues: Position | None = None  # only in a takeover proposal
        self.account = ""
        self.asset = ""
        self.donor = ""
        self.error: Malformed | None = None
        try:
            self.read(Fields(entry.payload))
        except Malformed as error:
            self.error = error

    def read(self, f: Fields) -> None:
        """B2: read the action and its fields."""
        self.action = action = f.required("Action", text(128))
        self.book = self.id if action == "create" else f.required("book", ID)
        if action in ("account", "fund", "rename"):
            self.label = f.required("label", text(500))
        if action in ("post", "assert", "close-period"):
            self.date = f.required("date", read_date)

        if action == "create":
            self.read_create(f)
        elif action == "account":
            self.read_account(f)
        elif action == "fund":
            f.optional("purpose", text(4000), "")
            f.optional("restricted", FLAG, 0)
            self.terms = Terms(f.values.get("terms", {}))
        elif action in ("rename", "retire"):
            self.of = f.required("of", ID)
        elif action == "post":
            self.read_transaction(f)
        elif action in ("pledge", "commit"):
            self.read_promise(f)
        elif action == "release":
            self.promise = f.required("promise", ID)
        elif action == "propose" and "continues" in f:
            self.continues = f.required("continues", Position)
        elif action == "propose":
            self.read_shape(f)
        elif action == "approve":
            self.proposal = f.required("proposal", ID)
        elif action == "assert":
            self.account = f.required("account", ID)
            f.required("amount", integer(-(2**62), 2**62))
        elif action == "close-period":
            require(self.date <= day_of(UUID(self.entry.uuid)).isoformat(), "a period is closed before its end")
        else:
            raise Malformed("the action is unknown")

    def read_create(self, f: Fields) -> None:
        self.rules = f.rules(newest=2)
        f.optional("book", ID, "")
        self.writer = f.required("writer", peer)
        self.title = f.required("title", text(500))
        self.trustees = f.items("trustees", 64, peer, distinct=True)
        self.approver = f.optional("approver", peer, NO_PEER)
        self.above = AMOUNTS(f.values.get("above", {}))
        self.proposal = f.optional("proposal", ID, "")
        self.approvals = f.items("approvals", 64, ID)
        self.renews = f.optional("renews", ID, "") if self.rules >= 2 else ""
        require(self.approver != self.writer, "the writer is the approver")
        require((self.approver != NO_PEER) == bool(self.above), "approver and above go together")
        require(bool(self.proposal) == bool(self.approvals), "proposal and approvals go together")
        require(not (self.proposal and self.renews), "proposal and renews exclude each other")

    def read_account(self, f: Fields) -> None:
        self.asset = f.required("asset", ASSET)
        self.kind = f.required("class", matching("holding|income|spending|payable|equity|liability|receivable"))
        self.limit = f.optional("limit", read_limit, Limit())
        self.exceptions = dict_of(64, ID, read_limit)(f.values.get("except", {}))
        require(self.kind == "holding" or not ("limit" in f or "except" in f), "only a holding account has limits")

    def read_promise(self, f: Fields) -> None:
        self.fund = f.required("fund", ID)
        self.amount = f.required("amount", UNITS)
        self.due = f.optional("due", read_date, "")
        if self.action == "commit":
            self.account = f.required("account", ID)
        else:
            self.asset = f.required("asset", ASSET)
            self.donor = f.optional("donor", text(500), "")
            f.items("commits", 32, ID)

    def read_transaction(self, f: Fields) -> None:
        self.read_shape(f)
        self.ref = f.required("ref", text(128))
        self.promise = f.optional("promise", ID, "")
        self.proposal = f.optional("proposal", ID, "")
        self.approval = f.optional("approval", ID, "")
        self.pays = f.optional("pays", ID, "")
        self.source = f.optional("source", lambda v: (Fields(v).required("origin", peer), Position(v)), None)
        self.category = f.optional("category", text(500), "")
        self.purpose = f.optional("purpose", text(500), "")
        f.optional("donor", text(500), "")
        f.optional("recipient", text(500), "")
        f.items("commits", 32, ID)
        require(f.optional("rate", text(128), "") or self.type != "exchange", "an exchange has no rate")

    def read_shape(self, f: Fields) -> None:
        """B3: read the fields that a transaction shares with its proposal."""
        types = "donation|in-kind|payment|fee|transfer|opening|refund|exchange|fund-change|correction"
        self.type = f.required("type", matching(types))
        self.moves = f.items("moves", 32, read_move)
        self.target = f.optional("target", ID, "")
        require(bool(self.moves) == (self.type != "correction"), "moves do not fit the type")
        require(bool(self.target) == (self.type in ("correction", "refund")), "target does not fit the type")
        if self.type in ("exchange", "fund-change"):
            require(len(self.moves) == 2, "the type needs two moves")
            a, b = self.moves
            if self.type == "exchange":
                require(a.fund == b.fund and a.to != b.source, "the moves are not an exchange")
            else:
                require(a.fund != b.fund and a.to == b.source and a.amount == b.amount, "the moves are not a change of fund")


def day_of(header: UUID) -> date:
    """B2: return the day of a record's header. A version 1 UUID counts steps of 100 nanoseconds."""
    return date(1582, 10, 15) + timedelta(microseconds=header.time // 10) if header.version == 1 else date.min
