#!/usr/bin/env python3
"""Checks what a pyvnode ledger hands out, without any of pyvnode's own code.

    verify.py recount FILE [--json] [--at HASH]     every ballot, meeting and book of a whole ledger, and the signed results
    verify.py receipt FILE --genesis GENESIS        one record, as text or JSON, and by when it existed
    verify.py receipt FILE --genesis GENESIS --content FILE
                                                    the same, and that a file is the one that the record notarises
    verify.py export FILE                           a whole ledger, from "pyvnode export --raw"
    verify.py certificate FILE --genesis GENESIS    the result of an election
    verify.py count FILE --require-proof --genesis GENESIS --certificate FILE
                                                    the count of a secret ballot, from "pyvnode election export --as belenios"
    verify.py outcome FILE --result FILE [--blt FILE]…
                                                    who is elected, from a whole ledger and a result document
    verify.py summary FILE --result FILE [--blt FILE]…
                                                    attendance, valid items and outcomes of a meeting, from a whole ledger and its summary

Only recount counts a ledger's votes: outcome and summary take the totals from the document that they are given,
and count adds up the votes in the archive of a secret ballot.

GENESIS is a genesis document, or the chain of handovers (handovers.json) of a network whose parties changed.
A JSON receipt includes its chain, so it can also be its own GENESIS.

It is written from docs/design/formats.md and docs/design/spec/. It needs Python 3.15 or newer and
the package "cryptography". The exit code is 0 if all holds, 4 if something does not, 2 for a wrong call and
1 if a file cannot be read.
"""

import argparse
import base64
import codecs
import hashlib
import json
import re
import sys
from collections import namedtuple
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import BinaryIO, Optional

import caveats
import events
import existence
import limits
import notary
import outcomes
import proofs
import records
import recount
import sealed
import stated
from confirmation import Ledger
from definitions import Definition
from fields import Fields, Malformed
from primitives import PEER_ID, Tree, canonical, is_strong_key, node, peer_id, peer_key, sha256, signed
from records import MAX_RECORD, is_digest, python_repr

MAX_ENTRY = 65536
MAX_SEQ = 2**48  # every sequence number is below it
MAX_HEIGHT = 2**56
MAX_GENESIS = 262144
MAX_ITEM = 139265  # of an entry file, with its kind
MAX_RECEIPT = 157013
MAX_CHECKPOINT = 65536
MAX_CERTIFICATE = 16 << 20
MAX_CHAIN = 16 << 20
MAX_RECEIPT_FILE = 2 * (MAX_RECEIPT + MAX_CHAIN)  # in JSON
MAX_SIGHTINGS = 100
MAX_PATH = 64
# Tells a JSON receipt from a genesis document or a chain, even if it is cut off.
JSON_RECEIPT = re.compile(rb'"receipt"\s*:\s*"|"handovers"\s*:\s*\{')


class Fault(Exception):
    """What does not hold. The reason is one word for programs, the text is for people."""

    def __init__(self, reason, text):
        super().__init__(text)
        self.reason = reason


def need(holds, reason, text):
    if not holds:
        raise Fault(reason, text)


def unbase64(text, reason):
    """Bytes from base64 in its one form: with padding, unused bits zero."""
    try:
        raw = base64.b64decode(text, validate=True)
    except ValueError:
        raw = None
    need(raw is not None and base64.b64encode(raw) == text, reason, "bytes are not in the one form of base64")
    return raw


# --- Genesis document -------------------------------------------------------------------------------------

KIND = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,63}")


def key_of(text):
    """The key of a peer ID that a genesis document lists."""
    key = peer_key(text)
    need(key, "genesis", f"{text!r} is not a peer ID")
    need(is_strong_key(key), "genesis", f"anybody could sign for {text}")
    return key


def parse_json(raw, reason):
    """JSON that all readers take in one way."""
    def once(pairs):
        need(len(dict(pairs)) == len(pairs), reason, "a JSON object has one name twice")
        return dict(pairs)

    def whole(text):
        need(text != "-0" and len(text) <= 20, reason, f"{text[:20]} is not a whole number of ours")
        return int(text)

    def refuse(text):
        raise Fault(reason, f"{text[:20]} is not a whole number")

    try:
        found = json.loads(raw.decode(), object_pairs_hook=once, parse_int=whole, parse_float=refuse, parse_constant=refuse)
        json.dumps(found, ensure_ascii=False).encode()  # fails for half a surrogate pair
    except (ValueError, RecursionError) as e:
        raise Fault(reason, f"this is not JSON in UTF-8: {e}") from None
    need(isinstance(found, dict), reason, "this is not a JSON object")
    return found


def is_number(most):
    return lambda v: type(v) is int and 0 <= v <= most


def is_text(v):
    return isinstance(v, str) and 1 <= len(v.encode()) <= 128


def is_party(v):
    """Nothing in a party's name is unseen, or changes how the rest is seen."""
    return is_text(v) and v == v.strip() and not re.search(r"[\0-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff]", v)


def is_kind(v):
    return isinstance(v, str) and KIND.fullmatch(v) is not None


def is_list(v):
    return isinstance(v, list) and all(isinstance(one, str) for one in v) and len(set(v)) == len(v)


def is_parties(v):
    return is_list(v) and len(v) <= 1024


def is_dict(key, value):
    return lambda v: isinstance(v, dict) and all(key(k) and value(w) for k, w in v.items())


GENESIS = {  # of each field, what it is when it is left out, and what may stand there
    "pyvnode_genesis": (None, lambda v: type(v) is int and v == 1),
    "name": (None, is_text),
    "nonce": (None, lambda v: isinstance(v, str) and re.fullmatch("[0-9a-f]{32}", v)),
    "open": (False, lambda v: isinstance(v, bool)),
    "private": (False, lambda v: isinstance(v, bool)),
    "origin_bits": (0, is_number(48)),
    "members": ([], is_parties),
    "cosigners": ([], is_parties),
    "quorum": (0, is_number(1024)),
    "parties": ({}, is_dict(is_text, is_party)),
    "max_hops": (0, is_number(16)),
    "max_record": (0, is_number(MAX_RECORD)),
    "strength": (0, is_number(10)),
    "kind_strength": ({}, is_dict(is_kind, is_number(10))),
    "private_kinds": ([], lambda v: is_list(v) and all(map(is_kind, v))),
    "predecessor": ({}, lambda v: is_dict(is_text, is_digest)(v) and v.keys() == {"network", "digest"} and "0" * 64 not in v.values()),
}


class Genesis:
    """The rules of a network. The hash of the exact bytes is its identity."""

    def __init__(self, raw):
        need(len(raw) <= MAX_GENESIS, "genesis", "the genesis document is too long")
        doc = parse_json(raw, "genesis")
        need(doc.keys() <= GENESIS.keys(), "genesis", f"unknown fields: {', '.join(map(repr, doc.keys() - GENESIS.keys()))}")
        for name, (missing, good) in GENESIS.items():
            need(good(doc[name]) if name in doc else missing is not None, "genesis", f"the field {name} is missing, or not as it may be")
            setattr(self, name, doc.get(name, missing))
        self.network = sha256(raw)
        self.chain = [self]  # the networks that were read with it, oldest first
        self.first = self  # the earliest of them from which only certified links lead here
        self.members, self.cosigners = [key_of(text) for text in self.members], [key_of(text) for text in self.cosigners]
        majority = self.quorum <= len(self.cosigners) < 2 * self.quorum or not self.cosigners and not self.quorum
        need(majority, "genesis", "the quorum is not a majority of the cosigners")
        need(bool(self.members) != self.open and (self.open or set(self.cosigners) <= set(self.members) and not self.origin_bits),
             "genesis", "an open network has no members, and another one no others than members")
        need(not (self.open and self.private), "genesis", "an open network cannot be private")
        named = {peer_id(key) for key in self.members + self.cosigners}
        need(self.parties.keys() <= named and len(set(self.parties.values())) == len(self.parties), "genesis", "parties are not told apart")

    def may_write(self, key):
        return self.open or key in self.members

    def who(self, key):
        party = self.parties.get(peer_id(key))
        return f"{python_repr(party)}, {peer_id(key)}" if party else peer_id(key)

    def name_of(self, key: bytes) -> str:
        party = self.parties.get(peer_id(key))
        return python_repr(party) if party else peer_id(key)


