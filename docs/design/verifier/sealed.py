"""Checks the count of a secret ballot: the archive that "pyvnode election export BALLOT --as belenios" writes.

The formulas are those of Belenios' specification 3.0 with the group Ed25519; § is a section of it. The group is written as
addition: n times P is what it calls P^n. Nothing but Python's standard library is needed. It is slow on purpose: the
arithmetic stands here as the textbook has it, to be read.
"""

import base64
import hashlib
import json
import tarfile
from collections.abc import Iterator
from typing import Any, BinaryIO, NamedTuple, Optional

MAX_MEMBER = 256 << 20  # bytes of a file in an archive
MAX_WEIGHT = 10**9  # of all votes together


class Invalid(Exception):
    """What does not hold, in words."""


def need(holds: object, text: str) -> None:
    if not holds:
        raise Invalid(text)


def beside(*lists: Any) -> Iterator[Any]:
    """What stands at the same place of some lists, which are equally long."""
    need(len({len(one) for one in lists}) == 1, "a list is longer than another")
    return zip(*lists)


# --- Group (RFC 8032, section 5.1) ------------------------------------------------------------------------
#
# A point (x, y) of the curve -x² + y² = 1 + D x² y² is kept as (X, Y, Z, T) with x = X/Z, y = Y/Z and x y = T/Z, which
# needs no division.

P = 2**255 - 19
D = -121665 * pow(121666, -1, P) % P
Q = 2**252 + 27742317777372353535851937790883648493  # how many points the group has

Point = tuple[int, int, int, int]
NEUTRAL: Point = (0, 1, 1, 0)


def add(a: Point, b: Point) -> Point:
    low, high = (a[1] - a[0]) * (b[1] - b[0]) % P, (a[1] + a[0]) * (b[1] + b[0]) % P
    c, d = 2 * a[3] * b[3] * D % P, 2 * a[2] * b[2] % P
    e, f, g, h = high - low, d - c, d + c, high + low
    return e * f % P, g * h % P, f * g % P, e * h % P


def double(a: Point) -> Point:
    x, y, z = a[0] * a[0] % P, a[1] * a[1] % P, 2 * a[2] * a[2] % P
    h = x + y
    e, g = h - (a[0] + a[1]) ** 2 % P, x - y
    f = z + g
    return e * f % P, g * h % P, f * g % P, e * h % P


def negative(a: Point) -> Point:
    return -a[0] % P, a[1], a[2], -a[3] % P


def same(a: Point, b: Point) -> bool:
    return (a[0] * b[2] - b[0] * a[2]) % P == 0 and (a[1] * b[2] - b[1] * a[2]) % P == 0


def products(*of: tuple[int, Point]) -> Point:
    """The sum of some points, each so many times. They share the doublings."""
    total = NEUTRAL
    for bit in range(max(n.bit_length() for n, _ in of) - 1, -1, -1):
        total = double(total)
        for n, point in of:
            if n >> bit & 1:
                total = add(total, point)
    return total


def text_of(a: Point) -> str:
    """A point as § writes it: its 32 bytes of RFC 8032 from the last to the first, in hex."""
    inverse = pow(a[2], -1, P)
    x, y = a[0] * inverse % P, a[1] * inverse % P
    return f"{y | (x & 1) << 255:064x}"


def point_of(text: object) -> Point:
    """The point of the curve that a text means, of whatever order."""
    need(isinstance(text, str) and len(text) == 64 and text == text.lower(), "a point is not written in its one form")
    try:
        encoded = int(str(text), 16)
    except ValueError:
        raise Invalid("a point is not a hexadecimal number") from None
    y, odd = encoded & (1 << 255) - 1, encoded >> 255
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    need(y < P and x * x % P == square, "a point is not on the curve")
    x = -x % P if x & 1 != odd else x
    point = (x, y, 1, x * y % P)
    need(text_of(point) == text, "a point is not written in its one form")
    return point


def member(text: object) -> Point:
    """A point that has to belong to the group, and is not the neutral one."""
    point = point_of(text)
    need(not same(point, NEUTRAL) and same(products((Q, point)), NEUTRAL), f"{text} is not a member of the group")
    return point


