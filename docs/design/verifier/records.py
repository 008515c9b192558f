"""Records of pyvnode: how they are packed, and what makes one valid (docs/design/formats.md, "Record")."""

import base64
import hashlib
import re
import zlib
from bisect import bisect
from collections.abc import Iterable
from itertools import accumulate

MAX_RECORD = 61440
MAX_NESTING = 32


def need(holds, text):
    if not holds:
        raise ValueError(text)


# --- Packing ------------------------------------------------------------------------------------------------

PACK = re.compile(r"pg s[0-9]+ '([ifcsbatd]*)' ")
ITEM = re.compile(r"i4 (?P<int>-?[0-9]{1,1000}) |f8 (?P<float>-?[0-9]{1,400}\.[0-9]{6}) |c1 (?P<char>.) |[sbatd](?P<length>[0-9]{1,5}) '",
                  re.DOTALL)


def unpack(text, depth=0):
    """The items of a pack. It takes more than packs: a text is one only if pack makes the same of its items."""
    head = PACK.match(text)
    need(head and depth <= 3 * MAX_NESTING, "it is not packed, or nested too deeply")  # a dict is three packs deep
    at, items = head.end(), []
    for letter in head[1]:
        found = ITEM.match(text, at)
        need(found, "it is not packed")
        at = found.end()
        if found["length"]:
            inner, at = text[at:at + int(found["length"])], at + int(found["length"]) + len("' ")
            items.append(unquoted(letter, inner, depth + 1))
        else:
            items.append(int(found["int"]) if found["int"] else float(found["float"]) if found["float"] else found["char"])
    return items


def unquoted(letter, inner, depth):
    if letter == "s":
        return inner
    if letter == "b":
        return base64.b64decode(inner)
    items = unpack(inner, depth)
    return dict(items[0]) if letter == "d" else tuple(items) if letter == "t" else items


def pack(items: Iterable[object], level: int = 1) -> str:
    """The one packing of some items."""
    return frame([item(i, level) for i in items])


def frame(packed):
    return f"pg s{len(packed)} '{''.join(p[0] for p in packed)}' {''.join(packed)}"


def item(v, level):
    if isinstance(v, int):
        return f"i4 {v} "
    if isinstance(v, float):
        return f"f8 {v:f} "
    if isinstance(v, str):
        return f"c1 {v} " if len(v) == 1 else quoted("s", v)
    if isinstance(v, bytes):
        return quoted("b", base64.b64encode(v).decode())
    need(level <= MAX_NESTING, "it is nested too deeply")
    if isinstance(v, dict):  # one level, although it is packed as a list of tuples
        return quoted("d", frame([quoted("a", frame([quoted("t", pack(pair, level + 1)) for pair in v.items()]))]))
    return quoted("a" if isinstance(v, list) else "t", pack(v, level + 1))


def quoted(letter, inner):
    return f"{letter}{len(inner)} '{inner}' "


# --- Python text --------------------------------------------------------------------------------------------
#
# Which characters print depends on the version of Unicode, and so on that of Python. Records go by Unicode 14, which
# Python 3.11 has. These are the lengths of the runs of characters that do not print, do, do not and so on, as varints.
# test_verify.py compares them with Python 3.11.

RUNS = zlib.decompress(base64.b85decode(
    "c-mD|OK4qH6lLx6Klj{w^OBdmm-q5M3Hh}7Hc6YLNvx?gF|D;I)z+X?!PbHfbdZ@?q!cr-3Zf`fsEEa()q&OwEJgf)RZyr!@Iw{Bk>W^n<~}b}^xk{!`RudT-e=v"
    "lZ}XwPfX@|aX#f=Qyuct$k-)62N?qu}6<`M~(1~n;CMib`0f}n319$_lMAQX#6p|c|rG+FY>Sli}w`>$|c2YbS0!9L+-~}86w(N>Lj|Cx@6pZ2VP26aUxWb4QZo4"
    "OF29dlOAi;nlNEKJufUHxc>|H_|MRaK>qLL(Ux?1Z#;%!+pv5yC((PJ7h-!`gn-!96W8_4iB%~7oOB*MI`4aArVWqy}P@mrH8*<3}x96~>GqywL}cF^AuJJKm>JG"
    "b6{XE}EBdmlALMIYf5o>Ax#Yo^PUT`|N&C>$fNz0Q#6H8Y}Cd;>uS2{BA68I={Ch&{9yHA><xYE0fGCa`W7MJ^W22qktzy&@TTkekKU)u3IRT}B!m{9Rn3Y$pmtR"
    "ivUf@6FFbzN)&D&X+T4;s;V=ts~4C%F52*|M#iB3f97PRD!w{N9d#)!7<z$Ch*%Y5VP)kDt-Wal}U~~loy28b9TiBy`I#?AtbUFvo2%SPL_MT<_vW!!lFFIhrVz$"
    "l;q@@+kPi{Y|sRyDu^UU`8?hBp`aOq=CGbd2c%TkfV>RR!e9|FN=g(^VJpjsvc9L3kYnP0J|iZ^PopL#^B&pn>S{#QF(9+y^Wd2MvR`hqJCnftM71Sb{k}`&y1Xr"
    "G48tw6QZUM51C_99-3|_+dPP-XX-*btif5L;T#bbE#+jw&kPL1{)TpW|Mh0{D{@Lkt+KgNO7Bv`95FOfPhr23+J;jnc#7XUeO1q8MyU=cj+`}j)?HJwLQVi#l=mq"
    "7q{BKRb$C`+WSB7<}p2LGs^;M3585-<cPP|S#=Cz-xQZ7rISUi3>SSHf4bDfJZIKN_PoRaFQJ)G{};F=gi=4+zK5wiU;#;AzYJL|RPet?@c{(b7c1msicYv$1>pp"
    "uXAMe&jJqW!w@ncUpBDNO@j-UF}er2UHboNcG-ct<^O;!e5S6qZy%*<Ta(x*K-CF3Z+g-lQ>6koK%N)Bd<hg)>}IH~Pn^<klDegdd^<_Q}qbb0~(Ru6qOb;g0w-i"
    "N6{ICdgnf7nJ3`hsk2SuoSKlT_C!wa)taW+xUr%1#0p34aNk^Ptp}?6y_Cfu>52c3_bz1Z9gd4^rF7~;4L5Va+MA7@jQ;jzSSWXX>0xF6=(4*vbDjZpadsU*hw$Y"
    "s5~BWF8Uk;{%y?F(oyNSuJk#4YgC&^#d=sXT-<q(bIkNMTW4)tqmYpjN*GrYiPGL{YmIvem>uxX+8bX|bF*oF1f3qs-kpEFd|v*XTpfJxyOBTe4{c70>H"
))


