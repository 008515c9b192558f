"""The state of a book, and the rules that need only that state (docs/design/spec/books.md)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from itertools import product

from book_events import BookEvent, Limit, Move

MAX_TURNOVER = 2**63 - 1
GIFTS = ("donation", "in-kind")
MONEY = ("holding", "liability", "receivable")

# B9: the classes from which and to which a move may go.
TRANSFER = set(product(MONEY, MONEY))
DEBT = TRANSFER - {("holding", "holding")}
EARN = set(product(["income"], MONEY))
REPAY = set(product(MONEY, ["income"]))
SPEND = set(product(MONEY, ["spending"]))
ALLOWED = {
    "donation": EARN | SPEND | DEBT,
    "in-kind": EARN | SPEND | DEBT,
    "payment": SPEND | DEBT | {("payable", "spending"), *product(MONEY, ["payable"])},
    "fee": SPEND,
    "transfer": TRANSFER,
    "refund": REPAY | set(product(["spending"], MONEY)),
}

Cell = tuple[str, str]  # an account and a fund


class State:
    """B4: the state of a book. The methods named refuse return a reason, or an empty text."""

    def __init__(self) -> None:
        self.accounts: dict[str, BookEvent] = {}
        self.funds: dict[str, BookEvent] = {}
        self.labels: dict[str, str] = {}  # of accounts and funds
        self.in_use: set[str] = set()  # accounts and funds
        self.balances: Counter[Cell] = Counter()
        self.committed: Counter[Cell] = Counter()
        self.turnover: Counter[str] = Counter()
        self.sums: Counter[tuple[str, str, str]] = Counter()  # B15: by name, fund and asset
        self.promises: dict[str, BookEvent] = {}
        self.open: Counter[str] = Counter()  # by promise
        self.released: set[str] = set()
        self.proposals: dict[str, BookEvent] = {}
        self.used: set[str] = set()
        self.transactions: dict[str, Transaction] = {}
        self.refs: dict[str, Transaction] = {}
        self.reversed: set[Transaction] = set()
        self.refunded: dict[Transaction, Counter[str]] = {}  # by asset
        self.booked: set[str] = set()
        self.closed = ""

    def has_account(self, account: str) -> bool:
        return account in self.accounts and account in self.in_use

    def has_fund(self, fund: str) -> bool:
        return fund in self.funds and fund in self.in_use

    def kind(self, account: str) -> str:
        return self.accounts[account].kind

    def limit(self, cell: Cell) -> Limit:
        account, fund = cell
        return self.accounts[account].exceptions.get(fund, self.accounts[account].limit)

    def volume(self, moves: Iterable[Move]) -> Counter[str]:
        """Add up moves by asset."""
        total: Counter[str] = Counter()
        for move in moves:
            total[self.accounts[move.to].asset] += move.amount
        return total

    def income(self, moves: list[Move]) -> Counter[str]:
        return self.volume(move for move in moves if self.kind(move.source) == "income")

    def holdings(self, cells: Counter[Cell], only_fund: str = "") -> Counter[str]:
        """Add up the holding cells by asset."""
        total: Counter[str] = Counter()
        for (account, fund), units in cells.items():
            if self.kind(account) == "holding" and only_fund in ("", fund):
                total[self.accounts[account].asset] += units
        return total

    def refuse(self, event: BookEvent) -> str:
        """B8: check an event of the writer that is no transaction."""
        action = event.action
        if action == "account" and not all(map(self.has_fund, event.exceptions)):
            return "unknown-fund"
        if action == "rename" and event.of not in self.labels:
            return "unknown-account"
        if action == "retire":
            return self.refuse_retire(event.of)
        if action == "pledge" and not self.has_fund(event.fund):
            return "unknown-fund"
        if action == "commit":
            return self.refuse_commit(event)
        if action == "release" and event.promise not in self.promises:
            return "unknown-promise"
        if action == "propose":
            return self.refuse_moves(event)
        if action == "assert" and event.account not in self.accounts:
            return "unknown-account"
        return ""

    def refuse_retire(self, of: str) -> str:
        cells = [cell for cell, units in self.balances.items() if units and of in cell]
        if of not in self.in_use or (of in self.accounts and cells):
            return "unknown-account"
        has_debt = any(self.kind(account) in ("liability", "receivable") for account, _ in cells)
        return "unknown-fund" if has_debt or any(self.holdings(self.balances, of).values()) else ""

    def refuse_commit(self, event: BookEvent) -> str:
        if not self.has_account(event.account) or self.kind(event.account) != "holding":
            return "unknown-account"
        if not self.has_fund(event.fund):
            return "unknown-fund"
        if self.turnover[self.accounts[event.account].asset] + event.amount > MAX_TURNOVER:
            return "overflow"
        cell = (event.account, event.fund)
        limit = self.limit(cell)
        free = self.balances[cell] - self.committed[cell]
        return "insufficient" if limit.refuse and free - event.amount < limit.least else ""

    def refuse_moves(self, event: BookEvent) -> str:
        """B9: check the accounts, funds and target of a transaction or proposal."""
        target = self.transactions[event.target].event if event.target in self.transactions else None
        moves = target.moves if target and event.type == "correction" else event.moves
        if not all(self.allows(event.type, position, move) for position, move in enumerate(moves)):
            return "unknown-account"
        if target and event.type == "refund":
            income = {move.source for move in target.moves if self.kind(move.source) == "income"}
            if target.type in GIFTS and any(move.to not in income for move in moves):
                return "unknown-account"
            if target.type == "payment" and any(self.kind(move.source) != "spending" for move in moves):
                return "unknown-account"
        if (event.type in GIFTS and not self.income(moves)) or (event.type == "exchange" and len(self.volume(moves)) == 1):
            return "unknown-account"
        if not all(self.has_fund(move.fund) for move in moves):
            return "unknown-fund"
        return "unknown-target" if event.target and not target else ""

    def allows(self, transaction_type: str, position: int, move: Move) -> bool:
        """B9: check the two accounts of a move."""
        if not (self.has_account(move.source) and self.has_account(move.to)):
            return False
        if self.accounts[move.source].asset != self.accounts[move.to].asset:
            return False
        classes = (self.kind(move.source), self.kind(move.to))
        if transaction_type in ("exchange", "fund-change"):
            return classes == [("holding", "equity"), ("equity", "holding")][position]
        if transaction_type == "opening":
            return "equity" in classes
        return transaction_type == "correction" or classes in ALLOWED[transaction_type]

    def refuse_reversal(self, t: Transaction) -> str:
        """B12: check a correction or a refund against its target."""
        if t.target is None:
            return ""
        target = t.target.event
        refunded = self.refunded[t.target]
        if t.corrects:
            if target.type == "correction" or any(refunded.values()):
                return "not-reversible"
            return "already-reversed" if t.target in self.reversed else ""

        if t.target in self.reversed or target.type not in (*GIFTS, "payment"):
            return "not-refundable"
        spent = self.volume(move for move in target.moves if self.kind(move.to) == "spending")
        most = spent if target.type == "payment" else self.income(target.moves)
        return "exceeds-gift" if any(refunded[asset] + units > most[asset] for asset, units in t.volume.items()) else ""

    def broken_limits(self, t: Transaction) -> list[Limit]:
        """B14: return the limits that a transaction breaks."""
        promise = self.promises.get(t.event.promise)
        broken = []
        for cell, change in t.changes.items():
            if change < 0 and self.kind(cell[0]) == "holding":
                limit = self.limit(cell)
                settled = t.settles if promise and cell == (promise.account, promise.fund) else 0
                reserved = self.committed[cell] - settled if limit.refuse else 0
                if self.balances[cell] + change - reserved < limit.least:
                    broken.append(limit)
        return broken

    def breaks_terms(self, t: Transaction, fund: str, asset: str) -> bool:
        """B15: report whether a transaction breaks a fund's terms in one asset."""
        terms = self.funds[fund].terms
        change = {name: t.sums[name, fund, asset] for name in ("spent", "administration", "base")}
        total = {name: self.sums[name, fund, asset] + units for name, units in change.items()}
        if change["spent"] > 0 and not t.corrects:
            if terms.categories and t.event.category not in terms.categories and not self.is_administration(t.event, fund):
                return True
            if terms.purposes and t.event.purpose not in terms.purposes:
                return True
        if change["spent"] > 0 and asset in terms.budget and total["spent"] > terms.budget[asset]:
            return True
        return (
            (change["administration"] > 0 or change["base"] < 0)
            and total["administration"] > 0
            and total["administration"] * terms.cap[1] > total["base"] * terms.cap[0]
        )

    def is_administration(self, event: BookEvent, fund: str) -> bool:
        return event.category != "" and event.category == self.funds[fund].terms.administration

    def change_open(self, promise_id: str, units: int) -> None:
        """Change the open amount of a promise, if there is one that is not released."""
        promise = self.promises.get(promise_id)
        if promise and promise_id not in self.released:
            self.open[promise_id] += units
            if promise.action == "commit":
                self.committed[promise.account, promise.fund] += units

    def apply(self, event: BookEvent) -> None:
        """B6, B8: apply an accepted event of the writer that is no transaction."""
        action = event.action
        if action == "create":
            self.proposals.clear()
            self.used.clear()
        elif action in ("account", "fund"):
            (self.accounts if action == "account" else self.funds)[event.id] = event
            self.labels[event.id] = event.label
            self.in_use.add(event.id)
        elif action == "rename":
            self.labels[event.of] = event.label
        elif action == "retire":
            self.in_use.remove(event.of)
        elif action in ("pledge", "commit"):
            self.promises[event.id] = event
            self.change_open(event.id, event.amount)
            if action == "commit":
                self.turnover[self.accounts[event.account].asset] += event.amount
        elif action == "release":
            self.change_open(event.promise, -self.open[event.promise])
            self.released.add(event.promise)
        elif action == "propose":
            self.proposals[event.id] = event
        elif action == "close-period":
            self.closed = max(self.closed, event.date)

    def post(self, t: Transaction) -> None:
        """B10 to B15: apply an accepted transaction. Counter.update adds to the amounts."""
        self.transactions[t.event.id] = t
        self.refs[t.event.ref] = t
        self.refunded[t] = Counter()
        self.balances.update(t.changes)
        self.turnover.update(t.volume)
        self.sums.update(t.sums)
        self.booked.add(t.source)
        self.used.add(t.event.proposal)
        self.change_open(t.event.promise, -t.settles)

        if old := t.corrects:
            self.reversed.add(old)
            self.booked.discard(old.source)
            self.change_open(old.event.promise, old.settles)
            if old.target:
                self.refunded[old.target].subtract(old.volume)
        elif t.target:
            self.refunded[t.target].update(t.volume)