# --- Chain of handovers -----------------------------------------------------------------------------------


def read_chain(raw: bytes) -> list[Genesis]:
    """Return the networks of a chain, oldest first. A genesis document is a chain of one."""
    try:
        doc = json.loads(raw.decode()) if len(raw) <= MAX_CHAIN else None
    except (ValueError, RecursionError):
        doc = None
    if JSON_RECEIPT.search(raw):  # a JSON receipt brings its chain
        doc = receipt_members(raw).get("handovers")
    if not isinstance(doc, dict) or "handovers" not in doc:
        return [Genesis(raw)]
    need(doc.keys() == {"handovers", "first", "links"} and type(doc["handovers"]) is int and doc["handovers"] == 1
         and isinstance(doc["links"], list), "genesis", "this is not a chain of handovers of version 1")
    chain = [read_document(doc["first"])]
    for link in doc["links"]:
        need(isinstance(link, dict) and link.keys() == {"genesis", "signatures"} and isinstance(link["signatures"], dict)
             and all(text is None or isinstance(text, str) for text in link["signatures"].values()), "genesis", "a link is malformed")
        old, new = chain[-1], read_document(link["genesis"])
        need(new.predecessor.get("network") == old.network.hex(), "genesis", "a link does not succeed the network before it")
        if is_certified(old, new, link["signatures"]):
            new.first = old.first
        chain.append(new)
    for g in chain:
        g.chain = chain
    return chain


def read_document(text: object) -> Genesis:
    need(isinstance(text, str) and text.isascii(), "genesis", "a genesis document of the chain is not in base64")
    return Genesis(unbase64(str(text).encode(), "genesis"))


def is_certified(old: Genesis, new: Genesis, signatures: dict[str, Optional[str]]) -> bool:
    """Report whether a quorum of a network's signers signed its successor."""
    signers, quorum = (old.cosigners, old.quorum) if old.cosigners else (old.members, len(old.members))
    message = b"pyvnode/handover/1\n" + old.network + b"sign\n" + new.network
    texts = {key: signatures.get(peer_id(key)) or "" for key in signers}
    valid = [key for key, text in texts.items() if re.fullmatch("[0-9a-f]{128}", text) and signed(key, message, bytes.fromhex(text))]
    return 0 < quorum <= len(valid)


def expected(g: Genesis, wanted: Optional[Genesis]) -> Genesis:
    """Return the document that an export brings as it stands in the chain of wanted, if that is given."""
    found = [g] if wanted is None else [other for other in wanted.chain if other.network == g.network]
    if wanted and not found and any(other.network == wanted.network and other.first is g.first for other in g.chain):
        return g  # the file's own certified handovers connect the two
    need(found, "network", f"it is of the network {g.network.hex()}")
    return found[0]


# --- Entry ------------------------------------------------------------------------------------------------

HEADER = {1: ("network", 32), 2: ("origin", 38), 3: ("seq", int), 4: ("prev", 32), 5: ("root", 32), 6: ("height", int),
          7: ("time", int), 8: ("kind", bytes), 9: ("record_uuid", 16), 10: ("record_hash", 32), 11: ("record_len", int),
          12: ("seen", list), 13: ("origin_proof", 8)}
CITATION = {1: ("origin", 38), 2: ("seq", int), 3: ("hash", 32), 4: ("height", int)}
ENTRY = {1: ("header", bytes), 2: ("signature", 64), 3: ("record", bytes)}

Citation = namedtuple("Citation", "origin seq hash height")


def varint(raw, at):
    """A number of at most 64 bits in its shortest form, and where it ends."""
    n = shift = 0
    while True:
        need(at < len(raw) and shift < 70, "form", "a number is cut off, or too long")
        byte, at = raw[at], at + 1
        n, shift = n | (byte & 127) << shift, shift + 7
        if byte < 128:
            need((byte or shift == 7) and n < 2**64, "form", "a number is not in its shortest form")
            return n, at


def decode(raw, message, optional=()):
    """The fields of a message in its one encoding, by name."""
    found = {name: 0 if kind is int else [] if kind is list else None for name, kind in message.values()}
    at = last = 0
    while at < len(raw):
        tag, at = varint(raw, at)
        name, kind = message.get(tag >> 3, ("", None))
        need(name and tag & 7 == (0 if kind is int else 2), "form", "a message has a field that it cannot have")
        need(tag > last or tag == last and kind is list, "form", "fields are out of order, or stand twice")
        last = tag
        n, at = varint(raw, at)
        if kind is int:
            need(n > 0, "form", f"{name} is written although it is zero")
            found[name] = n
            continue
        value, at = raw[at:at + n], at + n
        need(at <= len(raw) and kind in (bytes, list, n), "form", f"{name} has the wrong length")
        if kind is list:
            found[name].append(value)
        else:
            found[name] = value
    for name, value in found.items():
        need(value is not None or name in optional, "form", f"{name} is missing")
    return found


def key_in(wire):
    need(wire[:6] == PEER_ID, "form", "an origin is not an Ed25519 peer ID")
    return wire[6:]


class Entry:
    """A signed header, with its record if that is at hand. To make one checks the form."""

    def __init__(self, header, signature, record=None):
        self.__dict__.update(decode(header, HEADER, optional=["origin_proof"]))
        self.header, self.signature, self.record = header, signature, record
        self.origin = key_in(self.origin)
        try:
            self.kind = self.kind.decode("ascii")
        except UnicodeDecodeError:
            self.kind = ""
        need(is_kind(self.kind), "form", "the kind is written wrongly")
        need(self.record_len <= MAX_RECORD and len(self.seen) <= 16, "form", "the record is too long, or there are too many citations")
        cited = [decode(raw, CITATION) for raw in self.seen]
        self.seen = [Citation(key_in(c["origin"]), c["seq"], c["hash"], c["height"]) for c in cited]
        self.hash = sha256(b"\0", header, signature)

    def is_signed(self):
        return signed(self.origin, b"pyvnode/entry/1\n" + self.header, self.signature)

    def place(self):
        return f"{peer_id(self.origin)}/{self.seq}"


def check_header(e, g):
    """The rules of the header."""
    need(e.network == g.network, "network", f"it is of the network {e.network.hex()}, and this is {g.network.hex()}")
    need(g.may_write(e.origin), "entry", f"{peer_id(e.origin)} may not write in this network")
    for c in [e] + e.seen:
        need(c.seq < MAX_SEQ and 1 <= c.height <= MAX_HEIGHT, "entry", "a number or a height is out of bounds")
    need(e.kind not in g.private_kinds, "entry", f"the kind {e.kind} is private in this network")
    need(e.record_len <= (g.max_record or MAX_RECORD), "entry", "the record is longer than this network allows")
    cited = {c.origin for c in e.seen}
    need(len(cited) == len(e.seen) and e.origin not in cited, "entry", "it cites its own log, or another one twice")
    if g.origin_bits and e.seq == 0:
        work = int.from_bytes(sha256(b"pyvnode/origin-proof/1\n", g.network, e.origin, e.origin_proof or b""), "big")
        need(e.origin_proof and work < 2**(256 - g.origin_bits), "entry", "its origin's proof of work is missing or too weak")
    else:
        need(e.origin_proof is None, "entry", "it has a proof of work of its origin, which nobody asked for")