G = point_of(f"{4 * pow(5, -1, P) % P:064x}")


# --- Proofs (§4.5, §4.12, §4.13, §4.16) -------------------------------------------------------------------


def scalar(text: object) -> int:
    need(isinstance(text, str) and 0 < len(text) <= 76 and text.isdecimal() and text.isascii(), "a number is none modulo q")
    n = int(str(text))
    need(n < Q and str(n) == text, "a number is none modulo q, or not written in its one form")
    return n


def proof_of(found: Any) -> tuple[int, int]:
    need(isinstance(found, dict) and list(found) == ["challenge", "response"], "a proof has other fields")
    return scalar(found["challenge"]), scalar(found["response"])


def hashed(prefix: str, commitments: list[Point]) -> int:
    text = prefix + ",".join(map(text_of, commitments))
    return int.from_bytes(hashlib.sha256(text.encode()).digest(), "big") % Q


def knows(prefix: str, found: Any, *of: tuple[Point, Point]) -> bool:
    """Whether a proof shows that somebody knows one number by which each first point was multiplied to get the second."""
    challenge, response = proof_of(found)
    return hashed(prefix, [products((response, base), (challenge, result)) for base, result in of]) == challenge


class Ciphertext(NamedTuple):
    """A number m that is encrypted to a key Y: alpha is r times G, and beta is r times Y and m times G."""

    alpha: Point
    beta: Point


def encrypts_one(prefix: str, key: Point, found: Any, claims: list[tuple[Ciphertext, int]]) -> bool:
    """Whether proofs show that at least one of some ciphertexts encrypts the number beside it, without telling which."""
    need(isinstance(found, list) and len(found) == len(claims), "a vote has another number of proofs")
    commitments, total = [], 0
    for one, (of, number) in zip(found, claims):
        challenge, response = proof_of(one)
        rest = add(of.beta, negative(products((number, G)))) if number else of.beta
        commitments += [products((response, G), (challenge, of.alpha)), products((response, key), (challenge, rest))]
        total += challenge
    return hashed(prefix, commitments) == total % Q


# --- Election and votes (§4.9, §4.10, §4.17) --------------------------------------------------------------


def compact(value: Any) -> bytes:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode()


def read(raw: bytes) -> Any:
    """JSON that is written in the one way: compact."""
    try:
        found = json.loads(raw)
        written = compact(found)
    except (ValueError, RecursionError):
        raise Invalid("something is not JSON") from None
    need(written == raw, "JSON is not written in the one way")
    return found


def base64_hash(raw: bytes) -> str:
    return base64.b64encode(hashlib.sha256(raw).digest()).decode().rstrip("=")


