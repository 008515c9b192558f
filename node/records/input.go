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
	"pyvnode/node/problem"
)

func IgnoreEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// Input is one record on its way into the ledger, not yet read.
type Input struct {
	Line int    // where it stands in its source, from 1; 0 if there is only one
	Kind string // as whoever sends it says; empty when the text must say
	Text []byte // see [Lines] for its forms
	Err  error  // why there is no text

	Packed bool // Text is a packed record, whatever it looks like

	// MustCite says what its entry has to cite, and Hops how often it was sent on; see [ledger.Draft].
	MustCite map[ledger.Origin]uint64
	Hops     uint32

	// Admitted, if not nil, is called once the record has passed every check, including its author's
	// role, and before it is stored. Side effects that must precede the record belong here, so that a
	// refused request has none. An error refuses the record.
	Admitted func(context.Context) error `json:"-"`

	Made *ledger.Draft // the record, made by this node just now; it takes the place of Text

	// Of a chain file: the header under which it kept the record, which must be the record's own,
	// and where in the file.
	KeptAs string
	Offset int64
}

// InputReason says, for programs, why a text is not a record with its kind.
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
	PersonalData    InputReason = "personal-data"
	NotText         InputReason = "not-text"    // a whole file
	NotEntries      InputReason = "not-entries" // likewise
	BadDraft        InputReason = "bad-draft"   // of a ballot
)

// InputError says that a text is not a record with its kind that this network takes.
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

// Lines yields the lines of a text as inputs, in bounded memory. A line is a record as JSON object,
// an object {"kind": …, "record": …} with more of what exports say, or packed text, which begins
// with "pg ". Empty lines are left out, and so is a byte order mark before a line. The error is one
// of reading, or an [*InputError] where the text is none.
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

// PeekForm refuses a source whose start says that it is something else than what a node reads.
// Nothing is consumed, and nothing is waited for but the first byte: whoever sends records one by
// one may wait for what becomes of a short line.
func PeekForm(in *bufio.Reader) error {
	if _, err := in.Peek(1); err != nil {
		return IgnoreEOF(err)
	}
	start, _ := in.Peek(min(in.Buffered(), record.SourceBytes)) // which is there
	return CheckForm(start)
}

// CheckForm refuses a file whose start says that it is something else than what a node reads.
func CheckForm(start []byte) error {
	if what, hint := record.ForeignForm(start); what != "" {
		return &InputError{Reason: NotText, Detail: "it is " + what, Hint: hint}
	}
	return nil
}

// readLine reads a line with its end. Of a line that is too long nothing is kept.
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

// Read finds out kind and packed record of an input. Packed text is as its maker wrote it, and
// nothing in it was looked at.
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

// Record finds out kind and record of an input. The record is as its maker wrote it; its hash and
// proof are not checked.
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

func (in Input) checkKind() error {
	if in.Kind == "" {
		return &InputError{Reason: KindMissing, Detail: "the record does not say its kind", Hint: "name the kind", ToDo: problem.Do(problem.GiveOption, "kind")}
	}
	if err := ledger.CheckKind(in.Kind); err != nil {
		return &InputError{Reason: BadKind, Detail: err.Error()}
	}
	return nil
}

// CheckKept refuses a record that its source kept under the header of another; empty means that it
// does not say.
func CheckKept(keptAs string, header uuid.UUID) error {
	if keptAs != "" && keptAs != header.String() {
		return &InputError{Reason: HeaderMismatch, Detail: fmt.Sprintf("it was kept as %q and is %v", record.Shorten(keptAs), header)}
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
	case in.Kind != "" && in.Kind != l.Kind:
		return l.Kind, nil, &InputError{Reason: KindMismatch, Detail: fmt.Sprintf("the line says kind %q, not %q", l.Kind, in.Kind),
			Hint: "name no kind, to take every record as the one that its line says"}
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
