"""Reads the definition of a ballot (docs/design/spec/fields.md)."""

from __future__ import annotations

from fields import (
    ASSET,
    FLAG,
    ID,
    UNITS,
    Fields,
    integer,
    list_of,
    matching,
    peer,
    require,
    text,
)
from primitives import Json

MAX_SEALED = 32768  # bytes of a sealed vote

# The version of the rules that added each field of a definition, question or threshold.
ADDED = {
    "sealed": 2,
    **dict.fromkeys(("proxies", "turnout", "motion", "rule", "lot", "least"), 3),
    **dict.fromkeys(("meeting", "item", "members", "number", "rewords"), 4),
    "by": 5,
}


class Trustees:
    """S1: the trustees of a secret ballot or a meeting."""

    def __init__(self, value: object) -> None:
        f = Fields(value)
        self.origins = f.items("trustees", 32, peer, distinct=True)
        self.threshold = f.required("threshold", integer(len(self.origins) // 2 + 1, len(self.origins)))


class MeetingTerms:
    """F3: the field meeting."""

    def __init__(self, value: object) -> None:
        f = Fields(value)
        self.secret = f.optional("secret", FLAG, 0)
        self.quorum = f.optional("quorum", integer(1, 2**52), 0)
        self.trustees = Trustees(value) if "trustees" in f or "threshold" in f else None


class Definition:
    """F3: a well-formed definition."""

    def __init__(self, payload: object) -> None:
        self.rules = Fields(payload).rules(newest=5)
        f = Fields(payload).since(self.rules, ADDED)
        self.registrar = f.required("registrar", peer)
        self.title = f.required("title", text(500))
        self.uuid = f.required("uuid", text(128))
        self.voters = f.required("voters", matching("card|desk|both"))
        self.desks = f.items("desks", 256, peer, distinct=True)
        self.overwrite = f.optional("overwrite", integer(-1, 2**31), -1)
        self.weights = f.optional("weights", FLAG, 0)
        self.late = f.optional("late", FLAG, 0)
        self.original = f.optional("original", FLAG, 0)
        self.test = f.optional("test", FLAG, 0)
        for name, most in (("opens", 128), ("closes", 128), ("zone", 128), ("contact", 500)):
            f.optional(name, text(most), "")
        self.needs_vote = f.lenient("needs_vote", FLAG, 0)
        self.amends = f.lenient("amends", list_of(32, ID, distinct=True), None)

        self.sealed = f.optional("sealed", Trustees, None)
        self.proxies = f.optional("proxies", integer(0, 10**6), 0)
        self.meeting = f.optional("meeting", MeetingTerms, None)
        self.item = f.optional("item", ID, "")
        self.members = f.optional("members", integer(1, 2**52), 0)
        self.number = f.lenient("number", text(16), "")
        self.by = f.optional("by", matching("|hands|paper"), "")

        self.questions: list[Question] = f.items("questions", 64, lambda value: Question(value, self))
        self.is_motion = len(self.questions) == 1 and bool(self.questions[0].motion)
        self.rewords = f.lenient("rewords", self.read_rewords, None)
        self.measure = "weight" if self.weights else "number"  # D2
        self.check_combinations()

    def check_combinations(self) -> None:
        """F3, F4, S1: check the fields that depend on each other."""
        ranked = sum(len(q.options) for q in self.questions if q.rule)
        require(0 < len(self.questions) == len({q.id for q in self.questions}), "questions are missing or repeated")
        require(self.sealed or self.rules != 2, "rules 2 require sealed")
        require(not (self.meeting and self.item), "a ballot has both meeting and item")
        require(self.item or not (self.members or self.by), "members and by require item")
        require(not (self.by and (self.sealed or self.late or ranked)), "by excludes sealed, late and rankings")
        require(not (ranked and (self.sealed or self.original)), "rankings exclude sealed and original")
        require(ranked <= 200, "too many options are ranked")
        if self.sealed:
            require(len(self.sealed.origins) >= 2 or self.rules >= 4, "a sole trustee requires rules 4")
            require(self.voters == "card" and not self.desks and not self.original, "secret votes require cards")
            require(0 <= self.overwrite <= 100, "overwrite is not 0 to 100")
            require(all(len(q.options) <= 64 for q in self.questions), "a secret question has too many options")
            require(self.sealed_size() <= MAX_SEALED, "a sealed vote would be too long")

    def sealed_size(self) -> int:
        """S5: return the length of a sealed vote. Each ciphertext and each proof has 64 bytes."""
        return 64 * (1 + sum(3 * (len(q.options) + 1) + (q.max - q.min + 2) + 2 for q in self.questions))

    def read_rewords(self, value: object) -> dict[str, str]:
        """M7: read an amendment's link to its motion."""
        f = Fields(value)
        motion = f.required("motion", text(128))
        require(self.is_motion and motion != self.uuid, "this is not an amendment")
        return {"motion": motion, "base": f.required("base", text(20001))}


class Question:
    """F4: a well-formed question."""

    def __init__(self, value: object, ballot: Definition) -> None:
        f = Fields(value).since(ballot.rules, ADDED)
        options = f.items("options", 256, Fields)
        self.id = f.required("id", text(64))
        self.text = f.optional("text", text(4000), "")
        self.details = f.lenient("details", text(16000), "")
        self.options = [option.required("id", text(64)) for option in options]
        self.labels = [option.required("label", text(500)) for option in options]
        require(0 < len(options) == len(set(self.options)), "options are missing or repeated")

        self.max = f.optional("max", integer(1, len(options)), 1)
        self.min = max(1, f.optional("min", integer(0, self.max), 0))  # of a vote that is not blank
        self.seats = f.optional("seats", integer(1, 256), 1)
        self.motion = f.optional("motion", FLAG, 0)
        self.amount = f.lenient("amount", self.read_amount, "")
        self.rule = f.optional("rule", matching("|instant-runoff|scottish-stv"), "")
        self.lot = f.items("lot", 256, text(64))
        bases = "registered|cast|valid|for-and-against" if self.motion else "registered|cast|valid"
        self.threshold = f.optional("threshold", lambda v: read_threshold(v, bases, ballot), None)
        self.turnout = f.optional("turnout", lambda v: read_threshold(v, "registered", ballot), None)

        if self.motion:
            require(len(options) in (2, 3) and self.threshold and self.max == self.seats == 1, "a motion is malformed")
        if self.lot:
            require(self.rule and sorted(self.lot) == sorted(self.options), "lot is not an order of ranked options")
        if self.rule:
            require(not self.threshold, "a ranked question has a threshold")
            require(all(len(option.encode()) <= 60 for option in self.options), "a ranked option's ID is too long")
            require(self.seats == 1 or self.rule != "instant-runoff", "an instant run-off has several seats")

    def read_amount(self, value: object) -> str:
        """M7: read a motion's amount, and return it as its details must state it."""
        f = Fields(value)
        amount = format_units(f.required("units", UNITS), f.required("asset", ASSET))
        require(self.motion and self.details.endswith(": " + amount), "the details do not state the amount")
        return amount


def read_threshold(value: object, bases: str, ballot: Definition) -> Json:
    """F5: read a threshold, and return it as the result document has it."""
    f = Fields(value).since(ballot.rules, ADDED)
    threshold: Json = {"of": f.required("of", matching(bases + "|members" if ballot.members else bases))}
    for name, lowest in (("more", 0), ("least", 1)):
        share = [*f.items(name, 2, integer(0, 10**9)), 0, 0][:2]
        if share != [0, 0]:
            require(lowest <= share[0] <= share[1], f"{name} is not a share")
            threshold[name] = share
    require(("more" in threshold) != ("least" in threshold), "a threshold needs either more or least")
    if threshold["of"] == "members":
        threshold["members"] = ballot.members
    return threshold


def format_units(units: int, asset: str) -> str:
    """Write an amount with all the decimal places of its asset, such as 4000.00 GBP."""
    name, places = asset.split("/")
    whole, part = divmod(abs(units), 10 ** int(places))
    sign = "-" if units < 0 else ""
    return f"{sign}{whole} {name}" if places == "0" else f"{sign}{whole}.{part:0{places}} {name}"
