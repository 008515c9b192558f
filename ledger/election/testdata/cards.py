#!/usr/bin/env python3
"""Makes cards.json: codes, keys and statements of cards, from docs/design/formats.md and not from the Go code."""
import hashlib
import hmac
import json

# RFC 8032, section 5.1, as slow as it is written there.
P = 2**255 - 19
L = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, P - 2, P) % P


def add(a, b):
    x1, y1 = a
    x2, y2 = b
    k = D * x1 * x2 * y1 * y2 % P
    return ((x1 * y2 + y1 * x2) * pow(1 + k, P - 2, P) % P, (y1 * y2 + x1 * x2) * pow(1 - k, P - 2, P) % P)


def times(n, p):
    q = (0, 1)
    while n:
        if n & 1:
            q = add(q, p)
        p = add(p, p)
        n >>= 1
    return q


BY = 4 * pow(5, P - 2, P) % P
XX = (BY * BY - 1) * pow(D * BY * BY + 1, P - 2, P) % P
BX = pow(XX, (P + 3) // 8, P)
if BX * BX % P != XX:
    BX = BX * pow(2, (P - 1) // 4, P) % P
if BX & 1:
    BX = P - BX
B = (BX, BY)


def point(p):
    return (p[1] | (p[0] & 1) << 255).to_bytes(32, "little")


def secret(seed):
    h = hashlib.sha512(seed).digest()
    a = int.from_bytes(h[:32], "little")
    return a & ((1 << 254) - 8) | 1 << 254, h[32:]


def public(seed):
    return point(times(secret(seed)[0], B))


def sign(seed, message):
    a, prefix = secret(seed)
    r = int.from_bytes(hashlib.sha512(prefix + message).digest(), "little") % L
    R = point(times(r, B))
    k = int.from_bytes(hashlib.sha512(R + public(seed) + message).digest(), "little") % L
    return R + ((r + k * a) % L).to_bytes(32, "little")


# docs/design/formats.md, Packing.
def item(v):
    if isinstance(v, int):
        return "i", "i4 %d " % v
    if isinstance(v, str):
        return ("c", "c1 %s " % v) if len(v) == 1 else ("s", "s%d '%s' " % (len(v), v))
    if isinstance(v, list):
        inner = pack(v)
        return "a", "a%d '%s' " % (len(inner), inner)
    if isinstance(v, tuple):
        inner = pack(list(v))
        return "t", "t%d '%s' " % (len(inner), inner)
    pairs = [(k, v[k]) for k in sorted(v, key=lambda k: k.encode())]
    inner = pack([pairs])
    return "d", "d%d '%s' " % (len(inner), inner)


def pack(items):
    done = [item(v) for v in items]
    return "pg s%d '%s' " % (len(done), "".join(l for l, _ in done)) + "".join(t for _, t in done)


# Codes and keys of cards.
ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"


def code(characters):
    return characters + ALPHABET[hashlib.sha256(b"pyvnode/card-check/1\n" + characters.encode()).digest()[0] >> 3]


def seed_of(canonical, network, ballot):
    info = b"pyvnode/card-key/1\n" + bytes.fromhex(network) + bytes.fromhex(ballot)
    extracted = hmac.new(bytes(32), canonical.encode(), hashlib.sha256).digest()
    return hmac.new(extracted, info + b"\x01", hashlib.sha256).digest()


def statement(s):
    fields = {k: s[k] for k in ("action", "ballot", "choices", "n", "network", "reg")}
    if s["action"] == "challenge":
        fields["text"] = s["text"]
    return b"pyvnode/vote/1\n" + pack([fields]).encode()


def main():
    network = hashlib.sha256(b"a network").hexdigest()
    ballot = hashlib.sha256(b"a ballot").hexdigest()
    reg = hashlib.sha256(b"a registration").hexdigest()
    codes = []
    for characters in ("0000000000000000000", "ZZZZZZZZZZZZZZZZZZZ", "7K3QPB0D1RM9VXWT2E8", "0123456789ABCDEFGHJ"):
        canonical = code(characters)
        grouped = "-".join(canonical[i : i + 5] for i in range(0, 20, 5))
        seed = seed_of(canonical, network, ballot)
        codes.append({
            "canonical": canonical,
            "print": grouped,
            "also": [canonical.lower(), grouped.replace("-", " "), " " + grouped.replace("0", "O").replace("1", "l") + "\n",
                     grouped.replace("0", "o").replace("1", "I"), "\u00a0".join(grouped.split("-")), "\u2013".join(grouped.split("-"))],
            "seed": seed.hex(),
            "card": public(seed).hex(),
            "slip": hashlib.sha256(b"pyvnode/slip/1\n" + canonical.encode()).hexdigest(),
        })
    good = codes[2]["canonical"]
    swapped = good[1] + good[0] + good[2:]
    other = good[:18] + ("3" if good[18] != "3" else "4") + good[19]
    bad = [
        {"text": "", "fault": "length", "length": 0},
        {"text": " - ", "fault": "length", "length": 0},
        {"text": good[:19], "fault": "length", "length": 19},
        {"text": good + "0", "fault": "length", "length": 21},
        {"text": good[:5] + "-" + "U" + good[6:], "fault": "character", "position": 6, "character": "U"},
        {"text": good[:19] + "*", "fault": "character", "position": 20, "character": "*"},
        {"text": "é" + good[1:], "fault": "character", "position": 1, "character": "é"},
        {"text": "\uff21" + good[1:], "fault": "character", "position": 1, "character": "\uff21"},
        {"text": good[:2] + "_" + good[2:], "fault": "character", "position": 3, "character": "_"},
        {"text": swapped, "fault": "check"},
        {"text": other, "fault": "check"},
    ]

    seed = bytes.fromhex(codes[2]["seed"])
    statements = []
    for s in (
        {"action": "cast", "choices": {}, "n": 1},
        {"action": "cast", "choices": {"q": ["a"]}, "n": 1_700_000_000},
        {"action": "cast", "choices": {"q": []}, "n": 1_700_000_000},
        {"action": "cast", "choices": {"mayor": ["núñez"], "board": ["ana", "bo", "zoë"], "Z": ["1"], "é": ["x"], "選挙": ["候補"]}, "n": 2},
        {"action": "cast", "choices": {"q": ["B", "a", "ä"]}, "n": 2**32},
        {"action": "uncast", "choices": {}, "n": 3},
        {"action": "withdraw", "choices": {}, "n": 4},
        {"action": "challenge", "choices": {}, "n": 5, "text": "this is not what I did"},
        {"action": "challenge", "choices": {}, "n": 5, "text": "?"},
        {"action": "challenge", "choices": {}, "n": 6, "text": ""},
    ):
        s = {"network": network, "ballot": ballot, "reg": reg, **s}
        signed = statement(s)
        statements.append({**s, "signed": signed.decode(), "event": hashlib.sha256(signed).hexdigest(), "sig": sign(seed, signed).hex()})
    malformed = [
        {"why": "n", "action": "cast", "n": 0},
        {"why": "n", "action": "cast", "n": 2**32 + 1},
        {"why": "action", "action": "register", "n": 1},
        {"why": "action", "action": "", "n": 1},
        {"why": "ascending", "action": "cast", "choices": {"q": ["b", "a"]}, "n": 1},
        {"why": "ascending", "action": "cast", "choices": {"q": ["a", "a"]}, "n": 1},
        {"why": "question ID", "action": "cast", "choices": {"": ["a"]}, "n": 1},
        {"why": "option ID", "action": "cast", "choices": {"q": [""]}, "n": 1},
        {"why": "option ID", "action": "cast", "choices": {"q": ["x" * 65]}, "n": 1},
        {"why": "options are chosen", "action": "cast", "choices": {"q": ["%03d" % i for i in range(257)]}, "n": 1},
        {"why": "questions", "action": "cast", "choices": {"%02d" % i: [] for i in range(65)}, "n": 1},
        {"why": "has choices", "action": "uncast", "choices": {"q": []}, "n": 1},
        {"why": "has choices", "action": "withdraw", "choices": {"q": ["a"]}, "n": 1},
        {"why": "has choices", "action": "challenge", "choices": {"q": ["a"]}, "n": 1, "text": "no"},
        {"why": "has a text", "action": "cast", "n": 1, "text": "no"},
        {"why": "text has 1001 bytes", "action": "challenge", "n": 1, "text": "x" * 1001},
    ]
    for m in malformed:
        m.update(network=network, ballot=ballot, reg=reg)
        m["sig"] = sign(seed, statement({"choices": {}, "text": "", **m})).hex()
    with open("cards.json", "w") as f:
        json.dump({"network": network, "ballot": ballot, "reg": reg, "codes": codes, "bad_codes": bad,
                   "card": codes[2]["card"], "statements": statements, "malformed": malformed}, f, indent=1, ensure_ascii=False)
        f.write("\n")


main()