class Transaction:
    """B10: the effects of a transaction that passes B9."""

    def __init__(self, event: BookEvent, state: State, source: str) -> None:
        self.event = event
        self.source = source  # its content ID, or an empty text
        self.target: Transaction | None = state.transactions.get(event.target)
        self.corrects: Transaction | None = self.target if event.type == "correction" else None
        self.volume: Counter[str] = self.corrects.volume if self.corrects else state.volume(event.moves)
        self.changes: Counter[Cell] = Counter()
        self.sums: Counter[tuple[str, str, str]] = Counter()  # the changes to State.sums
        if self.corrects:
            self.changes.subtract(self.corrects.changes)
            self.sums.subtract(self.corrects.sums)
        for move in event.moves:
            self.changes[move.source, move.fund] -= move.amount
            self.changes[move.to, move.fund] += move.amount
            self.add_to_sums(move, state)
        self.outflow = {asset: -units for asset, units in state.holdings(self.changes).items() if units < 0}

        self.settles = 0  # B14
        if promise := state.promises.get(event.promise):
            if promise.action == "pledge":
                flow = state.holdings(self.changes, promise.fund)[promise.asset]
            else:
                flow = -self.changes[promise.account, promise.fund]
            self.settles = max(0, min(flow, state.open[promise.id]))

    def add_to_sums(self, move: Move, state: State) -> None:
        """B15: note how a move changes its fund's sums."""
        source = state.kind(move.source)
        to = state.kind(move.to)
        asset = state.accounts[move.to].asset
        opening = self.event.type == "opening"
        if to == "spending":
            self.sums["spent", move.fund, asset] += move.amount
            if state.is_administration(self.event, move.fund):
                self.sums["administration", move.fund, asset] += move.amount
        elif source == "spending":
            self.sums["spent", move.fund, asset] -= move.amount
        elif (source, to) in EARN or (opening and to == "holding"):
            self.sums["base", move.fund, asset] += move.amount
        elif (source, to) in REPAY or (opening and source == "holding"):
            self.sums["base", move.fund, asset] -= move.amount
