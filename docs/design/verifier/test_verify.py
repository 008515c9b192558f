#!/usr/bin/env python3
"""Tries the verifier with files of cases: test_verify.py FILE…

ledger/proof/testdata/receipts.json is such a file, and shows the form. A case has a receipt, an export, a certificate or the archive of a secret
ballot, perhaps with its certificate, all but the first in base64. Of a receipt the reason has to be the very same one; of the others it only matters whether there is one.
A case can also have the definition of a ballot, alone or with the outcome to compute, which may come from an export.
A case with an export can have a summary to check against it, in base64.
With the proofs of an archive, in base64, the reason is "unproved", "contradicted", "group" or "invalid".
A case can have a result document with the kinds of its caveats.
The reason of a chain of handovers is "genesis", or the first network of each of its networks.
A case with a receipt can say by when its record existed, and ask for every bit of its sightings to be flipped, as in sightings.json.
"""

import base64
import io
import json
import sys
import unicodedata
from collections.abc import Iterator

import caveats
import definitions
import existence
import proofs
import records
import sealed
import stated
import verify
from primitives import peer_id


def ballot_reason(case: dict) -> str:
    try:
        if "export" in case:
            export = io.BytesIO(base64.b64decode(case["export"]))
            found = verify.check_outcome(export, json.dumps(case["document"]).encode(), case.get("blt") or [])[2]
        else:
            definition = definitions.Definition(case["definition"])
            if "outcome" not in case:
                return ""
            found = stated.outcomes(definition, case["document"], case["decisions"] or [], case.get("blt") or [])
    except (ValueError, verify.Fault) as error:
        return str(error)
    same = [all((value or None) == (want.get(name) or None) for name, value in vars(got).items()) for got, want in zip(found, case["outcome"])]
    return "" if same == [True] * len(case["outcome"]) else f"the outcome is {found}"


def chain_reason(text: str) -> str:
    try:
        return " ".join(g.first.network.hex() for g in verify.read_chain(text.encode()))
    except verify.Fault as fault:
        return fault.reason


def proofs_reason(count: sealed.Count, raw: bytes) -> str:
    try:
        return "" if proofs.proves(count, raw) else "unproved"
    except sealed.Invalid as error:
        return next((word for word in ("contradicted", "group") if word in str(error)), "invalid")


def flipped_sightings(sighting: dict) -> Iterator[dict]:
    """Yield a sighting with each of its bits flipped in turn."""
    def flips(text: str) -> Iterator[str]:
        raw = base64.b64decode(text)
        for bit in range(8 * len(raw)):
            changed = bytearray(raw)
            changed[bit // 8] ^= 1 << bit % 8
            yield base64.b64encode(changed).decode()

    for name in sighting.keys() - {"path"}:
        yield from ({**sighting, name: text} for text in flips(sighting[name]))
    path = sighting.get("path", [])
    for i, sibling in enumerate(path):
        yield from ({**sighting, "path": [*path[:i], text, *path[i + 1:]]} for text in flips(sibling))


def receipt_reason(case: dict, g: verify.Genesis) -> str:
    file = case["receipt"]
    if case.get("reason") and file.startswith("pyvnode/"):
        file = json.dumps({"receipt": file})  # so that its line endings stay as they are
    found, existed = verify.check_receipt_file(file.encode(), g)
    if "existence" in case:
        got = {
            "by": existence.end_of(existed.second) or "",
            "parties": [g.parties[peer_id(key)] for key in existed.parties],
            "seen": [f"{g.parties[peer_id(c.party)]} {existence.end_of(c.second) or ''}" for c in existed.seen],
            "not_shown": [g.parties[peer_id(key)] for key in existed.not_shown],
        }
        if got != case["existence"]:
            return f"it proves {got}"

    for sighting in json.loads(case["receipt"])["seen"] if case.get("flip") else []:
        for changed in flipped_sightings(sighting):
            try:
                verify.check_sightings([changed], found.entry, g)
            except verify.Fault as fault:
                if fault.reason == "seen":
                    continue
            return f"it does not refuse the sighting {changed} as such"
    return ""


def reason(case, genesis):
    if "caveats" in case:
        found = " ".join(kind for kind, _ in caveats.of_document(case["document"]))
        return "" if found == case["caveats"] else f"the caveats are {found!r}"
    if "definition" in case or "outcome" in case:
        return ballot_reason(case)
    if "chain" in case:
        return chain_reason(case["chain"])
    g = verify.Genesis(case.get("genesis", genesis).encode())
    try:
        if "archive" in case:
            certificate = base64.b64decode(case["certificate"]) if "certificate" in case else None
            count, _ = verify.check_count(io.BytesIO(base64.b64decode(case["archive"])), certificate, g)
            if "proofs" in case:
                return proofs_reason(count, base64.b64decode(case["proofs"]))
        elif "receipt" in case:
            return receipt_reason(case, g)
        elif "summary" in case:
            verify.check_summary(io.BytesIO(base64.b64decode(case["export"])), base64.b64decode(case["summary"]), [])
        elif "export" in case:
            verify.check_export(io.BytesIO(base64.b64decode(case["export"])))
        else:
            verify.check_certificate(base64.b64decode(case["certificate"]), g)
            if verify.is_unproved(base64.b64decode(case["certificate"]), g) != case.get("unproved", False):
                return "decryption"
        return ""
    except verify.Fault as fault:
        return fault.reason


def main():
    tried = failed = 0
    if unicodedata.unidata_version == "14.0.0":
        printable = bytes(map(str.isprintable, map(chr, range(sys.maxunicode + 1))))
        runs = zip([0, *records.RUN_STARTS], [*records.RUN_STARTS, len(printable)])
        assert printable == b"".join(bytes([i % 2]) * (end - start) for i, (start, end) in enumerate(runs))
    for name in sys.argv[1:]:
        with open(name, encoding="utf-8") as file:
            vectors = json.load(file)
        for case in vectors["cases"]:
            got, want, tried = reason(case, vectors.get("genesis")), case["reason"], tried + 1
            if got != want and ("receipt" in case or "chain" in case or "proofs" in case or not got or not want):
                failed += 1
                print(f"{case['name']}: got {got!r}, want {want!r}")
    print(f"{tried} cases, {failed} failed")
    return 0 if tried and not failed else 1


if __name__ == "__main__":
    sys.exit(main())
