"""Checks a secret ballot's key and votes, and decrypts their sum (docs/design/spec/secret.md).

The ledger stores Belenios's messages as bytes. This module converts them, and sealed.py checks the proofs.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from itertools import islice
from math import isqrt
from typing import TypeVar

import proofs
import sealed
from ballots import Ballot
from confirmation import Domain, Entry
from events import Event, read_message
from fields import ID, Malformed, integer, list_of, require, text
from primitives import Json, base58, sha256
from sealed import (
    NEUTRAL,
    Ciphertext,
    G,
    Point,
    add,
    compact,
    negative,
    products,
    text_of,
)

T = TypeVar("T")
Ciphertexts = list[Ciphertext]  # question by question: first for the blank vote, then for each option

CERTIFICATE: Json = {
    "context": {"group": text(64), "size": integer(1, 32), "threshold": integer(1, 32), "index": integer(1, 32)},
    "verification": ID,
    "encryption": ID,
}

# Several tallies usually share one key.
read_election = lru_cache(maxsize=256)(sealed.Election)
read_trustees = lru_cache(maxsize=256)(sealed.Trustees)


class Reader:
    """Converts consecutive points and scalars from bytes to Belenios's JSON."""

    def __init__(self, raw: bytes) -> None:
        self.words: Iterator[int] = (int.from_bytes(raw[at : at + 32], "little") for at in range(0, len(raw), 32))

    def point(self) -> str:
        return f"{next(self.words):064x}"

    def proofs(self, number: int) -> list[Json]:
        return [{"challenge": str(next(self.words)), "response": str(next(self.words))} for _ in range(number)]


class Key:
    """The key that the trustees generated."""

    def __init__(self, ballot: Ballot, readies: list[Event], deals: list[Event], offers: list[Event]) -> None:
        """S3: check conditions 2 to 6. Raise Malformed or sealed.Invalid if one fails."""
        self.ballot = ballot
        self.ids = {event.entry.content_id for event in readies + deals + offers}
        prefix = b"pyvnode/key-commit/1\n" + bytes.fromhex(ballot.ledger.network + ballot.id)
        public_key = NEUTRAL
        for number, (offer, deal) in enumerate(zip(offers, deals), 1):
            message = deal.coefexps["message"]
            points = read_message(message, {"coefexps": list_of(32, ID)})["coefexps"]
            sealed.member(read_message(offer.cert["message"], CERTIFICATE)["encryption"])
            require(len(points) == ballot.threshold, "a deal has another number of points")
            require([len(secret) for secret in deal.secrets] == [80] * len(deals), "a deal lacks a secret")
            require(offer.commit == sha256(prefix, bytes([number]), message.encode()).hex(), "a deal was not offered")
            public_key = add(public_key, sealed.point_of(points[0]))

        transcript = {
            "threshold": ballot.threshold,
            "certs": [offer.cert for offer in offers],
            "coefexps": [deal.coefexps for deal in deals],
            "signatures": [deal.signature for deal in deals],
            "verification_keys": [ready.key for ready in readies],
        }
        self.verification_keys = read_trustees(compact([["Pedersen", transcript]]), text_of(public_key)).parts
        self.election = read_election(compact(election_document(ballot, public_key)))
        require(all(ready.election == self.election.hash for ready in readies), "a trustee names another election")

    def read_vote(self, card: str, raw: bytes) -> Ciphertexts:
        """S5: return the content of a sealed vote, or nothing if it has a wrong proof."""
        return check_vote(self.election, card, raw) if len(raw) == self.ballot.definition.sealed_size() else []


