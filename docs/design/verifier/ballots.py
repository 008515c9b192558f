"""Finds the official ballots and their events, and makes the first checks (docs/design/spec/ballots.md)."""

from __future__ import annotations

from collections import defaultdict
from functools import lru_cache

import sealed
from confirmation import Branches, Domain, Entry, Ledger
from definitions import Definition
from events import ACTIONS, TRUSTEE_ACTIONS, Choices, Event


class Ballots:
    """The records of kinds ballot and vote in a whole ledger."""

    def __init__(self, ledger: Ledger) -> None:
        self.ledger = ledger
        self.events = {e.hash: Event(e, ledger.network) for e in ledger.entries.values() if e.kind in ACTIONS}
        self.valid = [event for event in self.events.values() if event.valid]

        self.definitions: dict[str, list[Event]] = defaultdict(list)  # V1: the official ones, by ballot
        for event in self.valid:
            origin = event.entry.origin
            if event.action == "define" and origin == event.definition.registrar and origin in ledger.named:
                self.definitions[event.entry.content_id].append(event)

        self.permitted: dict[Event, Definition] = {}  # V5: each permitted serve, with its ballot
        for event in self.valid:
            if event.action == "serve":
                for define in self.definitions.get(event.ballot, []):
                    if define.entry in event.entry.past and event.entry.origin in define.definition.desks:
                        self.permitted[event] = define.definition

        self.official = {ballot_id: Ballot(self, ballot_id) for ballot_id in self.definitions}

    def closings(self, event: Event) -> list[Event]:
        """V12: return the closing entries that a view or shut lists."""
        listed = [self.events[name] for name in event.closings if name in self.events]
        return [closing for closing in listed if closing.action == "closing" and closing.ballot]

    def is_informed(self, event: Event) -> bool:
        """V12: report whether a view or shut lists only closing entries in its past."""
        return sum(closing.entry in event.entry.past for closing in self.closings(event)) == len(event.closings)