class Election:
    """What is asked, and the key that votes are encrypted to."""

    def __init__(self, raw: bytes) -> None:
        found = read(raw)
        need(isinstance(found, dict) and found.get("version") == 1 and found.get("group") == "Ed25519", "the election is of another kind")
        self.hash, self.name = hashlib.sha256(raw).hexdigest(), base64_hash(raw)
        self.uuid, self.network, self.title = found["uuid"], found["description"], found["name"]
        self.key_text, self.key = found["public_key"], member(found["public_key"])
        self.questions: list[dict[str, Any]] = found["questions"]
        for q in self.questions:
            fits = q["blank"] is True and 1 <= q["min"] <= q["max"] <= len(q["answers"])
            need(fits, "a question does not count blank votes, or nobody could answer it")

    def check_vote(self, raw: bytes) -> tuple[str, list[list[Ciphertext]]]:
        """The card of a vote, and what it encrypts, if all its proofs hold."""
        vote = read(raw)
        need(list(vote) == ["election_uuid", "election_hash", "credential", "answers", "signature"], "a vote has other fields")
        need((vote["election_uuid"], vote["election_hash"]) == (self.uuid, self.name), "a vote is of another election")
        card, signature = vote["credential"], vote.pop("signature")
        need(signature["hash"] == base64_hash(compact(vote)), "what a card signed is not its vote")
        need(knows(f"sig|{signature['hash']}|", signature["proof"], (G, member(card))), f"the signature of the card {card} is wrong")
        need(len(vote["answers"]) == len(self.questions), "a vote answers another number of questions")
        said = f"{self.name}|{card}"
        return card, [self.check_answer(said, q, a) for q, a in zip(self.questions, vote["answers"])]

    def check_answer(self, said: str, question: dict[str, Any], answer: dict[str, Any]) -> list[Ciphertext]:
        """What an answer encrypts: first whether it is blank, then whether it chooses each option."""
        texts = [f"{c['alpha']},{c['beta']}" for c in answer["choices"]]
        choices = [Ciphertext(member(c["alpha"]), member(c["beta"])) for c in answer["choices"]]
        need(len(choices) == 1 + len(question["answers"]) == len(answer["individual_proofs"]), "an answer has another number of choices")
        for text, choice, proofs in zip(texts, choices, answer["individual_proofs"]):
            need(encrypts_one(f"prove|{said}|{text}|", self.key, proofs, [(choice, 0), (choice, 1)]), "a choice is neither yes nor no")
        blank, chosen = choices[0], sum_of(choices[1:])
        whole = f"{said}|{','.join(texts)}|"
        allowed = [(chosen, number) for number in range(question["min"], question["max"] + 1)]
        need(encrypts_one(f"bproof1|{whole}", self.key, answer["overall_proof"], [(blank, 1), *allowed]), "a vote chooses too much or too little")
        need(encrypts_one(f"bproof0|{whole}", self.key, answer["blank_proof"], [(blank, 0), (chosen, 0)]), "a blank vote chooses something")
        return choices


def sum_of(all: list[Ciphertext]) -> Ciphertext:
    total = Ciphertext(NEUTRAL, NEUTRAL)
    for one in all:
        total = Ciphertext(add(total.alpha, one.alpha), add(total.beta, one.beta))
    return total


# --- Key and opening (§4.6, §4.7, §4.18 to §4.21) ---------------------------------------------------------


class Trustees:
    """Those who made the key together. Each has a part of it, and as many as the threshold says open the count."""

    def __init__(self, raw: bytes, key: str) -> None:
        found = read(raw)
        need(len(found) == 1 and found[0][0] == "Pedersen", "the trustees are not those of a threshold")
        made = found[0][1]
        certificates, dealt, self.threshold = made["certs"], made["coefexps"], made["threshold"]
        self.number = len(certificates)
        need(self.number == len(dealt) == len(made["signatures"]) == len(made["verification_keys"]), "a trustee did not say everything")
        need(self.number < 2 * self.threshold <= 2 * self.number, "the threshold is not more than half of the trustees")
        sums = [NEUTRAL] * self.threshold
        signers = []
        for i, (certificate, deal) in enumerate(zip(certificates, dealt)):
            keys, coefficients = json.loads(certificate["message"]), json.loads(deal["message"])["coefexps"]
            context = {"group": "Ed25519", "size": self.number, "threshold": self.threshold, "index": i + 1}
            need(keys["context"] == context and len(coefficients) == self.threshold, "a trustee's certificate is for something else")
            signer = member(keys["verification"])
            both = "certs_sig|" + compact({"certs": certificates, "coefexps": coefficients}).decode()
            for message, signature in [(certificate["message"], certificate["signature"]), (deal["message"], deal["signature"]), (both, made["signatures"][i])]:
                need(knows(f"sigmsg|{message}|", signature, (G, signer)), f"trustee {i + 1} did not sign what it said")
            sums = [add(total, member(text)) for total, text in zip(sums, coefficients)]
            signers.append(signer)
        need(text_of(sums[0]) == key, "the trustees made another key")
        self.parts: list[tuple[str, Point]] = []
        for i, (own, signer) in enumerate(zip(made["verification_keys"], signers)):
            part, text = products(*(((i + 1) ** power, total) for power, total in enumerate(sums))), own["public_key"]
            need(text_of(part) == text and knows(f"pok|Ed25519|{text}|", own["pok"], (G, part)), f"trustee {i + 1} has another part of the key")
            need(knows(f"sigmsg|{text}|", own["signature"], (G, signer)), f"trustee {i + 1} did not sign its part of the key")
            self.parts.append((text, part))


