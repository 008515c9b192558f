package intake

import (
	"slices"

	"pyvnode/ledger"
)

// Limits on buffered disputed entries. They match what nodes fetch from each other for one citation
// and park in total.
const (
	maxWaiting      = 1 << 16
	maxWaitingBytes = 64 << 20
)

// disputes buffers a file's disputed entries until an undisputed entry cites them, directly or
// indirectly. Uncited ones are not part of the ledger and may be unsigned. The zero value is ready
// to use.
type disputes struct {
	waiting map[ledger.Hash]*ledger.Entry
	bytes   int
	left    int // entries dropped because the buffer was full
}

// hold buffers a disputed entry. It returns false if the buffer is full.
func (d *disputes) hold(e *ledger.Entry) bool {
	if d.waiting[e.Hash] != nil {
		return true
	}
	if len(d.waiting) >= maxWaiting || d.bytes+e.Len() > maxWaitingBytes {
		d.left++
		return false
	}
	if d.waiting == nil {
		d.waiting = map[ledger.Hash]*ledger.Entry{}
	}
	d.waiting[e.Hash] = e
	d.bytes += e.Len()
	return true
}

// release removes and returns the buffered ancestors of an undisputed entry, in canonical order.
func (d *disputes) release(e *ledger.Entry) []*ledger.Entry {
	if len(d.waiting) == 0 {
		return nil
	}
	var led []*ledger.Entry
	_ = ledger.Follow(e.Header.Names(), func(n ledger.Named) (*ledger.Header, error) { // the callback never fails
		waiting := d.waiting[n.Hash]
		if waiting == nil {
			return nil, nil
		}
		delete(d.waiting, n.Hash)
		d.bytes -= waiting.Len()
		led = append(led, waiting)
		return &waiting.Header, nil
	})
	slices.SortFunc(led, ledger.CompareCanonical)
	return led
}

// uncited returns the number of entries that no undisputed entry cited.
func (d *disputes) uncited() int { return len(d.waiting) + d.left }
