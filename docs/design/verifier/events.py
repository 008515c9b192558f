"""Reads the records of kinds ballot and vote (docs/design/spec/fields.md)."""

from __future__ import annotations

import re
from typing import Any

import records
import sealed
from confirmation import Entry
from definitions import MAX_SEALED, Definition
from fields import (
    COUNT,
    FLAG,
    ID,
    Fields,
    Malformed,
    ascending,
    binary,
    dict_of,
    integer,
    list_of,
    matching,
    peer,
    require,
    text,
)
from primitives import Json, is_strong_key, sha256

KEY_ACTIONS = ("key-offer", "key-deal", "key-ready", "key-complaint")
TRUSTEE_ACTIONS = (*KEY_ACTIONS, "count-sum", "count-share")
VOTE_ACTIONS = ("cast", "uncast", "withdraw", "challenge")
SUBJECT_ACTIONS = ("attend", "tellers", "supersede", "decide", "certify")
ACTIONS = {
    "ballot": ("define", "serve", "open", "reschedule", "closing", "shut", "view", "close", "result", *TRUSTEE_ACTIONS),
    "vote": ("register", *VOTE_ACTIONS),
}

# S2: the fields of the trustees' messages, in order.
PROOF: Json = {"challenge": sealed.scalar, "response": sealed.scalar}
SIGNED_MESSAGE: Json = {"message": text(16384), "signature": PROOF}
VERIFICATION_KEY: Json = {"pok": PROOF, "public_key": ID, "signature": PROOF}

BASE32 = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
SEPARATORS = re.compile(  # the Unicode properties White_Space and Dash
    r"[\t-\r \x85\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000"
    r"\-\u058a\u05be\u1400\u1806\u2010-\u2015\u2053\u207b\u208b\u2212\u2e17\u2e1a\u2e3a\u2e3b\u2e40\u2e5d"
    r"\u301c\u3030\u30a0\ufe31\ufe32\ufe58\ufe63\uff0d\U00010ead]"
)

Choices = dict[str, list[str]]  # by question


