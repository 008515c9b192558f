package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// A record is dropped if this node has held it, but its ledgers no longer show it. Other nodes with the
// same digest may lack it, so only the functions in this file return it, and always with a mark.

// The marks of dropped records. Each names the reason.
const (
	DroppedByFork     = "fork"     // its log has forked before it, and no undisputed entry cites it
	DroppedByHandover = "handover" // its network has ended, and the final ledger lacks it
	DroppedByLoss     = "loss"     // the ledger lost it, or an entry on which it depends
)

// DroppedText explains the mark of a dropped record.
func DroppedText(mark string) string {
	switch mark {
	case DroppedByFork:
		return "dropped: its writer's log has forked"
	case DroppedByHandover:
		return "dropped: its network ended without it"
	}
	return "dropped: the ledger lost it, or an entry before it"
}

// HintDamagedRemains is the advice for a damaged file that is no part of a ledger, but may hold dropped
// records. No rebuild repairs such a file.
const HintDamagedRemains = "the ledger does not need these files, but they may have the only copy of dropped records. " +
	"Make a backup, which keeps the readable ones. Then stop the node, and move the files to an archive"

// CheckOwnCopy returns an error if the copy that an earlier network's final ledger replaced cannot be
// read. data is that network's data directory.
func CheckOwnCopy(ctx context.Context, data string) error {
	dir := filepath.Join(data, store.OwnLedgerDir)
	err := store.CheckDatabase(ctx, dir)
	if err == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	return problem.Refuse(problem.ClassBad, "damaged-ledger", HintDamagedRemains, "%s cannot be read: %v", dir, err)
}

// Dropped reads the dropped records of all networks of a reader.
type Dropped struct {
	r       *Reader
	remains salvage.Remains
}

// DroppedOf returns the dropped records in the ledgers of r, and in the node's other files.
func DroppedOf(r *Reader, remains salvage.Remains) Dropped { return Dropped{r: r, remains: remains} }

// droppedEntry is an entry that the digest of its ledger does not cover.
type droppedEntry struct {
	*ledger.Entry
	// mark says why the entry is dropped. It is empty if the ledger still shows the entry; see
	// [store.KeepsDisputed].
	mark string
}

// eachUncovered visits the entries that entry files leave out, oldest network first.
func (d Dropped) eachUncovered(ctx context.Context, visit func(droppedEntry) error) error {
	for _, in := range d.r.Ledgers(ctx) {
		err := salvage.EachUncovered(ctx, in.s, d.remains, map[ledger.Hash]bool{}, func(e *ledger.Entry) error {
			mark, err := in.markOf(ctx, e)
			if err != nil {
				return err
			}
			return visit(droppedEntry{Entry: e, mark: mark})
		})
		if err != nil {
			return fmt.Errorf("look for dropped records: %w", err)
		}
	}
	return nil
}

// markOf returns the mark of an entry that the digest does not cover, or "" if r shows the entry.
func (r *Reader) markOf(ctx context.Context, e *ledger.Entry) (string, error) {
	at := store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}
	switch {
	case r.s.Disputed(at):
	case r.ended.IsZero():
		return DroppedByLoss, nil
	default:
		return DroppedByHandover, nil
	}

	if !store.KeepsDisputed(r.Genesis(), at.Origin) {
		return DroppedByFork, nil
	}
	shown, err := r.s.Get(ctx, at)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return DroppedByFork, nil
	case err != nil || shown.Hash == e.Hash:
		return "", err
	}
	return DroppedByFork, nil
}

// each visits the dropped entries of a kind, or of all kinds if kind is empty.
func (d Dropped) each(ctx context.Context, kind string, visit func(droppedEntry) error) error {
	return d.eachUncovered(ctx, func(e droppedEntry) error {
		if e.mark == "" || !e.isOfKind(kind) {
			return nil
		}
		return visit(e)
	})
}

// eachListed is like [Dropped.each]. Unless their kind is given, it skips the protocol entries that came
// too late for a final ledger, because nearly every change of parties drops a few of those.
func (d Dropped) eachListed(ctx context.Context, kind string, visit func(droppedEntry) error) error {
	return d.each(ctx, kind, func(e droppedEntry) error {
		if kind == "" && e.mark == DroppedByHandover && e.isProtocol() {
			return nil
		}
		return visit(e)
	})
}

// isProtocol reports whether a node wrote the entry for its own purposes.
func (e droppedEntry) isProtocol() bool {
	return e.Header.Kind == ledger.KindWitness || e.Header.Kind == handover.Kind
}

func (e droppedEntry) isOfKind(kind string) bool { return kind == "" || e.Header.Kind == kind }

// errFound ends a search at its first result.
var errFound = errors.New("found")