def key_of(ballot: Ballot, opening: Event) -> Key | None:
    """S3: return the key that an open record names, if it is valid."""

    def written(action: str, trustee: str) -> list[Event]:
        found = [e for e in ballot.passing(action, opening.entry.past) if e.entry.origin == trustee]
        return sorted(found, key=lambda e: e.entry.seq)

    def before(own: Event, action: str) -> list[Event]:
        return [e for e in written(action, own.entry.origin) if e.entry.seq < own.entry.seq]

    def check(rounds: list[list[Event]]) -> Key | None:
        try:
            return Key(ballot, *rounds)
        except (Malformed, sealed.Invalid):
            return None

    rounds = []
    listed = opening.previous
    for action in ("key-ready", "key-deal", "key-offer"):  # condition 1
        found = []
        for trustee, content_id in zip(ballot.trustees, listed):
            found += [e for e in written(action, trustee) if e.entry.content_id == content_id][:1]
        if not len(found) == len(listed) == len(ballot.trustees) or any(e.previous != found[0].previous for e in found):
            return None
        rounds.append(found)
        listed = found[0].previous

    key = check(rounds)
    if key is None or opening.election != key.election.hash:
        return None
    for ready in rounds[0]:  # condition 7
        if any(complaint.previous == ready.previous for complaint in before(ready, "key-complaint")):
            return None
    for own in (event for events in rounds for event in events):  # condition 8
        for copy in before(own, own.action):
            if copy.entry.content_id in key.ids and check([[copy if e is own else e for e in r] for r in rounds]):
                return None
    return key


def election_document(ballot: Ballot, public_key: Point) -> Json:
    """S4: return the document to which votes are bound."""
    return {
        "version": 1,
        "description": ballot.ledger.network,
        "name": ballot.definition.title,
        "group": "Ed25519",
        "public_key": text_of(public_key),
        "questions": [
            {"answers": q.labels, "blank": True, "min": q.min, "max": q.max, "question": q.text}
            for q in ballot.definition.questions
        ],
        "uuid": base58(bytes.fromhex(ballot.id)),
    }


@lru_cache(maxsize=65536)
def check_vote(election: sealed.Election, card: str, raw: bytes) -> Ciphertexts:
    """S5: check the proofs of a sealed vote that has the right length."""
    reader = Reader(raw)
    vote: Json = {
        "election_uuid": election.uuid,
        "election_hash": election.name,
        "credential": Reader(bytes.fromhex(card)).point(),
        "answers": [
            {
                "choices": [{"alpha": reader.point(), "beta": reader.point()} for _ in range(len(q["answers"]) + 1)],
                "individual_proofs": [reader.proofs(2) for _ in range(len(q["answers"]) + 1)],
                "overall_proof": reader.proofs(q["max"] - q["min"] + 2),
                "blank_proof": reader.proofs(2),
            }
            for q in election.questions
        ],
    }
    vote["signature"] = {"hash": sealed.base64_hash(compact(vote)), "proof": reader.proofs(1)[0]}
    try:
        _, answers = election.check_vote(compact(vote))
    except sealed.Invalid:
        return []
    return [ciphertext for answer in answers for ciphertext in answer]


@dataclass
class Share:
    """S7: a partial decryption whose Belenios proofs are valid."""

    event: Event
    factors: list[Point]
    proved: bool
    own: bool


@dataclass
class Attempt:
    """S7: the result of decrypting with a set of shares. Without totals, it waits or has failed."""

    totals: list[list[int]] = field(default_factory=list)  # of each question: blank, then each option
    failed: bool = False
    settled: Entry | None = None
    sum: str = ""
    close: Entry | None = None
    status: str = ""  # S8: proved, unproved or contradicted
    strict_settled: bool = False  # S9: whether the strict attempt is settled

    def is_ahead_of(self, other: Attempt) -> bool:
        """S8: compare the strict attempt with another."""
        if self.settled and (other.settled is None or self.settled.seq < other.settled.seq):
            return True
        return bool(self.totals) and not other.totals