class Event:
    """An entry of kind ballot or vote. Only a well-formed one has the attributes of its action."""

    def __init__(self, entry: Entry, network: str) -> None:
        """F2: read the action, and then its fields."""
        f = Fields(entry.payload)
        default = "cast" if entry.kind == "vote" else "define" if "questions" in f else ""
        action = f.lenient("Action", text(128), "") if "Action" in f else default
        self.entry = entry
        self.network = network
        self.action = "withdraw" if action == "unregister" else action
        self.ballot = "" if action in ("define", "shut", "view") else f.lenient("ballot", ID, "")
        self.subject = ""
        self.form = ""  # of a vote record: carrier, plain or original
        self.sealed = b""
        self.error: Malformed | None = None

        self.closings: list[str] = []  # F6: even a malformed record lists them
        if entry.kind == "ballot" and action in ("shut", "view") and isinstance(f.values.get("closings"), list):
            self.closings = [value for value in f.values["closings"] if records.is_digest(value)]

        try:
            self.read(f)
        except Malformed as error:
            self.error = error
        self.valid = entry.sound and self.error is None

    def read(self, f: Fields) -> None:
        if self.entry.kind == "ballot" and self.action in SUBJECT_ACTIONS and not self.ballot:
            self.read_subject(f)
            return
        require(self.action in ACTIONS[self.entry.kind], "the action is unknown")
        if self.action == "define":
            self.definition = Definition(f.values)
        elif self.action in VOTE_ACTIONS:
            self.read_vote(f)
        elif self.entry.kind == "ballot":
            self.read_administration(f)
        elif self.ballot:
            self.read_registration(f)
        self.buuid = f.optional("buuid", text(128), "")

    def read_administration(self, f: Fields) -> None:
        """F6: read a record of kind ballot other than a definition."""
        if self.action in ("shut", "view"):
            require(f.items("closings", 64, ID), "closings is empty")
            return
        require(self.ballot, "the record names no ballot")
        if self.action == "open":
            self.roll = {"number": f.required("registered", COUNT), "weight": f.required("weight", COUNT)}
            self.previous: list[str] = f.lenient("ready", list_of(32, ID), [])  # the key generation's previous round
            self.election = f.lenient("election", ID, "")
        elif self.action == "reschedule":
            f.required("closes", text(128))
        elif self.action == "closing":
            self.stop = f.lenient("stop", FLAG, 0)
        elif self.action == "result":
            self.digest = f.required("digest", ID)
            self.at = f.required("at", ID)
        elif self.action in TRUSTEE_ACTIONS:
            self.read_trustee(f)

    def read_trustee(self, f: Fields) -> None:
        """S2: read a trustee's record."""

        def message(name: str, form: Json) -> Json:
            return read_message(f.required(name, text(16384)), form)

        if self.action == "key-offer":
            self.cert = message("cert", SIGNED_MESSAGE)
            self.commit = f.required("commit", ID)
            self.previous = []
        elif self.action == "key-deal":
            self.previous = f.items("offers", 32, ID)
            self.coefexps = message("coefexps", SIGNED_MESSAGE)
            self.signature = message("signature", PROOF)
            self.secrets = f.items("secrets", 32, binary())
        elif self.action == "key-ready":
            self.previous = f.items("deals", 32, ID)
            self.key = message("key", VERIFICATION_KEY)
            self.election = f.required("election", ID)
        elif self.action == "key-complaint":
            self.previous = f.items("deals", 32, ID)
            f.required("dealer", integer(1, 32))
            f.required("key", binary(32, 32))
        else:
            self.sum = f.required("sum", ID)
        if self.action == "count-share":
            self.trustee = f.required("trustee", integer(1, 32))
            self.share = f.required("share", binary())
            self.proof = f.lenient("proof", binary(64, 64), b"")

    def read_registration(self, f: Fields) -> None:
        """F7: read a registration that names a ballot."""
        f.required("buuid", text(128))
        self.voter = f.required("nuuid", text(128))
        self.electronic_id = f.required("uuid", text(128))
        self.commit = f.required("commit", text(128))
        self.weight = f.required("weight", integer(1, 10**6))
        self.card = f.optional("card", ID, "")
        self.desk = f.optional("desk", peer, "")
        self.replaces = f.optional("replaces", ID, "")
        self.proxy = f.lenient("proxy", text(128), "")
        require(bool(self.card) != bool(self.desk), "a registration needs either card or desk")
        require(self.desk or is_strong_key(bytes.fromhex(self.card)), "the card key is invalid")

    def read_vote(self, f: Fields) -> None:
        """F8: read a vote record."""
        self.form = "carrier" if "n" in f or "sig" in f else "plain" if "reg" in f else "original"
        self.voter = f.optional("nuuid", text(128), "")
        self.electronic_id = f.optional("uuid", text(128), "")
        self.vprim = f.optional("vprim", text(500), None)
        self.text = f.optional("text", text(1000), "") if self.action == "challenge" else ""
        self.choices: Choices = {}
        self.vote_id = self.entry.hash  # the event ID of the vote itself, which in a carrier is the statement
        self.number = self.entry.seq  # V19
        if self.form != "original":
            require(self.ballot, "the record names no ballot")
            self.reg = f.required("reg", ID)

        if self.form == "carrier":
            self.read_statement(f)
        elif self.action == "cast":
            self.slip = f.optional("slip", ID, "")
            choices = dict_of(64, text(records.MAX_RECORD), list_of(256, text(64)))(f.values.get("choices", {}))
            self.choices = {question: sorted(options) for question, options in choices.items()}
        elif self.action == "challenge":
            require(self.form == "plain", "a challenge names no registration")
            self.slip = slip_of(f.required("code", text(256)))

    def read_statement(self, f: Fields) -> None:
        """F8: rebuild the bytes that a card signed."""
        self.number = f.required("n", integer(1, 2**32))
        self.sig = bytes.fromhex(f.required("sig", matching("[0-9a-f]{128}")))
        choices = f.values.get("choices", {})
        require(self.action == "cast" or choices == {}, "only a cast has choices")

        signed: Json = {"action": self.action, "ballot": self.ballot, "n": self.number, "network": self.network, "reg": self.reg}
        if isinstance(choices, bytes):
            self.sealed = binary(1, MAX_SEALED)(choices)
            signed["sealed"] = self.sealed
        else:
            self.choices = dict_of(64, text(64, 1), ascending(256, text(64, 1)))(choices)
            signed["choices"] = dict(sorted(self.choices.items()))
        if self.action == "challenge":
            signed["text"] = self.text

        prefix = "pyvnode/vote/2\n" if self.sealed else "pyvnode/vote/1\n"
        self.statement = (prefix + records.pack([dict(sorted(signed.items()))])).encode()
        self.vote_id = sha256(self.statement).hex()

    def read_subject(self, f: Fields) -> None:
        """M1: read a record about a meeting, a tie or a summary."""
        self.subject = f.required("subject", ID)
        self.decision: Json = {}
        if self.action == "attend":
            self.came = set(f.optional("in", ascending(256, text(128, 1)), ()))
            self.left = set(f.optional("out", ascending(256, text(128, 1)), ()))
            f.items("answers", 256, ID)
            require(not self.came & self.left, "a member is both in and out")
        elif self.action == "tellers":
            self.item = f.required("item", ID)
            self.declared = f.optional("declared", text(128), "")
            self.totals = f.items("totals", 64, read_tellers_totals)
        elif self.action == "supersede":
            self.item = f.required("item", ID)
        elif self.action == "certify":
            self.digest = f.required("digest", ID)
            self.at = f.required("at", ID)
        elif any(name in f for name in ("digest", "question", "by", "options")):
            self.decision = read_decision(f)
        else:
            self.note = f.required("note", text(500))


