"""The questions that each of the verifier's checks leaves open. Every successful check ends with them."""

from collections.abc import Iterator

NETWORK = "whether this is the right network. Compare its ID with one from an independent source"
COPY = "whether this copy is complete and current, or other parties hold a different history"
TOTALS = "the totals, which are the document's own. This is not a recount; run: verify.py recount"
SIGNERS = "whether any party signed this document, and whether its entries are confirmed"

LIMITS = {
    "receipt": [
        "whether the record counts, or was later replaced or disputed",
        "whether other parties hold a different history",
        NETWORK,
    ],
    "export": ["confirmations, votes, signed results and books", COPY, NETWORK],
    "recount": [
        "whether the roll, the attendance, the tellers' counts and the books are true to what happened",
        "a book's reports; and the roles, limits by fund, types of income and funds' terms of a book that was brought forward",
        COPY,
        NETWORK,
    ],
    "certificate": [TOTALS, NETWORK],
    "count": ["whether the ledger has these votes, voters and trustees", NETWORK],
    "outcome": [TOTALS, SIGNERS, COPY, NETWORK],
    "summary": [TOTALS, SIGNERS, COPY, NETWORK],
}


def describe(check: str) -> Iterator[tuple[str, str]]:
    """Yield a line of output for each limit of a check."""
    for text in LIMITS[check]:
        yield "limits", f"NOT CHECKED: {text}"
