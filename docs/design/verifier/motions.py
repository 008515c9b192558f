"""Derives the wording of motions, and checks tellers' counts (docs/design/meetings.md)."""

from __future__ import annotations

import re
from typing import Any

from definitions import MAX_COUNT, is_between

MAX_DETAILS = 16000
MAX_WORDING = 20001
MAX_UUID = 128
MAX_UNITS = 10**15
ASSET = re.compile(r"([A-Za-z0-9-]{1,16})/([0-9])")

Json = dict[str, Any]


def lenient(value: object, most: int) -> str:
    """Return a text of at most so many bytes, or else an empty one."""
    return value if isinstance(value, str) and len(value.encode()) <= most else ""


def is_motion(definition: Json) -> bool:
    """Report whether a ballot consists of a single motion."""
    return len(definition["questions"]) == 1 and definition["questions"][0].get("motion") == 1


def amount_of(definition: Json) -> str:
    """Return the amount of the first question as its details state it, or an empty text."""
    question = definition["questions"][0]
    amount = question.get("amount")
    if not isinstance(amount, dict) or question.get("motion") != 1 or not is_between(amount.get("units"), 1, MAX_UNITS):
        return ""
    asset = ASSET.fullmatch(str(amount.get("asset")))
    if asset is None:
        return ""
    places = int(asset[2])
    whole, part = divmod(amount["units"], 10**places)
    text = f"{whole}.{part:0{places}} {asset[1]}" if places else f"{whole} {asset[1]}"
    return text if lenient(question.get("details"), MAX_DETAILS).endswith(": " + text) else ""


def wording_of(definition: Json) -> str:
    """Return the operative text of the first question."""
    question = definition["questions"][0]
    text, details = str(question.get("text") or definition["title"]), lenient(question.get("details"), MAX_DETAILS)
    if not details:
        return text
    if text == definition["title"] and (not amount_of(definition) or "\n" in details):
        return details
    return text + "\n" + details


def rewords(definition: Json) -> Json | None:
    """Return an amendment's link to its motion, or None for any other item."""
    link = definition.get("rewords")
    if not isinstance(link, dict) or not is_motion(definition):
        return None
    motion, base = lenient(link.get("motion"), MAX_UUID), lenient(link.get("base"), MAX_WORDING)
    return {"motion": motion, "base": base} if motion and base and motion != definition["uuid"] else None


def concerns(definition: Json) -> set[str]:
    """Return the uuid of an item and, for an amendment, that of its motion."""
    link = rewords(definition)
    return {definition["uuid"], link["motion"]} if link else {definition["uuid"]}


class Proceedings:
    """The effects of a meeting's items on the later ones."""

    def __init__(self) -> None:
        """Start before the first item."""
        self.adopted: dict[str, Json] = {}  # the last carried amendment, by the motion's uuid
        self.taken: set[str] = set()  # uuids on which a vote stands

    def allows(self, definition: Json, moved: Json | None) -> bool:
        """Report whether an item can come next. For an amendment, moved is its motion's last definition."""
        if concerns(definition) & self.taken:
            return False
        adopted, link = self.adopted.get(definition["uuid"]), rewords(definition)
        if adopted and any(part(definition) != part(adopted) for part in (is_motion, wording_of, amount_of)):
            return False
        if link is None:
            return True
        current = self.adopted.get(link["motion"], moved)
        return current is not None and wording_of(current) == link["base"]


def fits(totals: object, question: Json, present: int) -> bool:
    """Report whether those present can have cast the tellers' totals for a question."""
    if not isinstance(totals, dict) or not isinstance(totals.get("options"), list):
        return False
    votes, papers = totals["options"], [totals.get(name, -1) for name in ("valid", "blank", "spoilt")]
    if len(votes) != len(question["options"]) or not all(is_between(n, 0, MAX_COUNT) for n in votes + papers):
        return False
    valid, least, most = papers[0], max(1, question.get("min", 0)), question.get("max", 1)
    return bool(sum(papers) <= present and max(votes) <= valid and valid * least <= sum(votes) <= valid * most)


def tellers_count(definition: Json, says: Json, present: int) -> Json | None:
    """Return the count in a tellers record as a summary has it, or None if it is invalid."""
    totals, declared, questions = says.get("totals", []), says.get("declared", ""), definition["questions"]
    if declared != "":
        plain = definition["by"] == "hands" and not definition.get("weights") and is_motion(definition)
        valid = plain and declared in ("carried", "rejected") and totals == []
        return {"declared": declared, "present": present} if valid else None
    if not isinstance(totals, list) or len(totals) != len(questions):
        return None
    if not all(fits(t, q, present) for t, q in zip(totals, questions)):
        return None
    names = ("options", "valid", "blank", "spoilt")
    return {"totals": [{name: t[name] for name in names} for t in totals], "present": present}


def attested(document: Json, count: Json) -> Json:
    """Return the questions of a result document with the tellers' totals in place of its empty ones."""

    def both(n: int) -> Json:
        return {"number": n, "weight": n}

    def totals(question: Json, t: Json) -> Json:
        return {
            "options": [{"id": o["id"], **both(n)} for o, n in zip(question["all"]["options"], t["options"])],
            "registered": both(count["present"]),
            "valid": both(t["valid"]),
            "blank": both(t["blank"] + t["spoilt"]),
        }

    return {"questions": [{"all": totals(q, t)} for q, t in zip(document["questions"], count["totals"])]}