def check_entry_record(e, g):
    """The rules of the record. Returns it."""
    need(len(e.record) == e.record_len and sha256(e.record) == e.record_hash, "record", "the record is not the one that was signed")
    try:
        found = records.check(e.record, g.kind_strength.get(e.kind, g.strength))
    except ValueError as error:
        raise Fault("record", f"the record is not valid: {error}") from None
    need(found["header"].replace("-", "") == e.record_uuid.hex(), "record", "the record has another name than was signed")
    return found


# --- Merkle tree (RFC 6962) -------------------------------------------------------------------------------


def leads(leaf, index, size, path, root):
    """Whether a path leads from the leaf at an index to the root of a tree (RFC 9162 §2.1.3.2)."""
    if index >= size:
        return False
    last = size - 1
    for sibling in path:
        if last == 0:
            return False
        if index & 1 or index == last:
            leaf = node(sibling, leaf)
            while index and not index & 1:
                index, last = index >> 1, last >> 1
        else:
            leaf = node(leaf, sibling)
        index, last = index >> 1, last >> 1
    return last == 0 and leaf == root


# --- Checkpoint, receipt ----------------------------------------------------------------------------------

B64 = rb"[A-Za-z0-9+/]*={0,2}"
RECEIPT = re.compile(rb"pyvnode/receipt@v1\nrecord (%s)\n\nc2sp\.org/tlog-proof@v1\nextra (%s)\nindex ([0-9]+)\n"
                     rb"((?:%s\n){0,64}?)\n(.*)" % (B64, B64, B64), re.DOTALL)
DASH = "— ".encode()
CHECKPOINT = re.compile(rb"(([!-~]+)\n(0|[1-9][0-9]{0,15})\n(%s)\n)\n((?:%s[^ \n]+ %s\n){1,100})" % (B64, DASH, B64))

Receipt = namedtuple("Receipt", "entry record size cosigned")


def is_key_name(raw):
    """Whether bytes are the name of a key, as C2SP's signed-note has it."""
    try:
        return not any(c == "+" or c < " " or c.isspace() for c in raw.decode())
    except UnicodeDecodeError:
        return False


def check_checkpoint(raw, g, origin):
    """Size and root of a checkpoint of an origin's log, and when which cosigners signed it."""
    found = CHECKPOINT.fullmatch(raw)
    need(found and len(raw) <= MAX_CHECKPOINT, "checkpoint", "what follows the path is not a checkpoint with signatures")
    text, name, size, root, lines = found.groups()
    prefix = f"pyvnode/{g.network.hex()[:16]}/"
    need(name.decode() == prefix + peer_id(origin), "checkpoint", "the checkpoint is of another log")
    root = unbase64(root, "checkpoint")
    need(int(size) <= MAX_SEQ and len(root) == 32, "checkpoint", "the checkpoint has no size or root of ours")
    signatures = {}
    for line in lines[:-1].split(b"\n"):
        signer, signature = line[len(DASH):].split(b" ")
        need(is_key_name(signer), "checkpoint", "a signature of the checkpoint has a name that none can have")
        signature = unbase64(signature, "checkpoint")
        need(len(signature) > 4, "checkpoint", "a signature of the checkpoint is cut off")
        signatures.setdefault((signer, signature[:4]), signature[4:])

    def signature_of(key, role):
        signer = (prefix + peer_id(key)).encode()
        return signatures.get((signer, sha256(signer, b"\n", role, key)[:4]))

    by_origin = signature_of(origin, b"\1")
    need(by_origin and signed(origin, text, by_origin), "checkpoint", "the log's origin did not sign the checkpoint")
    cosigned = {}
    for key in g.cosigners:
        signature = signature_of(key, b"\4")
        if signature is not None:
            seconds = int.from_bytes(signature[:8], "big")
            good = seconds < 2**63 and signed(key, b"cosignature/v1\ntime %d\n%s" % (seconds, text), signature[8:])
            need(good, "checkpoint", f"the signature of {g.who(key)} is wrong")
            cosigned[key] = seconds
    return int(size), root, cosigned


def check_receipt(raw, g):
    """What a receipt proves. The checks stand in the order of their reasons in docs/design/formats.md."""
    found = RECEIPT.fullmatch(raw)
    need(found and len(raw) <= MAX_RECEIPT, "form", "this is not a receipt, or it was changed or cut off")
    record, leaf = unbase64(found[1], "form"), unbase64(found[2], "form")
    path = [unbase64(line, "form") for line in found[4].splitlines()]
    need(all(len(sibling) == 32 for sibling in path), "form", "the path has what is no hash")
    need(len(leaf) >= 64, "form", "the header is missing")
    e = Entry(leaf[:-64], leaf[-64:], record)
    lengths = [len(leaf) - 64, 64, len(record)]  # of the entry's fields, each after a tag and its length
    need(sum(2 + (n > 127) + (n > 16383) + n for n in lengths) <= MAX_ENTRY, "form", "the entry is too long")
    need(found[3] == b"%d" % e.seq, "form", "the index is not that in the header")
    check_header(e, g)
    need(e.is_signed(), "entry", "its origin did not sign the header")
    content = check_entry_record(e, g)
    size, root, cosigned = check_checkpoint(found[5], g, e.origin)
    need(leads(e.hash, e.seq, size, path, root), "path", "the path does not lead to what the cosigners signed")
    need(len(cosigned) >= g.quorum, "quorum", f"{len(cosigned)} of the {g.quorum} cosigners that are needed signed it")
    return Receipt(e, content, size, cosigned)


def receipt_members(raw: bytes) -> dict[str, object]:
    """Return the members of a JSON receipt, or none if the file is not meant as a JSON object."""
    def refuse(constant: str) -> None:
        raise ValueError(f"{constant} is not a JSON value")

    raw = raw.removeprefix(codecs.BOM_UTF8)
    if not raw.lstrip(b" \t\r\n").startswith(b"{"):
        return {}
    need(len(raw) <= MAX_RECEIPT_FILE, "form", f"it has more than {MAX_RECEIPT_FILE} bytes")
    try:
        members = json.loads(raw.decode(), parse_constant=refuse)
    except (ValueError, RecursionError) as error:
        raise Fault("form", f"it is not valid JSON: {error}") from None
    need(isinstance(members.get("receipt"), str), "form", 'it is JSON, but has no string named "receipt"')
    return members


def unwrap_receipt(raw: bytes) -> tuple[bytes, object]:
    """Return the text of a receipt, and its sightings or None. The receipt may be text or JSON."""
    members = receipt_members(raw)
    if not members:
        text = raw.removeprefix(codecs.BOM_UTF8)
        return text.replace(b"\r\n", b"\n").rstrip(b"\n") + b"\n", None  # editors and mail programs change line endings
    return str(members["receipt"]).encode(errors="replace"), members.get("seen")


def sighting_bytes(text: object) -> bytes:
    """Decode a member of a sighting."""
    need(isinstance(text, str) and text.isascii(), "seen", "a part of it is not in base64")
    return unbase64(str(text).encode(), "seen")