def varints(raw):
    n = shift = 0
    for byte in raw:
        n, shift = n | (byte & 127) << shift, shift + 7
        if byte < 128:
            yield n
            n = shift = 0


RUN_STARTS = list(accumulate(varints(RUNS)))


def prints(char):
    return bisect(RUN_STARTS, ord(char)) % 2 == 1


def python_repr(v):
    """What repr gives in Python 3.11."""
    if isinstance(v, str):
        quote = '"' if "'" in v and '"' not in v else "'"
        return quote + "".join("\\" + c if c in ("\\", quote) else c if prints(c) else c.encode("unicode_escape").decode() for c in v) + quote
    if isinstance(v, dict):
        return "{" + ", ".join(f"{python_repr(k)}: {python_repr(w)}" for k, w in v.items()) + "}"
    if isinstance(v, list):
        return "[" + ", ".join(map(python_repr, v)) + "]"
    if isinstance(v, tuple):
        return "(" + ", ".join(map(python_repr, v)) + ("," if len(v) == 1 else "") + ")"
    return repr(v)


def python_str(v):
    return v if isinstance(v, str) else python_repr(v)


# --- What makes a record valid ------------------------------------------------------------------------------

UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")

NOT_IN_HASH = ("_Hash", "_PrevHash", "_Link", "_PowRand", "_Proof", "Replicated")
NOT_IN_PROOF = ("_Hash", "_PrevHash", "_Link", "_Proof", "Replicated")
NOT_IN_LINK = ("_Hash", "_Link", "_Proof", "Replicated")
NOT_IN_CONTENT = ("Replicated", "_PrevHash", "_Link", "_PowRand", "_Proof")


def without(r, keys):
    return {k: v for k, v in r.items() if k not in keys}


def new_hash(text):
    return hashlib.sha256(text.encode()).hexdigest()


def old_hash(text):
    """As the original server has it: over code page 437 if all of the text can be written so."""
    try:
        return hashlib.sha256(text.encode("cp437")).hexdigest()
    except UnicodeEncodeError:
        return new_hash(text)


def is_digest(v: object) -> bool:
    return isinstance(v, str) and re.fullmatch("[0-9a-f]{64}", v) is not None


def check(raw, strength):
    """The dict of a record in normal form with enough proof of work. A ValueError says what is wrong."""
    need(0 < len(raw) <= MAX_RECORD, f"it has {len(raw)} bytes")
    try:
        text = raw.decode()
        items = unpack(text)
        r = items[0] if pack(items) == text else None
    except (ValueError, TypeError, IndexError):
        r = None
    need(isinstance(r, dict) and len(items) == 1, "it is not packed as one dict, or not in the one way")
    need(all(isinstance(k, str) for k in r) and list(r) == sorted(r), "its keys are not text in order")
    need(type(r.get("Replicated")) is int and r["Replicated"] == 0, "Replicated is not 0")
    need(isinstance(r.get("header"), str) and UUID.fullmatch(r["header"]), "its header is not a UUID")
    need(isinstance(r.get("PayLoad"), dict), "there is no PayLoad")
    need(isinstance(r.get("_PowRand", b""), bytes), "_PowRand is not bytes")

    values = pack([list(without(r, NOT_IN_HASH).values())])
    need(is_digest(r.get("_Hash")) and r["_Hash"] in (new_hash(values), old_hash(values)), "_Hash is not that of its values")
    worked = "".join(k + python_str(v) for k, v in without(r, NOT_IN_PROOF).items())
    need(is_digest(r.get("_Proof")) and r["_Proof"] == old_hash(worked), "_Proof is not that of its values")
    need(r["_Proof"].endswith("0" * strength), f"its proof of work has fewer than {strength} zeros")
    if "_Link" in r:
        linked = pack([without(r, NOT_IN_LINK)])
        need(is_digest(r["_Link"]) and is_digest(r.get("_PrevHash")) and r["_Link"] == old_hash(linked), "_Link is not that of its values")
    return r


def content_id(r: dict[str, object]) -> str:
    return new_hash(pack([without(r, NOT_IN_CONTENT)]))