// MissingFromLines reports whether [Reader.ExportLines] leaves out dropped records of a kind, or of any
// kind if kind is empty.
func (d Dropped) MissingFromLines(ctx context.Context, kind string) (bool, error) {
	return found(d.each(ctx, kind, stopAtRecord))
}

// MissingFromEntryFile reports whether [Reader.ExportChain] leaves out records that this node has. Besides
// the dropped ones, those are the disputed records of a sole party.
func (d Dropped) MissingFromEntryFile(ctx context.Context) (bool, error) {
	return found(d.eachUncovered(ctx, stopAtRecord))
}

// stopAtRecord ends a search at the first entry that is not a protocol entry.
func stopAtRecord(e droppedEntry) error {
	if e.isProtocol() {
		return nil
	}
	return errFound
}

func found(err error) (bool, error) {
	if errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}

// ExportLines writes a marked [ledger.JSONLine] for each dropped entry of a kind, or of all kinds if kind is
// empty. It returns the number of lines.
func (d Dropped) ExportLines(ctx context.Context, w io.Writer, kind string) (written uint64, err error) {
	var text []byte
	err = d.eachListed(ctx, kind, func(e droppedEntry) error {
		line, err := ledger.NewJSONLine(e.Entry)
		if err != nil {
			return err
		}
		line.Disputed = e.mark == DroppedByFork
		line.Dropped = e.mark

		if text, err = ledger.AppendJSONLine(text[:0], line); err != nil {
			return err
		}
		written++
		_, err = w.Write(text)
		return err
	})
	return written, err
}

// ListAll is like [Reader.List], and includes the dropped records. They follow all others, unless the order is
// [ByTime]. It keeps their summaries in memory.
func (d Dropped) ListAll(ctx context.Context, l Listing) iter.Seq2[Listed, error] {
	dropped := func(yield func(Listed, error) bool) {
		all, err := d.list(ctx, l)
		if err != nil {
			yield(Listed{}, err)
			return
		}
		for _, e := range all {
			if !yield(e, nil) {
				return
			}
		}
	}

	// Among equal values, merge prefers the earlier sequence.
	order := func(Listed, Listed) int { return 0 }
	if l.Order == ByTime {
		order = compareRecordTimes
	}
	return merge([]iter.Seq2[Listed, error]{d.r.List(ctx, l), dropped}, order)
}

func compareRecordTimes(a, b Listed) int { return compareHeaders(a.Header, b.Header) }

// list returns the dropped records that a listing selects, in its order.
func (d Dropped) list(ctx context.Context, l Listing) (all []Listed, err error) {
	err = d.eachListed(ctx, l.Kind, func(e droppedEntry) error {
		if l.selects(e.Header.Kind, e.Header.RecordUUID) {
			listed := d.r.listed(ctx, e.Entry)
			listed.Dropped = e.mark
			all = append(all, listed)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	ledgers := d.r.Ledgers(ctx)
	age := func(e Listed) int { return slices.Index(ledgers, d.r.InNetwork(ctx, e.Ended)) }
	slices.SortFunc(all, func(a, b Listed) int {
		return cmp.Or(
			cmp.Compare(age(a), age(b)),
			cmp.Compare(a.Height, b.Height),
			a.Origin.Compare(b.Origin),
			cmp.Compare(a.Seq, b.Seq),
			a.Hash.Compare(b.Hash),
		)
	})

	if l.Order == ByTime {
		slices.SortStableFunc(all, compareRecordTimes)
	}
	if l.Reverse {
		slices.Reverse(all)
	}
	return all, nil
}

// FindAll is like [Reader.Find], and appends the dropped records that match.
func (d Dropped) FindAll(ctx context.Context, ref Reference, kind string) ([]Found, error) {
	var dropped []Found
	err := d.each(ctx, kind, func(e droppedEntry) error {
		if matches, err := ref.matches(e.Entry); err != nil || !matches {
			return err
		}
		f, err := d.r.summarise(ctx, &store.Stored{Entry: e.Entry})
		if err != nil {
			return err
		}

		f.Fate = NoLongerHeld
		f.Dropped = e.mark
		f.Arrival = arrivedUnknown
		dropped = append(dropped, f)
		return nil
	})
	if err != nil {
		return nil, err
	}

	shown, err := d.r.Find(ctx, ref, kind)
	onlyDropped := errors.Is(err, store.ErrNotFound) || isHistoryDiffers(err)
	if err != nil && (!onlyDropped || len(dropped) == 0) {
		return nil, err
	}
	return append(shown, dropped...), nil
}

// WithoutDropped removes the lines of dropped records from inputs, and counts them in skipped.
func WithoutDropped(inputs iter.Seq2[Input, error], skipped *int) iter.Seq2[Input, error] {
	return func(yield func(Input, error) bool) {
		for in, err := range inputs {
			if err == nil && in.isDropped() {
				*skipped++
			} else if !yield(in, err) {
				return
			}
		}
	}
}
