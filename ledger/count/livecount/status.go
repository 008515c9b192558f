package livecount

import (
	"context"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store"
)

// EntryStatus is an entry's confirmation status in the live domain.
type EntryStatus struct {
	count.Standing
	Counted bool // false if the entry is outside the live domain or not counted yet
	// Lapsed reports that the entry was confirmed until one of its confirmers was frozen. Other
	// nodes with the same digest may not know that; see lapsed.go.
	Lapsed bool
}

// StatusOf returns an entry's confirmation status. It ignores the height in the citation. An old entry is
// read from the store, to compare its hash.
func StatusOf(ctx context.Context, l *Ledger, e ledger.Citation) (EntryStatus, error) {
	s, certain := l.presumedStatus(e)
	if certain {
		return s, nil
	}

	main, err := store.OnMainBranch(ctx, l.store, e)
	if err != nil {
		return EntryStatus{}, fmt.Errorf("find the state of entry %v: %w", refOf(e), err)
	}
	if !main {
		return EntryStatus{}, nil
	}
	return s, nil
}

// presumedStatus returns an entry's status. If certain is false, the status is valid only if the
// entry is on its log's main branch.
func (l *Ledger) presumedStatus(e ledger.Citation) (s EntryStatus, certain bool) {
	l.mu.RLock()
	defer l.mu.RUnlock()

	counted, certain := l.counter.Has(e)
	if counted {
		s = l.statusOf(l.counter.Standing(e))
		s.Lapsed = !s.Confirmed && l.wider != nil && l.wider.Standing(e).Confirmed
	}
	return s, certain
}

// statusOf returns the status of a counted entry. See [Ledger.Finalize].
func (l *Ledger) statusOf(s count.Standing) EntryStatus {
	s.Confirmed = s.Confirmed || (l.final && s.Backed)
	return EntryStatus{Standing: s, Counted: true}
}

// Standing is like [StatusOf], but reports an unreadable entry as not counted. It suits callers that act
// only on a confirmation, and must not be used to show a status.
func (l *Ledger) Standing(o ledger.Origin, seq uint64, hash ledger.Hash) EntryStatus {
	s, _ := StatusOf(context.Background(), l, ledger.Citation{Origin: o, Seq: seq, Hash: hash})
	return s
}

// Wait blocks until wanted accepts the entry's status, and returns that status. If ctx is done
// first, it returns the latest status with the error.
func (l *Ledger) Wait(ctx context.Context, o ledger.Origin, seq uint64, hash ledger.Hash, wanted func(EntryStatus) bool) (EntryStatus, error) {
	reading := context.WithoutCancel(ctx) // ctx limits only the wait
	for {
		changed := l.Changed()
		s, err := StatusOf(reading, l, ledger.Citation{Origin: o, Seq: seq, Hash: hash})
		if err != nil || wanted(s) {
			return s, err
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return s, ctx.Err()
		}
	}
}

// startPatience is how long after a Ledger's creation readers wait for its first count. Resuming from a
// saved count takes less. A full recount can take minutes, and must not delay every read.
const startPatience = 3 * time.Second

// Counting reports whether the network has cosigners and l has yet to finish its first count. Until
// that count is finished, l reports every entry as unconfirmed. Shortly after l was created, Counting
// waits briefly for the count before it answers.
func Counting(ctx context.Context, l *Ledger) bool {
	changed := l.Changed()
	if l.rules.Quorum == 0 || l.Held() != nil {
		return false
	}

	select {
	case <-changed:
	case <-time.After(startPatience - time.Since(l.created)):
	case <-ctx.Done():
	}
	return l.Held() == nil
}

// ConfirmedRecords returns the length of a log up to its newest confirmed, undisputed entry that is not a
// witness entry.
func ConfirmedRecords(l *Ledger, o ledger.Origin) uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()

	if seq, ok := l.counter.NewestEvent(o, l.log(o).Confirmed); ok {
		return seq + 1
	}
	return 0
}