def read_tellers_totals(value: object) -> Json:
    """M1: read the tellers' totals of one question."""
    f = Fields(value)
    papers = {name: f.required(name, COUNT) for name in ("valid", "blank", "spoilt")}
    return {**papers, "options": f.items("options", 256, COUNT)}


def read_decision(f: Fields) -> Json:
    """M1: read a decision on a tie, and return it as a summary has it."""
    decision: Json = {
        "digest": f.required("digest", ID),
        "question": f.required("question", text(64)),
        "by": f.required("by", matching("lot|chair|run-off")),
        "options": f.items("options", 256, text(64, 1), distinct=True),
    }
    require(len(decision["options"]) >= 2, "a tie needs two options")
    if note := f.optional("note", text(500), ""):
        decision["note"] = note
    return decision


def read_message(message: str, form: Json) -> Json:
    """S2: parse compact JSON that has exactly the fields of a form."""

    def check(value: Any, expected: Any) -> None:
        if callable(expected):
            expected(value)
            return
        require(isinstance(value, dict) and list(value) == list(expected), "a message has other fields")
        for name in expected:
            check(value[name], expected[name])

    try:
        found: Json = sealed.read(message.encode())
        check(found, form)
    except sealed.Invalid as error:
        raise Malformed(str(error)) from None
    return found


def slip_of(code: str) -> str:
    """F8: return the hash of the code on a desk's slip."""
    bare = matching("[0-9A-TV-Za-tv-z]{20}")(SEPARATORS.sub("", code))
    canonical = bare.upper().translate(str.maketrans("OIL", "011"))
    check = sha256(b"pyvnode/card-check/1\n", canonical[:19].encode())[0] >> 3
    require(canonical[19] == BASE32[check], "the code's check character is wrong")
    return sha256(b"pyvnode/slip/1\n", canonical.encode()).hex()
