package livetally

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
)

// NamedSum is an encrypted tally that a threshold of trustees have agreed to decrypt.
type NamedSum struct {
	Sum     ledger.Hash
	records []store.Ref // each trustee's first record that names it
}

// NamedSums returns the sums that a threshold of trustees have named. Once there is one, its
// totals can be public at any moment and no later vote can count. A trustee that changes its mind
// does not undo that.
func (e *Elections) NamedSums(ctx context.Context, def *election.Definition) ([]NamedSum, error) {
	if def.Sealed == nil {
		return nil, nil
	}
	said, err := e.Said(ctx, def.ID)
	if err != nil {
		return nil, err
	}
	var sums []NamedSum
	for _, r := range said.Records {
		named, ok := r.Says.(ceremony.NamedSum)
		if !ok || r.Trustee == 0 {
			continue
		}
		i := slices.IndexFunc(sums, func(s NamedSum) bool { return s.Sum == named.Sum })
		if i < 0 {
			i, sums = len(sums), append(sums, NamedSum{Sum: named.Sum})
		}
		trustee := def.Sealed.Trustees[r.Trustee-1]
		if !slices.ContainsFunc(sums[i].records, func(ref store.Ref) bool { return ref.Origin == trustee }) {
			sums[i].records = append(sums[i].records, store.Ref{Origin: trustee, Seq: r.Seq})
		}
	}
	return slices.DeleteFunc(sums, func(s NamedSum) bool { return len(s.records) < def.Sealed.Threshold }), nil
}

// Fields of a count-sum record that identify the entry whose past was summed, if that is not a
// close. They are only a hint, which the count ignores.
const (
	fieldAtOrigin = "at_origin"
	fieldAtSeq    = "at_seq"
)

// SumPayload returns the record in which a trustee names a sum. Without a close, at is the entry
// whose past was summed: from it, every node can tell which votes are in the sum.
func SumPayload(ballot record.ContentID, sum ledger.Hash, at *election.Place) *record.Dict {
	payload := ceremony.NamedSum{Sum: sum}.Payload(ballot)
	if at != nil {
		payload.Set(record.Text(fieldAtOrigin), record.Text(at.Origin.String()))
		payload.Set(record.Text(fieldAtSeq), record.NewInt(int64(at.Seq)))
	}
	return payload
}

// resultOfSum returns the result whose votes add up to a sum, or nil if none is known.
func (e *Elections) resultOfSum(ctx context.Context, def *election.Definition, sum NamedSum, closes []*election.Result) (*election.Result, error) {
	matches := func(r *election.Result) bool {
		if r == nil || r.Sealed == nil {
			return false
		}
		own, err := r.Sealed.Sum()
		return err == nil && own.Hash() == sum.Sum
	}
	if i := slices.IndexFunc(closes, matches); i >= 0 {
		return closes[i], nil
	}
	for _, ref := range sum.records {
		hinted, err := e.hintedPlaces(ctx, ref)
		if err != nil {
			return nil, err
		}
		for _, at := range hinted {
			if r, err := e.CountAt(ctx, def.ID, at, nil); ignoreMissing(err) != nil || matches(r) {
				return r, err
			}
		}
	}
	if r, err := e.Result(ctx, def.ID, nil); err != nil || matches(r) { // 0.1.0 wrote no hint
		return r, err
	}
	return nil, nil
}

// hintedPlaces returns the stored entry that the count-sum record at ref points to, if any. Forked
// logs can make that several.
func (e *Elections) hintedPlaces(ctx context.Context, ref store.Ref) (places []election.Place, err error) {
	sums, err := store.EntriesAt(ctx, e.store, ref)
	if err != nil {
		return nil, ignoreMissing(err)
	}

	hints := map[store.Ref]bool{}
	for _, sum := range sums {
		r, err := record.Parse(sum.Record)
		if err != nil {
			return nil, err
		}
		f := count.Fields{Dict: r.Payload()}
		at := store.Ref{Origin: f.Origin(fieldAtOrigin), Seq: uint64(f.Number(fieldAtSeq, 0, ledger.MaxSeq, nil))}
		if f.Why != "" || hints[at] {
			continue
		}
		hints[at] = true

		summed, err := store.EntriesAt(ctx, e.store, at)
		if ignoreMissing(err) != nil {
			return nil, err
		}
		for _, entry := range summed {
			places = append(places, election.Place{Origin: at.Origin, Seq: at.Seq, Hash: entry.Hash})
		}
	}
	return places, nil
}

// ignoreMissing drops the errors that a wrong hint causes.
func ignoreMissing(err error) error {
	if errors.Is(err, store.ErrNotFound) || errors.As(err, new(*NotFoundError)) ||
		errors.As(err, new(*election.UnknownBallotError)) {
		return nil
	}
	return err
}
