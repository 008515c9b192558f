package records

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

func IgnoreEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// Input is a submitted record that has not been parsed yet.
type Input struct {
	Line int    // position in its source, from 1; 0 for a single record
	Kind string // as given by the sender; if empty, Text must specify it
	Text []byte // see [Lines] for the formats
	Err  error  // set if the text could not be read

	Packed bool // Text is a packed record; skip format detection

	// MustCite lists the entries that the new entry must cite, and Hops is the record's hop count.
	// See [ledger.Draft].
	MustCite map[ledger.Origin]uint64
	Hops     uint32

	// IfAbsent stores the record only if this party has none with its key yet, and IfNewest only if
	// its newest one has that content ID, or is at that place, given as NETWORK/ORIGIN/SEQ.
	IfAbsent bool
	IfNewest string
	// Replacing, if not empty, stores the record only as the successor of its key's current records.
	Replacing Replacing
	// Public allows it to replace a private record, although it is not private.
	Public bool
	// ProtectedKey, if not empty, is the record's key, whose current records must not be private.
	ProtectedKey string

	// Admitted, if not nil, is called once the record has passed every check, including its author's
	// role, and before it is stored. Side effects that must precede the record belong here, so that a
	// refused request has none. An error refuses the record.
	Admitted func(context.Context) error `json:"-"`

	Made *ledger.Draft // a record just minted by this node, used instead of Text

	// For a record from a chain file, KeptAs is its key, which must equal its header, and Offset is
	// its position.
	KeptAs string
	Offset int64
}

// Replacing says how a record comes to name the current records of its key.
type Replacing string

// The values of Replacing.
const (
	ReplaceListed  Replacing = "listed"  // It must name them already.
	ReplaceCurrent Replacing = "current" // The node fills them in.
)

// InputReason is the machine-readable reason for rejecting an input.
type InputReason string

// The reasons of an [*InputError].
const (
	LineTooLong     InputReason = "line-too-long"
	BadLine         InputReason = "bad-line"
	PayloadOnly     InputReason = "payload-only"
	KindMissing     InputReason = "kind-missing"
	KindMismatch    InputReason = "kind-mismatch"
	BadKind         InputReason = "bad-kind"
	ContentMismatch InputReason = "content-id-mismatch"
	RecordTooLong   InputReason = "record-too-long"
	DamagedRecord   InputReason = "damaged-record"
	HeaderMismatch  InputReason = "header-mismatch"
	DroppedRecord   InputReason = "dropped-record"
	PersonalData    InputReason = "personal-data"
	NotText         InputReason = "not-text"    // applies to a whole file
	NotEntries      InputReason = "not-entries" // applies to a whole file
	BadDraft        InputReason = "bad-draft"   // an invalid ballot draft
)

// InputError reports input that is not a valid record and kind for this network.
type InputError struct {
	Reason InputReason
	Detail string
	Hint   string
	ToDo   *problem.ToDo // see [problem.Problem]
}

func (e *InputError) Error() string { return e.Detail }

// Explain implements [problem.Explained].
func (e *InputError) Explain() *problem.Problem {
	class := problem.ClassBad
	switch e.Reason {
	case KindMissing, KindMismatch, BadKind:
		class = problem.ClassUsage
	}
	return &problem.Problem{Class: class, Reason: string(e.Reason), Hint: e.Hint, ToDo: e.ToDo}
}

// Lines yields each line of r as an input, using bounded memory. A line is a record as a JSON
// object, an export line {"kind": …, "record": …}, or packed text starting with "pg ". Empty lines
// and byte order marks are skipped. The error is a read error, or an [*InputError] if r is not
// text.
func Lines(r io.Reader, kind string) iter.Seq2[Input, error] {
	return func(yield func(Input, error) bool) {
		in := bufio.NewReaderSize(r, 64<<10)
		if err := PeekForm(in); err != nil {
			yield(Input{}, err)
			return
		}
		for n := 1; ; n++ {
			text, tooLong, err := readLine(in)
			if err != nil && err != io.EOF {
				yield(Input{}, fmt.Errorf("line %d: %w", n, err))
				return
			}
			text = record.TrimMark(bytes.TrimSuffix(bytes.TrimSuffix(text, []byte("\n")), []byte("\r")))
			switch {
			case tooLong:
				e := &InputError{Reason: LineTooLong, Detail: fmt.Sprintf("longer than %d bytes", ledger.MaxJSONLine)}
				if !yield(Input{Line: n, Kind: kind, Err: e}, nil) {
					return
				}
			case len(bytes.TrimSpace(text)) > 0:
				if !yield(Input{Line: n, Kind: kind, Text: text}, nil) {
					return
				}
			}
			if err == io.EOF {
				return
			}
		}
	}
}

// PeekForm is like [CheckForm] for a stream. It consumes nothing and blocks only for the first
// byte, because a sender may wait for the outcome of a short line before sending more.
func PeekForm(in *bufio.Reader) error {
	if _, err := in.Peek(1); err != nil {
		return IgnoreEOF(err)
	}
	start, _ := in.Peek(min(in.Buffered(), record.SourceBytes)) // already buffered, so it cannot fail
	return CheckForm(start)
}