Sums = list[list[Ciphertext]]


def factor_of(alpha: Point, text: object) -> Point:
    """Decode a decryption factor. It must be in the prime-order group, and neutral only if alpha is."""
    return NEUTRAL if text == text_of(NEUTRAL) and same(alpha, NEUTRAL) else member(text)


def check_share(election: Election, part: tuple[str, Point], sums: Sums, share: dict[str, Any]) -> list[list[Point]]:
    """Return the factors of a partial decryption in an archive. Only proofs.py shows that they are right."""
    factors = []
    for of, texts, proofs in beside(sums, share["decryption_factors"], share["decryption_proofs"]):
        factors.append([factor_of(c.alpha, text) for c, text in beside(of, texts)])
        for c, factor, found in beside(of, factors[-1], proofs):
            right = knows(f"decrypt|{election.name}|{part[0]}|", found, (G, part[1]), (c.alpha, factor))
            need(right, "a trustee's share does not open this sum")
    return factors


def weights_at_zero(numbers: list[int]) -> list[int]:
    """By what the values of a polynomial at some numbers are multiplied to get its value at 0 (J. L. Lagrange)."""
    weights = []
    for i in numbers:
        above = below = 1
        for k in numbers:
            if k != i:
                above, below = above * k % Q, below * (k - i) % Q
        weights.append(above * pow(below, -1, Q) % Q)
    return weights


def check_totals(sums: Sums, shares: dict[int, list[list[Point]]], totals: list[list[int]]) -> None:
    numbers = sorted(shares)
    weights = weights_at_zero(numbers)
    for i, (of, told) in enumerate(beside(sums, totals)):
        for n, (c, total) in enumerate(beside(of, told)):
            need(type(total) is int and 0 <= total <= MAX_WEIGHT, "a total is not a number of votes")
            opened = add(c.beta, negative(products(*((w, shares[t][i][n]) for w, t in zip(weights, numbers)))))
            need(same(opened, products((total, G))), f"the sum does not open to the total {total} of question {i + 1}")


# --- Archive (§4.4) ---------------------------------------------------------------------------------------


class Event(NamedTuple):
    type: str
    data: list[bytes]  # what it names, the payload last


def events(file: BinaryIO) -> Iterator[Event]:
    """The events of an archive. Files are named by their hashes, and each event names the one before."""
    parent: Optional[str] = None
    height = 0
    data: list[bytes] = []
    with tarfile.open(fileobj=file, mode="r|") as archive:
        for entry in archive:
            content = archive.extractfile(entry)
            need(content is not None and entry.size <= MAX_MEMBER, f"{entry.name[:80]!r} is no file, or too long")
            raw = content.read() if content else b""
            if (height, data, entry.name) == (0, [], "BELENIOS"):
                continue
            name, _, kind = entry.name.partition(".")
            need(name == hashlib.sha256(raw).hexdigest() and kind in ("data.json", "event.json"), f"{entry.name[:80]!r} was changed")
            if kind == "data.json":
                data.append(raw)
                need(len(data) <= 4, "there is data that no event names")
                continue
            found = read(raw)
            payload = hashlib.sha256(data[-1]).hexdigest() if data else None
            need((found.get("parent"), found["height"], found.get("payload")) == (parent, height, payload), "the archive has a gap")
            yield Event(found["type"], data)
            parent, height, data = name, height + 1, []


def named(payload: Any, data: list[bytes], *fields: str) -> None:
    """A payload names the data before it by their hashes."""
    need([payload[f] for f in fields] == [hashlib.sha256(raw).hexdigest() for raw in data], "the archive names something else than it has")