class Ballot:
    """An official ballot, with the rules that do not depend on a tally."""

    def __init__(self, index: Ballots, ballot_id: str) -> None:
        self.index = index
        self.ledger: Ledger = index.ledger
        self.id = ballot_id
        self.definition: Definition = index.definitions[ballot_id][0].definition
        self.trustees = self.definition.sealed.origins if self.definition.sealed else []
        self.threshold = self.definition.sealed.threshold if self.definition.sealed else 0
        self.strict_cards = bool(self.definition.sealed or self.definition.meeting)
        self.serves = self.effective_serves()
        self.events: list[Event] = [event for event in index.events.values() if self.has_event(event)]

    def is_defined(self, within: Branches | Domain) -> bool:
        """V1: report whether some entries include an official definition."""
        return any(event.entry in within for event in self.index.definitions[self.id])

    def has_event(self, event: Event, domain: Domain | None = None) -> bool:
        """V2: report whether a record is an event of this ballot, by default in the whole ledger."""
        entry = event.entry
        if event.ballot:
            return event.ballot == self.id
        if entry.kind == "vote":
            matches = event.action in ACTIONS["vote"] and entry.payload.get("buuid") == self.definition.uuid
            return bool(self.definition.original) and matches and self.in_service(entry)
        return entry.content_id == self.id or any(
            closing.valid and closing.ballot == self.id and self.by_registrar(closing)
            for closing in self.index.closings(event)
            if domain is None or closing.entry in domain
        )

    def effective_serves(self) -> list[Event]:
        """V5: return the serves for this ballot that take effect."""
        uuid = self.definition.uuid
        effective: list[Event] = []
        for serve, served in self.index.permitted.items():
            competes = served.uuid == uuid and served.rules <= max(3, self.definition.rules)
            if competes and serve.buuid in ("", uuid) and not any(e.entry.precedes(serve.entry) for e in effective):
                effective.append(serve)
        return [serve for serve in effective if serve.ballot == self.id]

    def in_service(self, entry: Entry) -> bool:
        """V5: report whether an entry is written in service."""
        return any(serve.entry.precedes(entry) for serve in self.serves)

    def by_registrar(self, event: Event) -> bool:
        return event.entry.origin == self.definition.registrar

    def first_checks(self, event: Event, live: dict[str, Event] | None = None) -> str:
        """V6: return the reason for refusing an event, if any. Vote records need the live registrations."""
        if not event.entry.sound:
            return "unsound"
        if event.error or self.excludes(event) or not self.labels_fit(event, live or {}):
            return "malformed"
        if not self.has_role(event):
            return "not-authorised"
        if event.buuid not in ("", self.definition.uuid):
            return "ballot-mismatch"
        return ""

    def passing(self, action: str, within: Branches | Domain) -> list[Event]:
        """Return the events with an action of kind ballot that pass the first checks."""
        return [e for e in self.events if e.action == action and e.entry in within and not self.first_checks(e)]

    def excludes(self, event: Event) -> bool:
        """V6: report whether this ballot does not take a well-formed record."""
        d = self.definition
        if event.form == "original" and not d.original:
            return True
        if event.action == "reschedule":
            return d.rules < 3
        if event.action in TRUSTEE_ACTIONS:
            return not d.sealed
        if event.action == "cast":
            return bool(event.sealed) != bool(d.sealed)
        if event.action != "register" or not event.ballot:
            return False
        if d.voters == ("desk" if event.card else "card"):
            return True
        return self.strict_cards and not (in_group(event.card) and (d.weights or event.weight == 1))

    def labels_fit(self, event: Event, live: dict[str, Event]) -> bool:
        """V6: compare a vote record's labels with its registration and its choices."""
        if event.form not in ("carrier", "plain") or event.reg not in live:
            return True
        registration = live[event.reg]
        if event.voter not in ("", registration.voter) or event.electronic_id not in ("", registration.electronic_id):
            return False
        if event.action != "cast" or event.vprim is None:
            return True
        if len(self.definition.questions) != 1 or self.choices(event) is None:
            return True
        return self.meaning(event.vprim) == {question: ids for question, ids in event.choices.items() if ids}

    def has_role(self, event: Event) -> bool:
        """V6: report whether an event's origin may write it."""
        action = event.action
        origin = event.entry.origin
        if event.form == "carrier" or action == "count-share":
            return True
        if action in ("define", "open", "reschedule", "closing", "close") or (action == "register" and event.ballot):
            return self.by_registrar(event)
        if action in ("serve", "cast", "uncast"):
            return origin in self.definition.desks
        if action == "withdraw":
            return origin in self.definition.desks or self.by_registrar(event)
        if action == "shut":
            return self.in_service(event.entry)
        if action == "view":
            return origin in self.ledger.cosigners
        return action not in TRUSTEE_ACTIONS or self.trustee_number(origin) > 0

    def trustee_number(self, origin: str) -> int:
        """Return the number of a named trustee, and 0 for any other origin."""
        return self.trustees.index(origin) + 1 if origin in self.trustees and origin in self.ledger.named else 0

    def meaning(self, vprim: str) -> Choices | None:
        """V18: return the choices that a vprim means, if any."""
        question, *others = self.definition.questions
        if vprim in ("", "None"):
            return {}
        for names in (question.options, question.labels):
            if vprim in names and not others:
                return {question.id: [question.options[names.index(vprim)]]}
        return None

    def choices(self, cast: Event) -> Choices | None:
        """V18: return the option IDs that a cast chooses in each question, or None if they are invalid."""
        questions = self.definition.questions
        given = self.meaning(cast.vprim or "") if cast.form == "original" and not cast.choices else cast.choices
        if given is None or not given.keys() <= {q.id for q in questions}:
            return None

        choices = {}
        for q in questions:
            ids = given.get(q.id, [])
            if q.rule:
                if not all(option.startswith(f"{rank:03}.") for rank, option in enumerate(ids, 1)):
                    return None
                ids = [option[4:] for option in ids]
            if len(set(ids) & set(q.options)) != len(ids) or (ids and not q.min <= len(ids) <= q.max):
                return None
            choices[q.id] = ids
        return choices


@lru_cache(maxsize=65536)
def in_group(card: str) -> bool:
    """Report whether a card key is in the prime-order group."""
    try:
        sealed.member(bytes.fromhex(card)[::-1].hex())
    except sealed.Invalid:
        return False
    return True
