"""Hashes, signatures, peer IDs and Merkle trees (docs/design/formats/ledger.md)."""

from __future__ import annotations

import hashlib
import json
import re
from functools import lru_cache
from typing import Any

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from sealed import NEUTRAL, D, G, P, Point, Q, products, same

BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
PEER_ID = bytes.fromhex("002408011220")  # the 32-byte key follows

Json = dict[str, Any]


def sha256(*parts: bytes) -> bytes:
    """Hash the concatenation of the parts."""
    return hashlib.sha256(b"".join(parts)).digest()


def canonical(value: object) -> bytes:
    """Encode RFC 8785 JSON. Objects must have ASCII names, and numbers must be integers."""
    return json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":")).encode()


def digest_of(document: Json) -> str:
    """Return the digest of a result document or a summary."""
    return sha256(canonical(document)).hex()


def point(encoded: bytes) -> Point | None:
    """Decode a point of the curve. As in ZIP 215, the encoding need not be canonical."""
    odd, y = divmod(int.from_bytes(encoded, "little"), 2**255)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    if x * x % P != square:
        return None
    if x & 1 != odd:
        x = -x % P
    return x, y % P, 1, x * y % P


@lru_cache(maxsize=4096)
def is_strong_key(key: bytes) -> bool:
    """Report whether a key canonically encodes a point that is not of small order."""
    found = point(key)
    is_canonical = int.from_bytes(key, "little") % 2**255 < P
    return is_canonical and found is not None and not same(products((8, found)), NEUTRAL)


def signed_with_cofactor(key: bytes, message: bytes, signature: bytes) -> bool:
    """Check the equation of ZIP 215, which accepts some signatures that libraries refuse."""
    a = point(key)
    r = point(signature[:32])
    s = int.from_bytes(signature[32:], "little")
    if a is None or r is None or s >= Q:
        return False
    k = int.from_bytes(hashlib.sha512(signature[:32] + key + message).digest(), "little") % Q
    return same(products((8 * s, G)), products((8, r), (8 * k, a)))


@lru_cache(maxsize=4096)
def signed(key: bytes, message: bytes, signature: bytes) -> bool:
    """Report whether a key signed a message."""
    try:
        Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
    except (InvalidSignature, ValueError):
        return len(signature) == 64 and signed_with_cofactor(key, message, signature)
    return True


def base58(raw: bytes) -> str:
    """Encode bytes with Bitcoin's alphabet."""
    n = int.from_bytes(raw, "big")
    text = ""
    while n:
        n, digit = divmod(n, 58)
        text = BASE58[digit] + text
    return "1" * (len(raw) - len(raw.lstrip(b"\0"))) + text


@lru_cache(maxsize=1024)
def peer_id(key: bytes) -> str:
    """Return the text of a key's peer ID. These texts sort like their keys."""
    return base58(PEER_ID + key)


@lru_cache(maxsize=1024)
def peer_key(text: str) -> bytes | None:
    """Return the key in a peer ID, or None if the text is not one."""
    if not re.fullmatch(f"[{BASE58}]{{52}}", text):
        return None
    n: int = sum(58**i * BASE58.index(c) for i, c in enumerate(reversed(text)))
    key = (n % 2**256).to_bytes(32, "big")
    return key if peer_id(key) == text else None


def node(left: bytes, right: bytes) -> bytes:
    """Hash an inner node of a Merkle tree."""
    return sha256(b"\1", left, right)


class Tree:
    """An RFC 6962 tree that grows by a leaf at a time."""

    def __init__(self, start: Tree | None = None) -> None:
        """Start an empty tree, or a copy of another."""
        self.size: int = start.size if start else 0
        self.peaks: list[bytes] = list(start.peaks) if start else []  # roots of the perfect subtrees, largest first

    def append(self, leaf: bytes) -> None:
        """Add the hash of a leaf."""
        n = self.size
        while n & 1:
            leaf = node(self.peaks.pop(), leaf)
            n >>= 1
        self.peaks.append(leaf)
        self.size += 1

    def root(self) -> bytes:
        """Return the root hash."""
        if not self.peaks:
            return sha256()
        root = self.peaks[-1]
        for peak in self.peaks[-2::-1]:
            root = node(peak, root)
        return root