class Sum:
    """The encrypted sum of a tally."""

    def __init__(self, key: Key, votes: list[tuple[int, Ciphertexts]], close: Entry | None) -> None:
        """S6: add up votes, each with its weight."""
        self.key = key
        self.ballot = key.ballot
        self.close = close
        self.weight = sum(weight for weight, _ in votes)
        self.sizes = [len(q.options) + 1 for q in self.ballot.definition.questions]
        self.ciphertexts = [
            sealed.sum_of([Ciphertext(products((w, vote[i].alpha)), products((w, vote[i].beta))) for w, vote in votes])
            for i in range(sum(self.sizes))
        ]
        texts = [{"alpha": text_of(c.alpha), "beta": text_of(c.beta)} for c in self.ciphertexts]
        self.hash = sha256(compact(self.by_question(texts))).hex()

    def by_question(self, values: list[T]) -> list[list[T]]:
        rest = iter(values)
        return [list(islice(rest, size)) for size in self.sizes]

    @cached_property
    def shares(self) -> list[Share]:
        """S7: the shares of this sum in the whole ledger, in the order of step 3."""
        ballot = self.ballot
        events = [e for e in ballot.passing("count-share", Domain(ballot.ledger)) if e.sum == self.hash]
        events.sort(key=lambda e: (e.trustee, ballot.trustee_number(e.entry.origin), e.entry.seq, e.entry.content_id))
        return [share for share in map(self.read_share, events) if share]

    def read_share(self, event: Event) -> Share | None:
        """S7: check the proofs of a count-share."""
        size = len(self.ciphertexts)
        if event.trustee > len(self.ballot.trustees) or len(event.share) != 96 * size:
            return None
        election = self.key.election
        key = self.key.verification_keys[event.trustee - 1]
        reader = Reader(event.share + event.proof)
        texts = [reader.point() for _ in range(size)]
        message = {"decryption_factors": [texts], "decryption_proofs": [reader.proofs(size)]}
        try:
            [factors] = sealed.check_share(election, key, [self.ciphertexts], message)
        except sealed.Invalid:
            return None

        pairs = [(c.alpha, factor) for c, factor in zip(self.ciphertexts, factors)]
        proved = bool(event.proof) and proofs.is_valid(reader.proofs(1)[0], election, self.hash, event.trustee, key, pairs)
        return Share(event, factors, proved, own=self.ballot.trustee_number(event.entry.origin) == event.trustee)

    def attempt(self, domain: Domain, takes: Callable[[Share], bool]) -> Attempt:
        """S7: decrypt with some of the shares in a domain."""
        shares = [share for share in self.shares if share.event.entry in domain and takes(share)]
        settled = settling_entry(self.ballot, self.close, [s.event for s in shares], domain) if self.close else None
        factors: dict[int, list[Point]] = {}
        for share in shares:
            if len(factors) < self.ballot.threshold and (settled is None or share.event.entry in settled.past):
                factors.setdefault(share.event.trustee, share.factors)
        if len(factors) < self.ballot.threshold:
            return Attempt()

        weights = sealed.weights_at_zero(list(factors))
        totals = []
        for ciphertext, column in zip(self.ciphertexts, zip(*factors.values())):
            total = logarithm(add(ciphertext.beta, negative(products(*zip(weights, column)))), self.weight)
            if total is None:
                return Attempt(failed=True)
            totals.append(total)
        return Attempt(self.by_question(totals), settled=settled, sum=self.hash, close=self.close)


def settling_entry(ballot: Ballot, close: Entry, shares: list[Event], domain: Domain) -> Entry | None:
    """S7, step 2: return the first entry after a close that has enough shares in its past."""
    later = (e for e in ballot.ledger.log(close.origin) if e.sound and e in domain and close.precedes(e))
    return next((e for e in later if len({s.trustee for s in shares if s.entry in e.past}) >= ballot.threshold), None)


def logarithm(point: Point, most: int) -> int | None:
    """Return the n from 0 to most for which the point is n times G, by baby-step giant-step."""
    step = isqrt(most) + 1
    small = {}
    multiple = NEUTRAL
    for n in range(step):
        small[text_of(multiple)] = n
        multiple = add(multiple, G)
    for base in range(0, most + 1, step):
        rest = small.get(text_of(point))
        if rest is not None and base + rest <= most:
            return base + rest
        point = add(point, negative(multiple))
    return None


def decrypt(ballot: Ballot, sums: list[Sum], domain: Domain) -> Attempt:
    """S8, S9: return the attempt that stands, for the sums of one or several tallies."""

    def attempt(takes: Callable[[Share], bool]) -> Attempt:
        attempts = [one.attempt(domain, takes) for one in sums]
        return next((a for a in attempts if a.totals), Attempt(failed=any(a.failed for a in attempts)))

    strict = attempt(lambda share: share.proved)
    standing = strict if ballot.definition.rules >= 5 else attempt(lambda share: True)
    if standing.failed:
        own = attempt(lambda share: share.own)
        standing = strict if own.failed or strict.is_ahead_of(own) else own

    standing.strict_settled = strict.settled is not None
    if standing.totals and not strict.totals:
        standing.status = "unproved"
    elif standing.totals:
        standing.status = "proved" if (strict.sum, strict.totals) == (standing.sum, standing.totals) else "contradicted"
    return standing
