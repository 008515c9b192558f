package p2p

import (
	"errors"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

// batchHandler receives a batch of pulled entries, with the hop count of each.
type batchHandler func(batch []*ledger.Entry, hops []uint8) error

// pull sends the request and passes each batch of the response to take. entries is how many entries
// are expected, for the progress report. It returns some of the logs that the peer cannot continue
// because its copy diverges.
//
// A response such as "entry, entry, batch, entry, end" calls take twice. The peer waits after each
// batch until it is asked for more. The pull ends early in these cases:
//
//   - If take fails, pull returns errStopped.
//   - If a frame is invalid, the current batch is discarded. An entry that does not decode also gets
//     the peer dropped.
//   - If the stream fails, take still gets the entries that have arrived.
func (b *neighbour) pull(s *session, request *pullRequest, entries uint64, take batchHandler) (other []ledger.Origin, err error) {
	b.n.progress.Store(&netstatus.SyncProgress{Peer: b.id, Total: entries})
	defer b.n.progress.Store(nil)

	_ = s.s.SetDeadline(time.Now().Add(rowsTime))
	asked, err := request.write(s.framer)
	if err != nil {
		return nil, err
	}
	// Allow time for the peer to look up every position.
	s.patience.waited -= time.Duration(asked) * time.Second / startsEachSecond

	p := pullResponse{request: request, expected: entries, next: map[ledger.Origin]uint64{}}
	for {
		kind, body, err := s.answer()
		if err != nil {
			if len(p.batch) > 0 {
				// On a slow link a partial batch may be all that arrives in one turn. The caller
				// tracks take's errors.
				_ = take(p.batch, p.hops)
			}
			return nil, err
		}

		switch kind {
		case frameEntry, framePacked, frameRun:
			err = b.receiveEntries(&p, kind, body)
		case frameOther:
			err = p.addOther(body)
		case frameBatch:
			err = b.finishBatch(s, &p, take)
		case frameEnd:
			if err = b.deliver(&p, take); err == nil {
				return p.other, nil
			}
		default:
			err = unexpected(kind)
		}
		if err != nil {
			return nil, err
		}
	}
}

// receiveEntries adds the entries of a frame to the response, and drops the peer if one does not decode.
func (b *neighbour) receiveEntries(p *pullResponse, kind frameKind, body []byte) error {
	entries, hops, err := b.n.codec.parseEntries(b.n.genesis, kind, body)
	if err != nil && !errors.Is(err, errFrame) {
		b.n.drop(b.id, err)
	}
	for i := 0; i < len(entries) && err == nil; i++ {
		err = p.addEntry(entries[i], hops[i])
	}
	return err
}

// finishBatch delivers a batch that is not the last, and asks the peer for the next one.
func (b *neighbour) finishBatch(s *session, p *pullResponse, take batchHandler) error {
	if len(p.batch) == 0 {
		return fmt.Errorf("%w: empty batch", errFrame)
	}
	if err := b.deliver(p, take); err != nil {
		return err
	}
	return s.send(frameMore, nil)
}

// deliver passes the current batch to take, unless it is empty, and starts a new one.
func (b *neighbour) deliver(p *pullResponse, take batchHandler) error {
	if len(p.batch) == 0 {
		return nil
	}

	p.delivered += uint64(len(p.batch))
	b.n.progress.Store(&netstatus.SyncProgress{Peer: b.id, Done: p.delivered, Total: max(p.delivered, p.expected)})
	if take(p.batch, p.hops) != nil {
		return errStopped
	}

	p.batch, p.hops, p.bytes = nil, nil, 0
	return nil
}

// pullResponse accumulates the response to a pull.
type pullResponse struct {
	request *pullRequest

	// The progress report counts the delivered entries against the expected ones.
	expected, delivered uint64

	next  map[ledger.Origin]uint64 // next expected seq of each log received so far
	batch []*ledger.Entry          // entries not yet passed on
	hops  []uint8                  // the hop count of each entry in batch
	bytes int                      // size of batch
	other []ledger.Origin          // diverging logs, at most [maxOthers]
}

// addEntry adds an entry to the batch. It must be the next entry of a requested log.
func (p *pullResponse) addEntry(e *ledger.Entry, hops uint8) error {
	if len(p.batch) == store.RangeEntries || p.bytes >= store.RangeBytes {
		return fmt.Errorf("%w: batch exceeds %d entries or %d bytes", errFrame, store.RangeEntries, store.RangeBytes)
	}
	due, asked := p.next[e.Header.Origin]
	if !asked {
		var start logStart
		start, asked = p.request.start(e.Header.Origin)
		due = start.size
	}
	if !asked || e.Header.Seq != due {
		return fmt.Errorf("%w: unsolicited entry %d of %v", errFrame, e.Header.Seq, e.Header.Origin)
	}
	p.next[e.Header.Origin] = due + 1
	p.batch, p.bytes = append(p.batch, e), p.bytes+e.Len()
	p.hops = append(p.hops, hops)
	return nil
}

// addOther records a log on which the peer diverges.
func (p *pullResponse) addOther(body []byte) error {
	var o ledger.Origin
	if len(body) != len(o) {
		return fmt.Errorf("%w: origin of %d bytes", errFrame, len(body))
	}
	copy(o[:], body)
	if len(p.other) < maxOthers {
		p.other = append(p.other, o)
	}
	return nil
}

// errStopped indicates that this node aborted a pull.
var errStopped = errors.New("pull aborted")
