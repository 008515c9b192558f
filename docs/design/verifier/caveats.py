"""The reasons to doubt a result that its signed document contains."""

from collections.abc import Iterator
from typing import Any

NOT_CHECKED = (
    "NOT CHECKED: challenges, evidence and proofs that came after the count, and whether a motion's answers are in the order "
    "for, against. A result document alone also lacks decisions on ties, and a meeting's quorum."
)


def of_document(document: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the kind and the text of each caveat in a result document."""
    for alarm in document["alarms"]:
        yield "alarm", f"cosigners backed two branches of the log of {alarm['origin']!a}: the result cannot be trusted"
    for question in document["questions"]:
        if question["outcome_depends"]:
            yield "depends", f"the outcome of {question['id']!a} depends on late, replaced or contested voters"
    if document["close"]:
        for party in document["missing"]["cosigners"]:
            yield "no-view", f"the ballot was closed without the view of the cosigner {party!a}"
        for party in document["missing"]["desks"]:
            yield "no-shut", f"the ballot was closed before the desk {party!a} had shut"
    if document["flags"]:
        yield "flags", f"voter IDs and electronic IDs that do not match one to one: {len(document['flags'])}"
    if document["challenges"]:
        yield "challenges", f"challenges by voters: {len(document['challenges'])}"


def describe(signed: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield a label and a text for each caveat of a result document or a summary."""
    if signed["test"]:
        yield "WARNING", "this was a rehearsal"
    if meeting := signed.get("meeting"):
        if not meeting["ended"]:
            yield "WARNING", "the meeting has not ended"
        if meeting["challenges"]:
            yield "WARNING", f"challenges by members of the meeting: {len(meeting['challenges'])}"
    for item in signed.get("items", [{"document": signed}]):
        title = f"{item['title']!r}: " if meeting else ""
        if item.get("tellers"):
            yield "note", f"{title}its result is attested by the office, and cannot be checked from the ledger"
        if item.get("omitted"):
            yield "note", f"{title}its key was made without {item['omitted']!a}"
        if item.get("roll") and any(item["roll"].values()):
            yield "note", f"{title}its roll rests on the office's word for {item['roll']!a}"
        if item["document"]:
            for kind, text in of_document(item["document"]):
                yield "ALARM" if kind == "alarm" else "WARNING", title + text
    yield "limits", NOT_CHECKED