def sighting_header(text: object, g: Genesis) -> Entry:
    """Decode one of the headers in a sighting, and check everything but its signature."""
    leaf = sighting_bytes(text)
    need(len(leaf) >= 64, "seen", "a header is missing")
    e = Entry(leaf[:-64], leaf[-64:])
    check_header(e, g)
    return e


def check_sighting(sighting: object, e: Entry, g: Genesis) -> Entry:
    """Verify a sighting of the entry e, and return the citing entry."""
    need(isinstance(sighting, dict) and sighting.keys() <= {"citing", "cited", "path"}, "seen", "it is not a sighting")
    path = sighting.get("path", [])
    need(isinstance(path, list) and len(path) <= MAX_PATH, "seen", f"the path is not a list of at most {MAX_PATH} hashes")
    path = [sighting_bytes(text) for text in path]
    need(all(len(sibling) == 32 for sibling in path), "seen", "an element of the path is not a hash")

    citing = sighting_header(sighting.get("citing"), g)
    need(citing.origin in g.cosigners, "seen", f"{g.who(citing.origin)} is not a cosigner")

    if "cited" in sighting:
        cited = sighting_header(sighting["cited"], g)
        need(cited.origin == e.origin, "seen", "the cited entry is in another log")
        need(leads(e.hash, e.seq, cited.seq, path, cited.root), "seen", "the path does not lead to the root in the cited entry")
    else:
        cited = e
        need(not path, "seen", "it has a path, but no cited entry")

    citations = [(c.origin, c.seq, c.hash) for c in citing.seen]
    need((cited.origin, cited.seq, cited.hash) in citations, "seen", "the citing entry does not cite this entry of the writer's log")
    need(citing.is_signed() and cited.is_signed(), "seen", "its origin did not sign a header")
    return citing


def check_sightings(seen: object, e: Entry, g: Genesis) -> Optional[dict[bytes, int]]:
    """Verify the sightings of the entry e. Return each cosigner's time in seconds, or None if seen is None."""
    if seen is None:
        return None
    need(isinstance(seen, list) and len(seen) <= MAX_SIGHTINGS, "seen", f"the sightings are not a list of at most {MAX_SIGHTINGS}")

    sighted = {}
    for number, sighting in enumerate(seen, 1):
        try:
            citing = check_sighting(sighting, e, g)
        except Fault as fault:
            raise Fault("seen", f"sighting {number}: {fault}") from None
        need(citing.origin not in sighted, "seen", f"sighting {number}: {g.who(citing.origin)} already has one")
        sighted[citing.origin] = citing.time // 1000
    return sighted


