"""By when a receipt's record existed. See "Existed by" in docs/design/formats/receipts.md."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from typing import NamedTuple

EPOCH = datetime.fromisoformat("1970-01-01T00:00:00+00:00")
YEAR_10000 = 253402300800  # in Unix seconds

SIGHTINGS_LIMIT = (
    "whether a person saw or accepted the record: nodes sign sightings automatically, and a missing one proves nothing"
)


class Clock(NamedTuple):
    """A signed reading of a party's clock, rounded down to a Unix second."""

    party: bytes
    second: int


class Existence(NamedTuple):
    """The record existed by the end of a second, unless all the parties were wrong. The first is the writer."""

    second: int
    parties: list[bytes]
    seen: list[Clock]
    not_shown: list[bytes]


def decide(
    writer: Clock, cosigners: list[bytes], quorum: int, cosigned: dict[bytes, int], sighted: dict[bytes, int] | None
) -> Existence:
    """Combine the clocks of a verified receipt. sighted is None if the receipt has no list of sightings."""
    sightings = sighted or {}
    sources = [cosigned, sightings, {writer.party: writer.second}]

    clocks = []
    for key in cosigners:
        seconds = [source[key] for source in sources if key in source]
        if seconds:
            clocks.append(Clock(key, min(seconds)))
    earliest = sorted(clocks, key=lambda clock: clock.second)[:quorum]  # ties keep their order

    others = [key for key in cosigners if key != writer.party]
    return Existence(
        second=max(clock.second for clock in [writer, *earliest]),
        parties=[writer.party, *(clock.party for clock in earliest if clock.party != writer.party)],
        seen=[Clock(key, sightings[key]) for key in others if key in sightings],
        not_shown=[] if sighted is None else [key for key in others if key not in sightings],
    )


def end_of(second: int) -> str | None:
    """Format the end of a Unix second, or return None if that is after the year 9999."""
    if second + 1 >= YEAR_10000:
        return None
    return (EPOCH + timedelta(seconds=second + 1)).strftime("%Y-%m-%d %H:%M:%S UTC")


def describe(existed: Existence, name_of: Callable[[bytes], str]) -> Iterator[tuple[str, str]]:
    """Yield the lines of output that say by when the record existed."""

    def bound(second: int) -> str:
        return end_of(second) or "a time after the year 9999"

    *names, last = [name_of(key) for key in existed.parties]
    if names:
        condition = f"unless {', '.join(names)} and {last} each lied or had a slow clock"
    else:
        condition = f"unless {last} lied or had a slow clock; no other party vouches for the time"
    yield "existed by", f"{bound(existed.second)}, {condition}"

    for clock in existed.seen:
        yield "seen by", f"{name_of(clock.party)}, {bound(clock.second)} by its own clock"
    for key in existed.not_shown:
        yield "not shown", name_of(key)
    if existed.seen or existed.not_shown:
        yield "limits", f"NOT CHECKED: {SIGHTINGS_LIMIT}"
