package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// Checked is the result of one verification step for an entry.
type Checked struct {
	What   string `json:"what"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"` // what the step found
}

// Check re-verifies one stored entry from its bytes, step by step, as an audit does for all
// entries: its record, its signature and its position in the log.
func (r *Reader) Check(ctx context.Context, at store.Ref) ([]Checked, error) {
	entries, err := store.EntriesAt(ctx, r.s, at)
	if err != nil {
		return nil, err
	}
	return r.check(ctx, entries[0].Entry), nil
}

// CheckFound is like [Reader.Check] for an entry that r found, which may be on a disputed branch or
// in an earlier network.
func CheckFound(ctx context.Context, r *Reader, f *Found) ([]Checked, error) {
	r = r.InNetwork(ctx, f.Ended)
	e, err := r.s.Exact(ctx, store.Ref{Origin: f.Origin, Seq: f.Seq}, f.Hash)
	if err != nil {
		return nil, err
	}
	return r.check(ctx, e), nil
}

func (r *Reader) check(ctx context.Context, e *ledger.Entry) []Checked {
	g := r.s.Genesis()
	steps := recordSteps(e.Record, g.StrengthOf(e.Header.Kind))
	add := func(what, good string, err error) {
		s := Checked{What: what, OK: err == nil, Detail: good}
		if err != nil {
			s.Detail = problem.MessageOf(err)
		}
		steps = append(steps, s)
	}
	checker := ledger.Checker{Genesis: g}
	add("Its node may write here", "the genesis document lets it", checker.CheckHeader(&e.Header))
	_, err := checker.Check(e)
	add("The entry names this record", "its hash and length are in the signed header", err)
	add("Its node signed it", "the Ed25519 signature is good", e.CheckSignature())
	add("It follows the entry before it", fmt.Sprintf("it names the hash of entry %d", max(e.Header.Seq, 1)-1), r.checkPrevious(ctx, e))
	if e.Header.Seq == 0 {
		steps[len(steps)-1].Detail = "it is the first of its log"
	}
	for _, c := range e.Header.Seen {
		if _, err = r.s.Exact(ctx, store.Ref{Origin: c.Origin, Seq: c.Seq}, c.Hash); err != nil {
			break
		}
	}
	add("What it cites is here", problem.Plural(len(e.Header.Seen), "entry of another log", "entries of other logs"), err)
	return steps
}

func (r *Reader) checkPrevious(ctx context.Context, e *ledger.Entry) error {
	h := &e.Header
	if h.Seq == 0 {
		if !h.Prev.IsZero() {
			return errors.New("it is the first of its log, and names one before it")
		}
		return nil
	}
	previous := store.Ref{Origin: h.Origin, Seq: h.Seq - 1}
	if _, err := r.s.Exact(ctx, previous, h.Prev); err == nil {
		return nil
	}
	before, err := r.s.Get(ctx, previous)
	if err == nil && before.Hash != h.Prev {
		err = fmt.Errorf("it names %s, and entry %d is %s", h.Prev.Beside(before.Hash), h.Seq-1, before.Hash.Beside(h.Prev))
	}
	return err
}

// recordSteps runs the checks that any client of the original protocol can run on a record.
func recordSteps(packed []byte, strength int) []Checked {
	var c record.Checker
	facts, err := c.Check(packed, strength)
	steps := []Checked{
		{What: "It is a record in its one form", Detail: problem.Plural(len(packed), "byte", "bytes")},
		{What: "Its hash is that of its content", Detail: "SHA-256 of header, kind and content"},
		{What: "Its proof of work is strong enough", Detail: fmt.Sprintf("%s; the network asks for %d", problem.Plural(facts.Strength, "zero digit", "zero digits"), strength)},
		{What: "Its link is right", Detail: "it names the record before it, or none"},
	}
	reasons := [][]record.Reason{
		{record.MalformedPacking, record.NotRecord, record.NotNormalForm, record.TooLarge, record.TooDeep, record.BadValue, record.BadHeader, record.BadPayload},
		{record.MissingHash, record.HashMismatch},
		{record.MissingProof, record.WeakProof, record.ProofMismatch},
		{record.LinkMismatch},
	}
	for i := range steps {
		steps[i].OK = true
		for _, reason := range reasons[i] {
			if err != nil && strings.Contains(err.Error(), string(reason)+": ") {
				steps[i].OK, steps[i].Detail = false, explain.Why(err)
			}
		}
	}

	// A record that cannot be parsed never reaches the later steps, so they must not appear to have passed.
	if err != nil && !slices.ContainsFunc(steps[1:], func(s Checked) bool { return !s.OK }) {
		return []Checked{{What: steps[0].What, Detail: explain.Why(err)}}
	}
	return steps
}