class Count(NamedTuple):
    """What an archive shows if it holds."""

    election: Election
    sum: str  # hash of the encrypted sum, which the result document names
    votes: int
    voters: int
    totals: list[list[int]]  # of each question: blank, then each option
    trustees: int
    threshold: int
    sums: Sums
    parts: list[tuple[str, Point]]  # the trustees' verification keys


def check_archive(file: BinaryIO) -> Count:
    """Checks everything that an archive says, from the key to the totals."""
    try:
        return check_events(events(file))
    except (tarfile.TarError, EOFError) as error:
        raise Invalid(f"this is not an archive of Belenios: {error}") from None
    except (KeyError, IndexError, TypeError, ValueError, AttributeError, UnboundLocalError, StopIteration) as error:
        raise Invalid(f"the archive has another form: {type(error).__name__} {error}") from None


def check_events(all: Iterator[Event]) -> Count:
    setup = next(all, None)
    need(setup and setup.type == "Setup" and len(setup.data) == 4, "an archive begins with the election")
    assert setup
    named(read(setup.data[3]), setup.data[:3], "election", "trustees", "credentials")
    election = Election(setup.data[0])
    trustees = Trustees(setup.data[1], election.key_text)
    weights: dict[str, int] = {}
    for credential in read(setup.data[2]):
        card, _, weight = credential.partition(",")
        need(card not in weights and 1 <= int(weight or 1) <= MAX_WEIGHT, "a card is listed twice, or has no weight")
        weights[card] = int(weight or 1)

    sums: Sums = [[Ciphertext(NEUTRAL, NEUTRAL)] * (1 + len(q["answers"])) for q in election.questions]
    voted: set[str] = set()
    for event in all:
        if event.type != "Ballot":
            break
        card, vote = election.check_vote(event.data[0])
        need(card in weights and card not in voted, f"the card {card} is no voter's, or votes twice")
        voted.add(card)
        sums = [[sum_of([total, Ciphertext(products((weights[card], c.alpha)), products((weights[card], c.beta)))]) for total, c in zip(of, answer)]
                for of, answer in zip(sums, vote)]

    need(event.type == "EndBallots", "the votes do not end")
    event = next(all)
    document = compact([[{"alpha": text_of(c.alpha), "beta": text_of(c.beta)} for c in of] for of in sums])
    size = read(event.data[1])
    named(size, event.data[:1], "encrypted_tally")
    told = (size["num_tallied"], size["total_weight"])
    need(event.type == "EncryptedTally" and event.data[0] == document and told == (len(voted), sum(weights[card] for card in voted)),
         "the votes do not add up to the encrypted sum")

    shares = {}
    for event in all:
        if event.type != "PartialDecryption":
            break
        owner = read(event.data[1])
        named(owner, event.data[:1], "payload")
        number = owner["owner"]
        need(type(number) is int and 1 <= number <= trustees.number and number not in shares, "a share is nobody's, or there twice")
        shares[number] = check_share(election, trustees.parts[number - 1], sums, read(event.data[0]))
    need(len(shares) == trustees.threshold and event.type == "Result", "the shares are not those of as many trustees as it takes")
    totals = read(event.data[0])["result"]
    check_totals(sums, shares, totals)
    need(next(all, None) is None, "something follows the result")
    return Count(election, hashlib.sha256(document).hexdigest(), len(voted), len(weights), totals, trustees.number, trustees.threshold,
                 sums, trustees.parts)


def check_document(count: Count, document: dict[str, Any]) -> None:
    """Whether a result document is about the same election, the same votes and the same totals. It says which votes count."""
    secret = document.get("sealed")
    need(isinstance(secret, dict) and secret.get("opened") == 1, "the result is of no secret ballot whose count is open")
    assert isinstance(secret, dict)
    need((document["network"], secret["election"]) == (count.election.network, count.election.hash), "the archive is of another election than the result")
    need(secret["sum"] == count.sum, "other votes count in the result than are in the archive")
    for question, totals in beside(document["questions"], count.totals):
        everybody = question["all"]
        told = [part["weight"] for part in [everybody["blank"], *everybody["options"]]]
        need(told == totals, f"the result of question {question['id']!r} has other totals")
