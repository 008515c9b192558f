"""Checks the share proofs in UUID.proofs.json, without which an archive does not prove its totals."""

import json
from typing import Any

import sealed
from sealed import Count, Election, G, Invalid, Point, beside, need

MAX_FILE = 64 << 20  # bytes


def is_valid(
    proof: object, election: Election, sum_hash: str, trustee: int, key: tuple[str, Point], pairs: list[tuple[Point, Point]]
) -> bool:
    """Check a share proof, given the trustee's verification key, and each alpha with its factor."""
    factors = ",".join(sealed.text_of(factor) for _, factor in pairs)
    prefix = f"pyvnode/share-proof/1|{election.name}|{trustee}|{key[0]}|{sum_hash}|{factors}|"
    try:
        return sealed.knows(prefix, proof, (G, key[1]), *pairs)
    except Invalid:
        return False


def check_share(count: Count, share: dict[str, Any]) -> list[list[Point]]:
    """Verify one trustee's share proof, and return its decryption factors by question."""
    number, texts = share["trustee"], share["factors"]
    need(type(number) is int and 1 <= number <= count.trustees, "a share proof names an unknown trustee")
    key = count.parts[number - 1]
    alphas = [c.alpha for question in count.sums for c in question]
    factors = [sealed.factor_of(alpha, text) for alpha, text in beside(alphas, texts)]

    valid = is_valid(share["proof"], count.election, count.sum, number, key, list(beside(alphas, factors)))
    need(valid, f"the share proof of trustee {number} is invalid")
    rest = iter(factors)
    return [[next(rest) for _ in question] for question in count.sums]


def read_shares(count: Count, raw: bytes) -> dict[int, list[list[Point]]]:
    """Return the verified factors in a proofs file, by trustee."""
    need(len(raw) <= MAX_FILE, "the proofs file is too long")
    shares: dict[int, list[list[Point]]] = {}
    try:
        found = json.loads(raw)
        need(found["format"] == 1, "the proofs file has an unknown format")
        for share in found["shares"]:
            need(share["trustee"] not in shares, "the proofs file lists a trustee twice")
            shares[share["trustee"]] = check_share(count, share)
    except (KeyError, TypeError, ValueError, RecursionError) as error:
        message = f"the proofs file is malformed: {type(error).__name__} {error}"
        raise Invalid(message) from None
    return shares


def proves(count: Count, raw: bytes) -> bool:
    """Report whether a proofs file has enough shares. Raise Invalid if one is wrong, or they yield other totals."""
    shares = read_shares(count, raw)
    if len(shares) < count.threshold:
        return False
    try:
        sealed.check_totals(count.sums, shares, count.totals)
    except Invalid as error:
        message = f"the totals are contradicted by the proved shares: {error}"
        raise Invalid(message) from None
    return True