def check_receipt_file(raw: bytes, g: Genesis) -> tuple[Receipt, existence.Existence]:
    """Verify a receipt in either form. Return what it proves, and by when its record existed."""
    text, seen = unwrap_receipt(raw)
    found = check_receipt(text, g)
    sighted = check_sightings(seen, found.entry, g)
    writer = existence.Clock(found.entry.origin, found.entry.time // 1000)
    return found, existence.decide(writer, g.cosigners, g.quorum, found.cosigned, sighted)


# --- Evidence ---------------------------------------------------------------------------------------------

EVIDENCE = {1: ("kind", int), 2: ("seq", int), 3: ("statements", list), 4: ("peaks", bytes)}
STATEMENT = {1: ("header", bytes), 2: ("signature", 64), 3: ("record", bytes), 4: ("inclusion", bytes)}
INCLUSION = {1: ("leaf", 32), 2: ("path", bytes)}
KINDS = ["conflict", "invalid-entry", "bad-signature", "bad-root", "bad-height", "bad-citation", "repeated", "double-citation"]


class Evidence:
    """Signed statements of one origin, the accused, that cannot all be true."""

    def __init__(self, raw):
        found = decode(raw, EVIDENCE, optional=["peaks"])
        self.kind, self.seq, self.peaks = found["kind"], found["seq"], found["peaks"]
        need(1 <= self.kind <= len(KINDS) and 1 <= len(found["statements"]) <= 3, "form", "this is not evidence of a known kind")
        self.statements = []
        for part in found["statements"]:
            part = decode(part, STATEMENT, optional=["record", "inclusion"])
            e = Entry(part["header"], part["signature"], part["record"])
            e.inclusion = part["inclusion"] and decode(part["inclusion"], INCLUSION, optional=["path"])
            self.statements.append(e)
        self.accused = self.statements[0].origin

    def proves(self, g):
        """Whether it holds, and None if this verifier does not check its kind."""
        check = {1: self.conflict, 3: self.bad_signature, 8: self.double_citation}.get(self.kind)
        if check is None:
            return None
        first, second, third = (self.statements + [None, None])[:3]
        try:
            return (g.may_write(self.accused) and first.network == g.network and first.is_signed() and second is not None
                    and not self.peaks and not any(e.record for e in self.statements) and check(g, first, second, third))
        except Fault:  # a header breaks the rules
            return False

    def is_revocation(self) -> bool:
        """Report whether the key's owner made this conflict on purpose, to freeze the log."""
        return self.kind == 1 and all((e.kind, e.record_len, e.seq) == ("revocation", 0, self.seq) for e in self.statements)

    def conflict(self, g, first, second, third):
        a, b = claim(first, self.seq), claim(second, self.seq)
        by_accused = second.network == g.network and second.origin == self.accused and second.is_signed()
        return third is None and by_accused and None not in (a, b) and a < b

    def bad_signature(self, g, header, leaf, third):
        good = leaf.network == g.network and leaf.origin == self.accused and leaf.seq == self.seq and leaf.is_signed()
        return third is None and not leaf.inclusion and header.seq > self.seq and claim(header, self.seq) == leaf.hash and not good

    def double_citation(self, g, later, earlier, cited):
        check_header(later, g)
        check_header(earlier, g)
        if not (g.cosigners and earlier.origin == self.accused and earlier.seq < later.seq == self.seq and earlier.is_signed()
                and not later.inclusion and not earlier.inclusion):
            return False
        for a in later.seen:
            for b in (c for c in earlier.seen if c.origin == a.origin):
                low, high = sorted((a, b), key=lambda c: c.seq)
                if cited is None:
                    if a.seq == b.seq and a.hash != b.hash:
                        return True
                elif cited.network == g.network and high == Citation(cited.origin, cited.seq, cited.hash, cited.height):
                    return low.seq < high.seq and claim(cited, low.seq) not in (None, low.hash)
        return False


def claim(e, index):
    """The leaf that a header claims to be at an index of its log, None if it claims none."""
    if e.inclusion:
        path = e.inclusion["path"] or b""
        siblings = [path[i:i + 32] for i in range(0, len(path), 32)]
        good = len(path) % 32 == 0 and len(siblings) <= 64 and leads(e.inclusion["leaf"], index, e.seq, siblings, e.root)
        return e.inclusion["leaf"] if good else None
    return {e.seq: e.hash, e.seq - 1: e.prev}.get(index)


# --- Entry file -------------------------------------------------------------------------------------------


Accusation = namedtuple("Accusation", "accused seq kind proven revocation")


class Log:
    """What must be known of a log to check its next undisputed entry."""

    def __init__(self):
        self.tree, self.head, self.said = Tree(), bytes(32), set()


class Export:
    """Checks the items of an entry file as they come. It keeps about half a kilobyte for each entry."""

    def __init__(self, g, visit=None):
        self.genesis, self.evidence, self.entries = g, [], 0
        self.visit = visit  # called with each entry, its record, and whether it is disputed
        self.frozen = {}  # by origin, from which number on
        self.logs, self.held = {}, {}  # by origin; by hash: origin, number, height
        self.disputed, self.led, self.newest = [], set(), None
        self.evidence_ids: dict[bytes, bytes] = {}  # by origin

    def add(self, kind, raw):
        if kind == 1:
            ev = Evidence(raw)
            need(not self.newest and (not self.evidence or self.evidence[-1].accused < ev.accused), "order", "evidence is out of order")
            proven = ev.proves(self.genesis)
            need(proven is not False, "evidence", f"evidence of the kind {KINDS[ev.kind - 1]} against {peer_id(ev.accused)} proves nothing")
            self.evidence.append(Accusation(ev.accused, ev.seq, KINDS[ev.kind - 1], proven, ev.is_revocation()))
            self.frozen[ev.accused] = min(ev.seq, MAX_SEQ)
            self.evidence_ids[ev.accused] = sha256(b"pyvnode/evidence/1\n", raw)
            return
        need(kind == 2 and len(raw) <= MAX_ENTRY, "form", "an item is neither evidence nor an entry")
        e = Entry(**decode(raw, ENTRY))
        try:
            self.add_entry(e)
        except Fault as fault:
            raise Fault(fault.reason, f"entry {e.place()}: {fault}") from None

    def add_entry(self, e):
        place = (e.height, e.origin, e.seq, e.hash)
        need(not self.newest or self.newest < place, "order", "it is out of order")
        self.newest, self.entries = place, self.entries + 1
        check_header(e, self.genesis)
        found = check_entry_record(e, self.genesis)
        before = self.held.get(e.prev) if e.seq else (e.origin, -1, 0)
        need(before and before[:2] == (e.origin, e.seq - 1), "link", "the entry before it is missing")
        for c in e.seen:
            there = self.held.get(c.hash) == (c.origin, c.seq, c.height)
            need(there, "link", f"it cites {peer_id(c.origin)}/{c.seq}, which is missing or another one")
        need(e.height == 1 + max([before[2]] + [c.height for c in e.seen]), "link", "its height does not follow from what it names")
        if e.seq >= self.frozen.get(e.origin, MAX_SEQ):
            self.disputed.append((e.hash, [c.hash for c in e.seen] + [e.prev] * (e.seq > 0)))
        else:
            self.add_undisputed(e, found)
        self.held[e.hash] = (e.origin, e.seq, e.height)
        if self.visit:
            self.visit(e, found, e.seq >= self.frozen.get(e.origin, MAX_SEQ))

    def add_undisputed(self, e, found):
        log = self.logs.setdefault(e.origin, Log())
        need(e.is_signed(), "signature", "its origin did not sign it")
        need((e.seq, e.prev) == (log.tree.size, log.head), "link", "it does not follow the newest entry of its log")
        need(e.root == log.tree.root(), "root", "its root is not that of the entries before it")
        said = sha256(e.kind.encode(), b"\0", records.content_id(found).encode())
        need(said not in log.said, "repeated", "its log has this record already")
        log.tree.append(e.hash)
        log.head = e.hash
        log.said.add(said)
        self.led.update(c.hash for c in e.seen if c.seq >= self.frozen.get(c.origin, MAX_SEQ))

    def finish(self):
        """Disputed entries belong to a ledger only if undisputed ones lead to them."""
        for name, names in reversed(self.disputed):
            need(name in self.led, "stray", "there is a disputed entry to which no undisputed one leads")
            self.led.update(names)

    def digest(self) -> bytes:
        """Return the frontier digest, by which a successor network names this ledger."""
        g, rows = self.genesis, b""
        tips = {name for name, _ in self.disputed} - {names[-1] for name, names in self.disputed if self.held[name][1]}
        for key in sorted(self.logs.keys() | self.frozen.keys()):
            cited = sorted(name for name in tips if self.held[name][0] == key)
            row = encode_field(1, PEER_ID + key)
            if key in self.logs:
                head = self.logs[key].head
                row += encode_field(2, self.held[head][1]) + encode_field(3, head) + encode_field(4, self.held[head][2])
            elif not cited and key not in g.members + g.cosigners:
                continue
            if key in self.frozen:
                row += encode_field(5, encode_field(1, self.frozen[key]) + encode_field(2, self.evidence_ids[key])
                                    + encode_field(3, sha256(b"pyvnode/cited/1\n", *cited) if cited else b""))
            rows += encode_field(2, row)
        return sha256(b"pyvnode/frontier/1\n", encode_field(1, g.network), rows)


def encode_field(number: int, value: "int | bytes") -> bytes:
    """Encode a protobuf field. Zero and empty values are omitted."""
    if not value:
        return b""
    tag, n, tail = (number << 3, value, b"") if isinstance(value, int) else (number << 3 | 2, len(value), value)
    out = [tag]
    while n > 127:
        out.append(n & 127 | 128)
        n >>= 7
    return bytes([*out, n]) + tail


def check_export(file, visit=None, network=None):
    """Check an entry file. Return the network with the given ID, whose entries are visited, or else the newest."""
    found = None
    for export in check_networks(file, visit, network):
        if found is None or export.genesis.network.hex() == network:
            found = export
    return found


def check_networks(file: BinaryIO, visit: object = None, network: Optional[str] = None) -> Iterator[Export]:
    """Check and yield the networks of an entry file, newest first."""
    digest = hashlib.sha256()

    def take(n):
        raw = file.read(n)
        need(len(raw) == n, "form", "the file is cut off")
        digest.update(raw)
        return raw

    def length(most):
        raw = take(1)
        while raw[-1] > 127 and len(raw) < 4:
            raw += take(1)
        n, _ = varint(raw, 0)
        need(n <= most, "form", f"an item of the file has {n} bytes")
        return n

    magic, chain, earlier, successor = take(18), [], 0, None
    need(magic in (b"pyvnode-entries-2\n", b"pyvnode-entries-3\n"), "form", "this is not an entry file of version 2 or 3")
    if magic == b"pyvnode-entries-3\n":
        chain = read_chain(take(length(MAX_CHAIN)))
        earlier = int.from_bytes(take(4), "big")

    for _ in range(1 + earlier):
        if successor:
            digest = hashlib.sha256()
            need(take(18) == b"pyvnode-entries-2\n", "form", "an earlier network is not an entry file of version 2")
        g = expected(Genesis(take(length(MAX_GENESIS))), chain[-1] if chain else None)
        export, items = Export(g, visit if network in (None, g.network.hex()) else None), 0
        while n := length(MAX_ITEM):
            item, items = take(n), items + 1
            export.add(item[0], item[1:])
        need(int.from_bytes(take(8), "big") == items, "form", "the file has another number of items than it says")
        need(digest.digest() == file.read(32), "form", "the file was changed")
        export.finish()
        need(not successor or successor.predecessor == {"network": g.network.hex(), "digest": export.digest().hex()},
             "link", "an earlier ledger is not the one that its successor names")
        successor = g
        yield export
    need(not file.read(1), "form", "something follows the end of the file")
    if network is None and g.first is not g:
        raise Fault("link", f"the file lacks the certified earlier network {g.predecessor['network']}")


# --- Certificate of an election ---------------------------------------------------------------------------


def check_certificate(raw, g):
    """The result document of a certificate, and who signed that it came to the same."""
    need(len(raw) <= MAX_CERTIFICATE, "form", "the certificate is too long")
    certificate = parse_json(raw, "form")
    need(canonical(certificate) == raw and certificate.keys() == {"certificate", "document", "results"} and certificate["certificate"] in (1, 2),
         "form", "this is not a certificate of version 1 or 2 in its one form")
    document, results = certificate["document"], certificate["results"]
    need(isinstance(document, dict) and isinstance(results, list), "form", "the certificate has no document or no results")
    need(document.get("network") == g.network.hex(), "network", "it is of another network")
    need(is_digest(document.get("ballot")), "form", "the document names no ballot")
    signers, (parties, needed) = [], (g.cosigners, max(g.quorum, 1))
    stated = {"Action": "result", "ballot": document.get("ballot"), "at": document.get("domain")}
    if certificate["certificate"] == 2:
        stated = {"Action": "certify", "subject": document.get("ballot"), "at": document.get("at")}
        if not g.cosigners and [peer_id(key) for key in g.members] == [document.get("office")]:
            parties = g.members
    need(("items" in document) == (certificate["certificate"] == 2), "form", "the document is not of the certificate's format")
    for text in results:
        need(isinstance(text, str), "form", "a result is not an entry")
        e = Entry(**decode(unbase64(text.encode(), "form"), ENTRY))
        check_header(e, g)
        need(e.is_signed(), "entry", "its origin did not sign a result")
        says = check_entry_record(e, g)["PayLoad"]
        need(e.kind == "ballot" and all(says.get(name) == value for name, value in stated.items())
             and ("ballot" in stated or not is_digest(says.get("ballot"))) and says.get("digest") == sha256(canonical(document)).hex(),
             "result", f"{g.who(e.origin)} stated another result")
        need(e.origin in parties and e.origin not in signers, "result", f"{g.who(e.origin)} does not cosign, or stands there twice")
        signers.append(e.origin)
    need(len(signers) >= needed, "quorum", f"{len(signers)} of the {needed} cosigners that are needed stated the result")
    return document, signers


def is_unproved(raw: bytes, g: Genesis) -> bool:
    """Report whether a valid certificate has secret totals under rules 2 to 4 that too few signers state to be proved."""
    certificate = parse_json(raw, "form")
    documents = [item["document"] for item in certificate["document"].get("items", [certificate])]
    entries = [Entry(**decode(unbase64(text.encode(), "form"), ENTRY)) for text in certificate["results"]]
    proving = sum(check_entry_record(e, g)["PayLoad"].get("decryption") == "proved" for e in entries)
    return proving < max(g.quorum, 1) and any(d and "sealed" in d and d["rules"] < 5 for d in documents)


# --- Count of a secret ballot -----------------------------------------------------------------------------


def check_count(file: BinaryIO, certificate: Optional[bytes], g: Optional[Genesis]) -> tuple[sealed.Count, list[bytes]]:
    """What an archive shows, and who signed that its votes are those that count."""
    try:
        count, signers = sealed.check_archive(file), []
        if certificate is not None and g is not None:
            document, signers = check_certificate(certificate, g)
            for item in document.get("items", []):
                if item["document"] and item["document"].get("sealed", {}).get("election") == count.election.hash:
                    document = item["document"]
            sealed.check_document(count, document)
        return count, signers
    except sealed.Invalid as error:
        raise Fault("count", str(error)) from None


# --- Outcome of an election -------------------------------------------------------------------------------


class BallotRecords:
    """Collects the definition of a ballot and the decisions about one of its result documents from an export."""

    def __init__(self, document: dict, digest: str) -> None:
        self.document, self.digest = document, digest
        self.definition: Optional[dict] = None
        self.decisions: list[dict] = []
        self.pasts: dict[bytes, frozenset] = {}  # by entry: "close" and the numbers of the trustees whose shares are in its past

    def visit(self, e: Entry, record: dict, disputed: bool) -> None:
        ballot, says = self.document["ballot"], record["PayLoad"] if e.kind == "ballot" else {}
        past = self.pasts.get(e.prev, frozenset())
        for more in [self.pasts[c.hash] for c in e.seen] + [self.contribution(e, says)]:
            past = past if more <= past else past | more
        self.pasts[e.hash] = past
        if says and records.content_id(record) == ballot and says.get("registrar") == peer_id(e.origin):
            self.definition = says
        if self.definition is None or disputed or self.definition["registrar"] != peer_id(e.origin):
            return
        shares = self.definition["sealed"]["threshold"] if "sealed" in self.document else 0
        if (says.get("subject"), says.get("digest")) == (ballot, self.digest) and "close" in past and len(past) > shares:
            if says.get("Action") == "decide" and not is_digest(says.get("ballot")):
                with suppress(Malformed):
                    self.decisions.append(events.read_decision(Fields(says)))

    def contribution(self, e: Entry, says: dict) -> frozenset:
        if e.hash.hex() == self.document["close"]:
            return frozenset(["close"])
        share = says.get("Action") == "count-share" and says.get("ballot") == self.document["ballot"] and "sealed" in self.document
        if share and says.get("sum") == self.document["sealed"]["sum"] and type(says.get("trustee")) is int:
            return frozenset([says["trustee"]])
        return frozenset()


def check_outcome(file: BinaryIO, result: bytes, blt_files: list[str]) -> tuple[Export, BallotRecords, list[outcomes.Outcome]]:
    """The outcome of each question. The result document is taken as it is: the votes are not counted here."""
    document = parse_json(result, "form")
    try:
        found = BallotRecords(document, sha256(canonical(document)).hex())
        export = check_export(file, found.visit, document["network"])
        need(document["network"] == export.genesis.network.hex(), "network", "the result is of another network")
        need(document["close"] and bytes.fromhex(document["close"]) in found.pasts, "outcome", "the ledger lacks the close of this result")
        need(found.definition, "outcome", "the ledger lacks the definition of this ballot")
        return export, found, stated.outcomes(Definition(found.definition), document, found.decisions, blt_files)
    except ValueError as error:
        raise Fault("outcome", str(error)) from None
    except (KeyError, TypeError, AttributeError, ZeroDivisionError):
        raise Fault("form", "this is not the result document of a well-formed ballot") from None


# --- Summary of a meeting ----------------------------------------------------------------------------------


def check_summary(file: BinaryIO, raw: bytes, blt_files: list[str]) -> tuple[Export, dict]:
    """Check a summary against a ledger. Its result documents are taken as they are: the votes are not counted here."""
    summary = parse_json(raw, "form")
    try:
        items = []
        export = check_export(file, lambda *item: items.append(item), summary["network"])
        need(summary["network"] == export.genesis.network.hex(), "network", "the summary is of another network")
        stated.check_summary(Ledger(export, items), summary, blt_files)
        return export, summary
    except ValueError as error:
        raise Fault("summary", str(error)) from None
    except (KeyError, TypeError, AttributeError, ZeroDivisionError):
        raise Fault("form", "this is not the summary of a well-formed meeting or ballot") from None


# --- Command line -----------------------------------------------------------------------------------------


def moment(seconds):
    try:
        return (datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(seconds=seconds)).isoformat(" ", "seconds")
    except OverflowError:
        return f"{seconds} seconds after 1970"


def tell_receipt(file, g, content=None):
    raw = file.read(MAX_RECEIPT_FILE + 1)
    found, existed = check_receipt_file(raw, g)
    e = found.entry
    yield "receipt", f"holds: the origin signed it, and {len(found.cosigned)} cosigners of whom {g.quorum} are enough"
    yield from tell_network(g)
    yield "entry", f"{e.place()}, in a log of {found.size}"
    yield "log of", g.who(e.origin)
    yield "stored", moment(e.time // 1000)
    for key, seconds in found.cosigned.items():
        yield "signed by", f"{g.who(key)}, {moment(seconds)}"
    yield from existence.describe(existed, g.name_of)
    yield "kind", e.kind
    yield "header", found.record["header"]
    for key, value in found.record["PayLoad"].items():
        yield "", f"{python_repr(key)}: {python_repr(value)}"
    added = notary.read_added(e.kind, found.record["header"], found.record["PayLoad"], e.origin)
    try:
        yield from notary.describe(added, receipt_members(raw), content)
    except notary.FileError as error:
        raise Fault(error.reason, str(error)) from error


def check_nonempty(file: BinaryIO, visit: object = None) -> Iterator[Export]:
    """Like check_networks, but fail at the end if the file had nothing to check."""
    found = False
    for export in check_networks(file, visit):
        found = found or export.entries or export.evidence
        yield export
    need(found, "empty", "nothing was checked: the file has no entries")


def tell_export(file, wanted):
    lines = []  # printed only once the whole file is checked
    forks = []
    for export in check_nonempty(file):
        g = export.genesis if lines else expected(export.genesis, wanted)
        forks += failing_forks(export, newest=not lines)
        lines += tell_ledger(export, g)
    need(not forks, "fork", f"{'; '.join(forks)}. No damage was found in this copy. A careless restore from a backup can also cause a fork.")
    yield from lines
    if g.predecessor:
        yield "earlier", f"NOT CHECKED: the file lacks the network {g.predecessor['network']}"


def failing_forks(export: Export, newest: bool) -> Iterator[str]:
    """Describe the proved evidence against a sole writer, or against a party of the newest network."""
    g = export.genesis
    cited = {export.held[name][0] for name, _ in export.disputed}
    deeds = {"conflict": "signed two histories", "double-citation": "vouched for two histories", "bad-signature": "signed an invalid history"}
    for a in export.evidence:
        sole = [a.accused] in (g.members, g.cosigners)
        party = newest and a.accused in g.members + g.cosigners
        harmless = a.revocation and a.accused not in cited
        if a.proven and (sole or party and not harmless):
            deed = "revoked its key, which disputes its log" if a.revocation else deeds[a.kind]
            yield f"{g.who(a.accused)} {deed} from entry {a.seq} on"


def tell_evidence(export: Export) -> Iterator[tuple[str, str]]:
    for a in export.evidence:
        yield "evidence", f"{a.kind} by {export.genesis.who(a.accused)}, whose log is disputed from {a.seq} on{'' if a.proven else ': NOT CHECKED'}"
    if export.evidence:
        yield "WARNING", "a log is disputed. NOT CHECKED: the signatures of its disputed entries, and whether two branches were confirmed"


def tell_ledger(export: Export, g: Genesis) -> Iterator[tuple[str, object]]:
    yield "ledger", f"holds: {export.entries} entries in {len(export.logs)} logs"
    yield from tell_network(g)
    for key, log in sorted(export.logs.items()):
        yield "log of", f"{g.who(key)}: {log.tree.size} entries, up to {log.head.hex()}"
    yield from tell_evidence(export)
    yield "disputed", len(export.disputed)


def tell_caveats(document: dict) -> Iterator[tuple[str, str]]:
    try:
        yield from caveats.describe(document)
    except (KeyError, TypeError, AttributeError):
        raise Fault("form", "the result document or summary is malformed") from None


FIRST_CHOICES = "these figures are first choices; later choices can decide the result"


def tell_certificate(file, g):
    raw = file.read(MAX_CERTIFICATE + 1)
    document, signers = check_certificate(raw, g)
    who = f"{len(signers)} cosigners say that they computed it, and {g.quorum} are enough" if g.quorum else "the office, the only party, signed it"
    yield "result", f"holds: {who}. The votes were not counted here."
    yield from tell_network(g)
    yield "ballot", document["ballot"]
    for key in signers:
        yield "signed by", g.who(key)
    try:
        if is_unproved(raw, g):
            yield "WARNING", "the secret totals were unproved when this was signed. Check the archive with: count --require-proof"
        yield from tell_caveats(document)
        if "items" in document:
            yield from tell_items(document)
            return
        for question in document["questions"]:
            yield "question", python_repr(question["id"])
            for name in ("elected", "tied", "passed"):
                yield name, python_repr(question.get(name, []))
            if "ranked" in question:
                yield "ranked", FIRST_CHOICES
            for option in question["all"]["options"]:
                number = f"{option['number']} " if "number" in option else ""  # of secret votes there are weights alone
                yield "", f"{number}for {python_repr(option['id'])}, weight {option['weight']}"
    except (KeyError, TypeError, AttributeError):
        raise Fault("form", "the cosigners signed a document that is none") from None


def missing_proof(count: sealed.Count, archive: str) -> str:
    """Check the proofs file beside an archive. Return why the totals are not proved, or "" if they are."""
    path = Path(archive).with_suffix(".proofs.json")
    try:
        with path.open("rb") as file:
            return "" if proofs.proves(count, file.read(proofs.MAX_FILE + 1)) else "too few trustees published a proof"
    except FileNotFoundError:
        return f"{path.name} is not beside the archive"
    except sealed.Invalid as error:
        raise Fault("count", str(error)) from None


def tell_count(file: BinaryIO, certificate: Optional[bytes], g: Optional[Genesis], require_proof: bool) -> Iterator[tuple[str, str]]:
    count, signers = check_count(file, certificate, g)
    turnout = f"{count.votes} of {count.voters} voters voted, and {count.threshold} of {count.trustees} trustees opened the sum"
    missing = missing_proof(count, file.name)
    if missing and require_proof:
        raise Fault("unproved", f"the totals are not proved: {missing}")
    if missing:
        yield "count", f"not proved: {turnout}"
        yield "WARNING", f"{missing}. These totals rest on the trustees' word. One of them, with one voting card, could have changed them."
    else:
        yield "count", f"holds: {turnout}"
        yield "decryption", "proved"
    if signers and g is not None:
        yield from tell_network(g)
        yield "votes", f"are those that count, say {len(signers)} cosigners, of whom {g.quorum} are enough"
        yield from tell_caveats(parse_json(certificate, "form")["document"])
    else:
        yield "votes", "NOT CHECKED whether they are those that count, or have alarms or challenges; with --certificate and --genesis cosigners say so"
    yield "election", python_repr(count.election.title)
    for question, totals in zip(count.election.questions, count.totals):
        yield "question", python_repr(question["question"])
        for answer, total in zip(["blank", *map(python_repr, question["answers"])], totals):
            yield "", f"{total} for {answer}" if answer != "blank" else f"{total} blank"


def read_texts(names: list[str]) -> list[str]:
    texts = []
    for name in names:
        with open(name, encoding="utf-8", errors="replace") as file:
            texts.append(file.read())
    return texts


def tell_items(summary: dict) -> Iterator[tuple[str, str]]:
    for item in summary["items"]:
        yield "item", f"{python_repr(item['title'])}: {python_repr(item['state'])}"
        if item["attendance"] and not item["attendance"]["quorum_met"]:
            yield "", "there was no quorum"
        for index, outcome in enumerate(item["outcome"]):
            for text in (item["questions"][index][name] for name in ("text", "details")):
                if outcome["motion"] and text not in ("", item["title"]):
                    yield "wording", python_repr(text)
            if "ranked" in item["document"]["questions"][index]:
                yield "ranked", FIRST_CHOICES
            options = item["document"]["questions"][index]["all"]["options"]
            if count := item.get("tellers"):
                votes = count["totals"][index]["options"] if "totals" in count else []
                options = [{"id": option["id"], "weight": n} for option, n in zip(options, votes)]
            for option, label in zip(options, item["questions"][index]["labels"]):
                marks = [name for name in ("elected", "tied", "run_off") if option["id"] in outcome[name] and not outcome["motion"]]
                yield "", ", ".join([f"weight {option['weight']:d} for {python_repr(label)}", *marks])
            if outcome["motion"]:
                yield "motion", python_repr(outcome["motion"])


def tell_summary(file: BinaryIO, result: str, blt: list[str], wanted: Optional[Genesis]) -> Iterator[tuple[str, str]]:
    with open(result, "rb") as document:
        export, summary = check_summary(file, document.read(MAX_CERTIFICATE + 1), read_texts(blt))
    yield "summary", "attendance, items and decisions follow from the ledger, and outcomes from the summary's own totals. The votes were not counted here."
    yield from tell_network(expected(export.genesis, wanted))
    yield from tell_evidence(export)
    yield "digest", sha256(canonical(summary)).hex()
    yield from tell_caveats(summary)
    yield from tell_items(summary)


def tell_outcome(file: BinaryIO, result: str, blt: list[str], wanted: Optional[Genesis]) -> Iterator[tuple[str, str]]:
    with open(result, "rb") as document:
        export, found, all_outcomes = check_outcome(file, document.read(MAX_CERTIFICATE + 1), read_texts(blt))
    g = expected(export.genesis, wanted)
    yield "outcome", "follows from this result and the registrar's decisions. The votes were not counted here."
    yield from tell_network(g)
    yield from tell_evidence(export)
    yield "digest", found.digest
    yield from tell_caveats(found.document)
    for question, outcome in zip(found.document["questions"], all_outcomes):
        yield "question", python_repr(question["id"])
        yield ("motion", outcome.motion) if outcome.motion else ("elected", python_repr(outcome.elected))
        for name, options in (("tied", outcome.tied), ("run-off", outcome.run_off)):
            if options:
                yield name, python_repr(options)
        for index in outcome.decisions:
            yield "decided", f"by {found.decisions[index]['by']}: {python_repr(found.decisions[index]['options'])}"


def print_lines(lines: list[tuple[str, object]]) -> None:
    for name, text in lines:
        print(f"{name:10} {text}")


def print_recount(file: BinaryIO, wanted: Optional[Genesis], at: Optional[str], as_json: bool) -> None:
    """Check and recount an entry file. The report is printed even if the recount then fails."""
    items = []
    ledgers = []
    headings = {}
    for export in check_nonempty(file, lambda *item: items.append(item)):
        g = export.genesis if ledgers else expected(export.genesis, wanted)
        headings[g.network.hex()] = list(tell_network(g))
        ledgers.insert(0, Ledger(export, items))
        items.clear()

    recounts = recount.count_networks(ledgers, at)
    need(recounts, "entry", f"the file has no entry {at!r}")
    if g.predecessor and at is None:
        recounts[0].warnings.append(f"NOT CHECKED: the file lacks the earlier network {g.predecessor['network']}")
    report = recount.report(recounts)
    if as_json:
        print(json.dumps(report))
    else:
        for one in recounts:
            print_lines([*headings[one.ledger.network], *one.describe()])

    need(not report["differences"], "difference", "; ".join(report["differences"] + report["not_counted"]))
    need(not report["not_counted"], "uncounted", "; ".join(report["not_counted"]))
    if not as_json:
        if at is not None:
            scope = "only that entry's past was counted, and no signed result was compared"
        elif any(one.signed for one in recounts):
            scope = "no difference was found"
        else:
            scope = "no fault was found, but there is no signed result to compare"
        print_lines([("recount", f"holds: {scope}"), *limits.describe("recount")])


def tell_network(g):
    yield "network", f"{python_repr(g.name)}, {g.network.hex()}"
    if g.first is not g:
        yield "first", f"{python_repr(g.first.name)}, {g.first.network.hex()}, whose parties approved each change since"
    if g.first is not g.chain[0]:
        yield "WARNING", f"the parties of the network before {g.first.network.hex()} did not approve its successor"


def network_named(raw: bytes, chain: list[Genesis]) -> Genesis:
    """Return the network of the chain that a receipt or a certificate names, or else the newest."""
    receipt, certificate = RECEIPT.fullmatch(raw), re.search(rb'"network":"([0-9a-f]{64})"', raw)
    if receipt:
        leaf = unbase64(receipt[2], "form")
        named = Entry(leaf[:-64], leaf[-64:]).network
    else:
        named = certificate and bytes.fromhex(certificate[1].decode())
    return next((g for g in chain if g.network == named), chain[-1])


def main():
    sys.stdout.reconfigure(errors="backslashreplace")  # redirected output may not be UTF-8, as on Windows
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=["recount", "receipt", "export", "certificate", "count", "outcome", "summary"])
    parser.add_argument("file")
    parser.add_argument("--genesis", help="genesis document or chain of handovers; an export has its own, which is then compared")
    parser.add_argument("--certificate", help="of a count: the certificate, which says which votes count")
    parser.add_argument("--require-proof", action="store_true", help="of a count: fail unless UUID.proofs.json, beside the archive, proves the totals")
    parser.add_argument("--result", help='of an outcome: the result document, from "pyvnode election result"; of a summary: that')
    parser.add_argument("--blt", action="append", default=[], help="of an outcome: the votes of a ranked question; repeat for each, in order")
    parser.add_argument("--json", action="store_true", help="of a recount: print the report as JSON, with every verdict")
    parser.add_argument("--at", metavar="HASH", help="of a recount: count only the past of this entry")
    parser.add_argument("--content", help="of a receipt: the file to compare with the one that it notarises")
    args = parser.parse_args()
    if args.content is not None and (args.what != "receipt" or not args.content):
        parser.error("--content names a file, and goes with receipt")
    if (args.json or args.at is not None) and args.what != "recount":
        parser.error("--json and --at go with recount")
    if (args.what in ("outcome", "summary")) != bool(args.result) or args.blt and not args.result:
        parser.error("an outcome or a summary is checked with --result, and nothing else takes --result or --blt")
    if not args.genesis and (args.what in ("receipt", "certificate") or args.certificate):
        parser.error(f"a {'certificate' if args.certificate else args.what} is checked with --genesis")
    if (args.certificate or args.require_proof) and args.what != "count":
        parser.error("--certificate and --require-proof go with count")
    tell = {"receipt": lambda file, g: tell_receipt(file, g, args.content), "export": tell_export, "certificate": tell_certificate,
            "count": lambda file, g: tell_count(file, certificate, g, args.require_proof),
            "outcome": lambda file, g: tell_outcome(file, args.result, args.blt, g),
            "summary": lambda file, g: tell_summary(file, args.result, args.blt, g)}
    try:
        g = None
        if args.genesis:
            with open(args.genesis, "rb") as file:
                chain = read_chain(file.read(MAX_CHAIN + 1))
            g = chain[-1]
            if len(chain) > 1 and args.what not in ("recount", "export", "outcome", "summary"):
                with open(args.certificate or args.file, "rb") as file:
                    raw = file.read(max(MAX_CERTIFICATE, MAX_RECEIPT_FILE) + 1)
                g = network_named(unwrap_receipt(raw)[0] if args.what == "receipt" else raw, chain)
        certificate = None
        if args.certificate:
            with open(args.certificate, "rb") as file:
                certificate = file.read(MAX_CERTIFICATE + 1)
        with open(args.file, "rb") as file:
            if args.what == "recount":
                print_recount(file, g, args.at, args.json)
            else:
                print_lines([*tell[args.what](file, g), *limits.describe(args.what)])
    except Fault as fault:
        print(f"the {args.what} does not hold ({fault.reason}): {fault}", file=sys.stderr)
        return 4
    except OSError as error:
        print(f"{error.filename}: {error.strerror}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
