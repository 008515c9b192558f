"""The README's tour, with the original's own client in place of the built-in one."""

from __future__ import annotations

import json
import pathlib
import subprocess
from typing import Any

import servers


def run(report: Any, work: pathlib.Path, pyvnode: pathlib.Path, rput: list[str]) -> None:
    """Writes a record with the command rput at one party of a practice network, and follows it at another."""
    report.heading("A practice network:")
    side: Any = servers.Side("practice", work)  # type: ignore[no-untyped-call]
    side.launch([pyvnode, "practice", "--parties", "2", "--no-browser", "--format", "json"], stdout=subprocess.PIPE)
    try:
        line = side.process.stdout.readline()
        if not line:
            raise servers.Failed("the practice network does not start")
        guide = json.loads(line)

        port = guide["legacy"].rpartition(":")[2]
        written = side.run([*rput, "-p", port], "", ())
        stored = "Blockchain data added." in written.text
        report.check("pyvcli_rput", "logs in as it is, and its record is stored", True, stored or written.text)
        if not stored:
            return

        _, follow, *_, check = (step["command"] for step in guide["steps"])
        followed = side.run(["sh", "-c", follow], "", ()).text
        report.check("pyvnode", "the other party shows the record with a hop count", True, " hops=" in followed or followed)
        verdict = side.run(["sh", "-c", check], "", ()).text
        report.check("pyvnode", "the auditor's check passes", True, "\nPASSED" in verdict or verdict)
    finally:
        side.stop()
