"""The file that a receipt notarises, or the document of its private record. See docs/design/formats/files.md."""

from __future__ import annotations

import base64
import hashlib
import io
import json
import re
from collections.abc import Iterator
from typing import BinaryIO, NamedTuple

from primitives import canonical, peer_id, peer_key, sha256, signed

KIND = "pyvnode.file"
VERSION = b"pyvnode/file/1\n"
MAX_OBJECT = (256 << 20) + 512
MAX_DOCUMENT_OBJECT = (59 << 10) + 512
MAX_NAME = 255
MAX_RECIPIENTS = 64
MAX_STATEMENT = 8192

HEADER = re.compile(r"pyvnode/file/1 (\w+) [0-9a-f]{64} ([^\x00-\x1f\x7f-\x9f\ud800-\udfff]+)")
DELIVERY_LIMIT = "whether anybody got the file: this concerns the record, not the file's delivery"
RECEIPT_ADVICE = "ask a party that has the file for the file's own receipt"


class FileError(Exception):
    """The header line or the content does not fit the record."""

    def __init__(self, reason: str, text: str) -> None:
        super().__init__(text)
        self.reason = reason


class Added(NamedTuple):
    """A verified statement that adds a file, or puts a private record."""

    file_id: str
    owner: str
    digest: str
    size: int
    is_private: bool


def is_recipients(to: object) -> bool:
    if not isinstance(to, list) or len(to) > MAX_RECIPIENTS:
        return False
    return all(isinstance(party, str) and peer_key(party) for party in to) and to == sorted(set(to))


def read_added(kind: str, header: str, payload: dict[str, object], writer: bytes) -> Added | None:
    """Return the statement in a record, or None if the record neither adds a file nor is private."""
    is_private = kind != KIND
    field = "_Private" if is_private else "_JSON"
    text = payload.get(field)
    if not isinstance(text, str) or len(text) > MAX_STATEMENT or set(payload) - {field, "Default"}:
        return None
    try:
        statement = json.loads(text)
        signature = base64.b64decode(statement["sig"], validate=True)
        fields = {name: statement[name] for name in ("sha256", "size", "to")}
    except (ValueError, TypeError, KeyError, RecursionError):
        return None

    digest = fields["sha256"]
    size = fields["size"]
    is_digest = isinstance(digest, str) and re.fullmatch("(?!0{64})[0-9a-f]{64}", digest)
    is_size = type(size) is int and 0 < size <= (MAX_DOCUMENT_OBJECT if is_private else MAX_OBJECT)
    if not (is_digest and is_size and is_recipients(fields["to"])):
        return None

    fields.update(action="add", by=peer_id(writer))
    if is_private:
        fields.update(action="put", kind=kind, header=header.lower())
    message = VERSION + canonical(fields)
    expected = canonical({**fields, "sig": base64.b64encode(signature).decode()})
    if text != expected.decode() or not signed(writer, message, signature):
        return None
    return Added(sha256(message).hex(), peer_id(writer), digest, size, is_private)


def check_header(added: Added | None, line: object) -> re.Match[str]:
    """Check the field "file" of a receipt."""
    header = HEADER.fullmatch(line) if isinstance(line, str) else None
    if header is None or len(header[2].encode()) > MAX_NAME:
        raise FileError("file", f'its field "file" is missing or invalid; {RECEIPT_ADVICE}')
    if added is None or header[1] != added.owner:
        raise FileError("file", "the record does not add a file of this owner")
    return header


def matches(added: Added, line: str, content: BinaryIO) -> bool:
    """Report whether a header line and content form the notarised object."""
    start = line.encode() + b"\n"
    digest = hashlib.sha256(start)
    size = len(start)
    while size <= added.size and (block := content.read(1 << 20)):
        digest.update(block)
        size += len(block)
    return size == added.size and digest.hexdigest() == added.digest


def read_document(added: Added, line: str, encoded: str) -> str:
    """Check the field "content" of a private record's receipt, and return its document."""
    try:
        padded = base64.b64decode(encoded, validate=True)
        text = padded.decode().rstrip(" ")
        json.loads(text)
    except (ValueError, RecursionError) as error:
        raise FileError("content", 'its field "content" is not a JSON document in base64') from error
    if base64.b64encode(padded).decode() != encoded or not matches(added, line, io.BytesIO(padded)):
        raise FileError("content", "its document differs from the one that was recorded")
    return text


def describe(added: Added | None, receipt: dict[str, object], content_path: str | None) -> Iterator[tuple[str, str]]:
    """Check a receipt's file or document, and yield the lines of the report."""
    line, encoded = (value if isinstance(value := receipt.get(name), str) else "" for name in ("file", "content"))
    has_fields = added is not None and (line or (added.is_private and encoded))
    header = check_header(added, line) if has_fields or content_path else None
    if added is None:
        return

    if not added.is_private:
        yield "file", added.file_id
    elif header:
        yield "document", ascii(read_document(added, line, encoded))
    else:
        yield "document", "private, and not in this receipt"

    if header and content_path:
        with open(content_path, "rb") as content:
            if not matches(added, header[0], content):
                raise FileError("content", "the content differs from the file that was notarised")
        yield "name", ascii(header[2])
        yield "content", "matches"
    elif not added.is_private:
        yield "content", "file not compared: give it with --content"
    yield "not checked", DELIVERY_LIMIT
