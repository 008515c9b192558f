package ledger

import (
	"fmt"
	"slices"

	"pyvnode/ledger/record"
)

// Assembler completes entries that arrived without their derivable parts. Consecutive entries share
// memory. It is not safe for concurrent use. The zero value is ready to use.
type Assembler struct {
	checker record.Checker
	room    []byte
}

// expandedRecord is the result of validating the record with a hash. It saves [Checker.Check] from
// validating that record again.
type expandedRecord struct {
	hash  Hash
	facts record.Facts
}

// Reserve starts a new buffer for entries whose encodings have the given size in all.
func (a *Assembler) Reserve(size int) { a.room = make([]byte, 0, size) }

// SetRecord gives an entry a copy of its record. The entry must have its signature, and all of its header
// except the record's hash and length. SetRecord derives the rest.
func (a *Assembler) SetRecord(e *Entry, normal []byte) error {
	if len(normal) > MaxRecord {
		return fmt.Errorf("record length %d is over the limit of %d bytes", len(normal), MaxRecord)
	}
	from := len(a.room)
	a.room = append(a.room, normal...)
	a.complete(e, from)
	return nil
}

// SetPayload is like [Assembler.SetRecord] for a record that [record.Checker.Shrink] has reduced to its payload.
func (a *Assembler) SetPayload(e *Entry, payload []byte) error {
	from := len(a.room)
	room, facts, err := a.checker.Expand(a.room, payload, e.Header.RecordUUID)
	if err != nil {
		return fmt.Errorf("rebuild a record: %w", err)
	}
	a.room = room
	a.complete(e, from)
	e.expanded = &expandedRecord{e.Header.RecordHash, facts}
	return nil
}

// complete derives the missing fields of an entry whose record is at the end of the buffer, from an offset on.
func (a *Assembler) complete(e *Entry, from int) {
	e.Record = slices.Clip(a.room[from:])
	e.Header.RecordHash = RecordHash(e.Record)
	e.Header.RecordLen = uint32(len(e.Record))

	from = len(a.room)
	a.room = e.Header.Append(a.room)
	e.RawHeader = slices.Clip(a.room[from:])
	e.Hash = leafHash(e.RawHeader, e.Signature[:])
}