// CheckForm rejects a file whose first bytes identify an unsupported format.
func CheckForm(start []byte) error {
	if what, hint := record.ForeignForm(start); what != "" {
		return &InputError{Reason: NotText, Detail: "it is " + what, Hint: hint}
	}
	return nil
}

// readLine reads a line, including its newline. An overlong line is discarded.
func readLine(in *bufio.Reader) (line []byte, tooLong bool, err error) {
	for {
		part, err := in.ReadSlice('\n')
		if !tooLong {
			line = append(line, part...)
		}
		if len(line) > ledger.MaxJSONLine {
			line, tooLong = nil, true
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, tooLong, err
		}
	}
}

// Read returns the input's kind and packed record. Packed text is returned as is, without
// validation.
func (in Input) Read() (kind string, packed []byte, err error) {
	if in.Err == nil && in.isPacked() {
		err := in.checkKind()
		return in.Kind, in.Text, err
	}
	kind, r, err := in.Record()
	if err != nil {
		return kind, nil, err
	}
	packed, err = r.Normal()
	return kind, packed, err
}

// Record returns the input's kind and parsed record. It does not check the hash or proof of work.
func (in Input) Record() (kind string, r *record.Record, err error) {
	if in.Err != nil {
		return in.Kind, nil, in.Err
	}
	if in.isPacked() {
		r, err = record.Parse(in.Text)
	} else {
		in.Kind, r, err = in.readJSON()
	}
	if err == nil {
		err = in.checkKind()
	}
	if err != nil {
		return in.Kind, nil, err
	}
	return in.Kind, r, nil
}

func (in Input) isPacked() bool {
	return in.Packed || in.KeptAs != "" || bytes.HasPrefix(in.Text, []byte("pg "))
}

// isDropped reports whether the input is the export line of a dropped record.
func (in Input) isDropped() bool {
	if !bytes.Contains(in.Text, []byte(`"dropped"`)) { // saves parsing every line twice
		return false
	}
	_, _, err := in.Record()
	refusal, ok := errors.AsType[*InputError](err)
	return ok && refusal.Reason == DroppedRecord
}

func (in Input) checkKind() error {
	if in.Kind == "" {
		return &InputError{Reason: KindMissing, Detail: "the record does not say its kind", Hint: "name the kind", ToDo: problem.Do(problem.GiveOption, "kind")}
	}
	if err := ledger.CheckKind(in.Kind); err != nil {
		return &InputError{Reason: BadKind, Detail: err.Error()}
	}
	return nil
}

// CheckKept rejects a record whose source stored it under a different header. An empty keptAs is
// not checked.
func CheckKept(keptAs string, header uuid.UUID) error {
	if keptAs != "" && keptAs != header.String() {
		return &InputError{Reason: HeaderMismatch, Detail: fmt.Sprintf("stored under %q, but its header is %v", record.Shorten(keptAs), header)}
	}
	return nil
}

func (in Input) readJSON() (kind string, r *record.Record, err error) {
	var form struct {
		Header json.RawMessage `json:"header"`
		Record json.RawMessage `json:"record"`
	}
	if err := json.Unmarshal(in.Text, &form); err != nil {
		return in.Kind, nil, &InputError{Reason: BadLine, Detail: "neither a JSON object nor packed text: " + record.ExplainJSON(in.Text, err)}
	}
	switch {
	case form.Header != nil:
		r, err = record.ParseJSON(in.Text)
		return in.Kind, r, err
	case form.Record == nil:
		return in.Kind, nil, &InputError{Reason: PayloadOnly,
			Detail: "this is a payload and not a record: it has no header, hash and proof of work",
			Hint:   "make a record of it", ToDo: problem.Do(problem.MakeRecord)}
	}
	l, err := ledger.ParseJSONLine(in.Text)
	var bad *record.Error
	switch {
	case errors.As(err, &bad):
		return in.Kind, nil, err
	case err != nil:
		return in.Kind, nil, &InputError{Reason: BadLine, Detail: err.Error()}
	case l.Dropped != "":
		return l.Kind, nil, &InputError{
			Reason: DroppedRecord,
			Detail: "the line is marked as a record that was dropped from its ledger",
			Hint: `to store the record again in this node's name, remove the key "dropped" from the line. ` +
				"If it was put with a key, first check that the key's history has no newer record",
		}
	case in.Kind != "" && in.Kind != l.Kind:
		return l.Kind, nil, &InputError{Reason: KindMismatch, Detail: fmt.Sprintf("the line says kind %q, not %q", l.Kind, in.Kind),
			Hint: "omit the kind to use the one given on each line"}
	}
	if l.ContentID != nil {
		id, err := l.Record.ContentID()
		if err != nil {
			return l.Kind, nil, err
		}
		if id != *l.ContentID {
			return l.Kind, nil, &InputError{Reason: ContentMismatch, Detail: fmt.Sprintf("the line says content %v, the record has %v", *l.ContentID, id)}
		}
	}
	return l.Kind, l.Record, nil
}
