package files

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"

	"pyvnode/ledger"
	"pyvnode/node/core/records/logindex"
)

// A sweep finds the changes that no new statement announces. It is the only work that grows with the number
// of files.

const sweepRow = "/swept"

// sweepMark describes the last sweep.
type sweepMark struct {
	Start    string `json:"start"`    // of the library that made it; anything can change while the node is stopped
	Upheaval string `json:"upheaval"` // see [library.upheaval]
}

func newStart() string { return rand.Text() }

// sweep compares the summaries with the disk, if always is set or the library has not done so yet. After an
// upheaval, it compares them with the ledger too.
func (l *library) sweep(ctx context.Context, always bool) error {
	if before, now, _, err := l.sweepMarks(ctx); err != nil || (before == now && !always) {
		return err
	}
	l.sweeping.Lock()
	defer l.sweeping.Unlock()
	before, now, disputed, err := l.sweepMarks(ctx)
	if err != nil || (before == now && !always) {
		return err
	}

	if err := l.read(ctx, func(v *logindex.View) error { return l.scanPacks(ctx, v) }); err != nil {
		return err
	}
	readsLedger := before.Upheaval != now.Upheaval
	if readsLedger {
		for _, id := range disputed {
			if _, err := l.item(ctx, id); err != nil {
				return err
			}
		}
	}
	if err := l.sweepDisk(ctx, readsLedger); err != nil {
		return err
	}
	return l.read(ctx, func(v *logindex.View) error { return v.Write(ctx, map[string]any{sweepRow: now}) })
}

// sweepMarks returns the mark of the last sweep, the one that a sweep would leave now, and the files that
// disputed statements are about.
func (l *library) sweepMarks(ctx context.Context) (before, now sweepMark, disputed []ledger.Hash, err error) {
	now.Start = l.start
	err = l.read(ctx, func(v *logindex.View) error {
		if now.Upheaval, disputed, err = l.upheaval(ctx, v); err != nil {
			return err
		}
		return v.Get(ctx, sweepRow, &before)
	})
	return before, now, disputed, err
}

// upheaval describes the rare events that can change any file's state: forks, the confirmation of their
// branches, an incomplete ledger, and a change of this node's admission. It is empty if there are none.
func (l *library) upheaval(ctx context.Context, v *logindex.View) (text string, disputed []ledger.Hash, err error) {
	var events []string
	if l.mayLackRecords(ctx) {
		events = append(events, "incomplete")
	}
	// An observer's admission is an event too, because its first sweep may follow lookups without one.
	if isShutOut := l.isShutOut(ctx); isShutOut || !l.reader.Genesis().Names(l.own) {
		events = append(events, fmt.Sprint("shut out: ", isShutOut))
	}
	for _, in := range l.copied.Ledgers(ctx) {
		for _, fork := range in.Evidence() {
			events = append(events, fmt.Sprintf("%v/%d", fork.Origin(), fork.Seq()))
		}
	}

	err = v.Walk(ctx, logindex.Forward(disputedPrefix), func(at logindex.Row, _ *logindex.Span) error {
		if confirmed, err := v.IsConfirmed(ctx, at.Match); !confirmed {
			return err
		}
		id, err := idAtEnd(at.Prefix)
		disputed = append(disputed, id)
		return err
	})
	if disputed != nil {
		events = append(events, fmt.Sprint(len(disputed), " confirmed"))
	}
	return strings.Join(events, " "), disputed, err
}

// sweepDisk updates the summaries that differ from the disk, or all of them, and adds those that are missing.
func (l *library) sweepDisk(ctx context.Context, all bool) error {
	known := 0
	err := l.listRows(ctx, summariesPrefix, func(ids []ledger.Hash) error {
		paths, err := l.compare(ctx, ids, all)
		known += paths
		return err
	})
	if err != nil {
		return err
	}

	// Counting is much faster than looking each name up.
	found := 0
	err = l.listStored(ctx, func(ids []ledger.Hash) error {
		found += len(ids)
		return context.Cause(ctx)
	})
	if err != nil || found == known {
		return err
	}
	return l.listStored(ctx, func(ids []ledger.Hash) error {
		_, err := l.compare(ctx, ids, false)
		return err
	})
}

// listStored calls each with the IDs of everything on the disk, some at a time.
func (l *library) listStored(ctx context.Context, each func([]ledger.Hash) error) error {
	if err := l.disk.list(each); err != nil {
		return err
	}
	return l.listRows(ctx, placesPrefix, each)
}

// listRows calls each with the IDs of the derived rows with a prefix, some at a time.
func (l *library) listRows(ctx context.Context, prefix string, each func([]ledger.Hash) error) error {
	for rest := logindex.Forward(prefix); ; {
		ids, next, err := l.members(ctx, rest, batchSize)
		if err != nil || ids == nil {
			return err
		}
		if err := each(ids); err != nil {
			return err
		}
		rest = next
	}
}

// compare updates the summaries of some files if they differ from the disk, or in any case if all is set. It
// returns the number of paths that those files have.
func (l *library) compare(ctx context.Context, ids []ledger.Hash, all bool) (paths int, err error) {
	l.adding.Lock() // A file that is being added would show as not recorded.
	defer l.adding.Unlock()

	err = l.read(ctx, func(v *logindex.View) error {
		paths = 0
		for _, id := range ids {
			s, err := readSummary(ctx, v, id)
			if err != nil {
				return err
			}
			held, err := l.holding(ctx, v, id)
			if err == nil && (all || held.fingerprint() != s.Disk) {
				_, err = l.itemIn(ctx, v, id)
			}
			if err != nil {
				return err
			}
			paths += held.paths
		}
		return nil
	})
	return paths, err
}
