package livecount

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store"
)

const (
	// firstWidth is the number of consecutive entries that a sample reads at first. Each further
	// attempt reads widthGrowth times as many.
	firstWidth  = 16
	widthGrowth = 4
)

// sample is a part of a ledger without forks, counted by the usual rules.
//
// More entries can only raise a status, so the status in a sample is a lower bound. It is exact once
// no unread entry could raise it. An entry can only be in the past of entries of greater height, so
// it is enough to read each log from its head down to the entry's height. The status is usually exact
// much sooner, because a cosigner vouches only once, and no status is higher than confirmed.
type sample struct {
	ledger *Ledger
	held   *store.Held

	logs map[ledger.Origin][]count.Entry // sorted by sequence number, with gaps
	size uint64                          // of all logs
	// readAbove has, for each log whose end was read, the height above which no entry is missing.
	readAbove map[ledger.Origin]uint64

	graph   *count.Graph // an entry's sequence number is its index in logs
	counter *count.Counter
}

// newSample returns a sample in which the wanted entries have their exact status. It asks afford
// before processing a number of entries, and returns nil if afford returns false.
func newSample(ctx context.Context, l *Ledger, held *store.Held, wanted []ledger.Citation, afford func(uint64) bool) (*sample, error) {
	s := &sample{
		ledger:    l,
		held:      held,
		logs:      map[ledger.Origin][]count.Entry{},
		readAbove: map[ledger.Origin]uint64{},
	}
	targets, err := s.readWanted(ctx, wanted)
	if err != nil {
		return nil, err
	}
	if err := s.recount(); err != nil {
		return nil, err
	}

	// The newest target comes first, because the entries that vouch for it also vouch for its
	// predecessors.
	slices.SortFunc(targets, compareHeights)
	for _, target := range slices.Backward(targets) {
		for width := uint64(firstWidth); ; width *= widthGrowth {
			logs := s.couldRaise(target)
			if len(logs) == 0 {
				break
			}
			if !afford(s.size + 2*width*uint64(len(logs))) {
				return nil, nil
			}
			if err := s.widen(ctx, logs, target.Height, width); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

// readWanted adds the entries at the wanted positions, and returns those that exist.
func (s *sample) readWanted(ctx context.Context, wanted []ledger.Citation) (found []count.Entry, err error) {
	var refs []store.Ref
	for _, c := range wanted {
		if c.Seq < s.held.Undisputed(c.Origin) {
			refs = append(refs, store.Ref{Origin: c.Origin, Seq: c.Seq})
		}
	}

	entries, err := s.ledger.store.GetAll(ctx, refs)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		found = append(found, s.add(e.Entry))
	}
	return found, nil
}

// couldRaise returns the logs to read next, or none if an entry's status is exact.
func (s *sample) couldRaise(e count.Entry) (logs []ledger.Origin) {
	at, _ := s.renumber(e.Origin, e.Seq)
	status := s.standing(e.Origin, e.Seq, e.Hash)
	unconfirmed := status.Backed && !status.Confirmed

	for _, cosigner := range s.ledger.rules.Cosigners {
		vouches := s.counter.Vouched(cosigner, e.Origin) > at.Seq
		if (!vouches || unconfirmed) && s.lacksAbove(cosigner, e.Height) {
			logs = append(logs, cosigner)
		}
	}
	if len(logs) > 0 || !unconfirmed {
		return logs
	}

	// A cosigner can also have seen the backers through the citations of any other log.
	for _, row := range s.held.Frontier {
		if s.lacksAbove(row.Origin, e.Height) {
			logs = append(logs, row.Origin)
		}
	}
	return logs
}

// lacksAbove reports whether a log may have unread entries above a height.
func (s *sample) lacksAbove(o ledger.Origin, height uint64) bool {
	if above, ok := s.readAbove[o]; ok {
		return above > height
	}
	head, _ := s.held.Frontier.Row(o)
	return head.Height > height
}

// widen reads two runs of up to width entries from each log, and counts again. One run has the newest
// entries, which vouch for the logs that are still active. The other starts just above height, and
// vouches for a log that has been quiet since then.
func (s *sample) widen(ctx context.Context, logs []ledger.Origin, height, width uint64) error {
	for _, o := range logs {
		size := s.held.Undisputed(o)
		tail := size - min(size, width)
		if err := s.read(ctx, o, tail, size); err != nil {
			return err
		}
		s.noteTail(o, tail)
		if !s.lacksAbove(o, height) {
			continue
		}

		first, err := s.firstAbove(ctx, o, height, tail)
		if err != nil {
			return err
		}
		if err := s.read(ctx, o, first, min(first+width, tail)); err != nil {
			return err
		}
	}
	return s.recount()
}

// noteTail records that a log has been read from a sequence number to its head.
func (s *sample) noteTail(o ledger.Origin, from uint64) {
	first, _ := s.renumber(o, from)
	above := first.Height
	if from == 0 {
		above = 0
	}
	if s.lacksAbove(o, above) {
		s.readAbove[o] = above
	}
}

// firstAbove searches a log's first size entries for the oldest one above a height.
func (s *sample) firstAbove(ctx context.Context, o ledger.Origin, height, size uint64) (uint64, error) {
	low, high := uint64(0), size
	for low < high {
		middle := low + (high-low)/2
		e, err := s.ledger.store.Get(ctx, store.Ref{Origin: o, Seq: middle})
		if err != nil {
			return 0, err
		}
		if e.Header.Height > height {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low, nil
}

// read adds the entries of a log with from ≤ seq < to.
func (s *sample) read(ctx context.Context, o ledger.Origin, from, to uint64) error {
	for e, err := range s.ledger.store.Log(ctx, o, from, to) {
		if err != nil {
			return err
		}
		s.add(e)
	}
	return nil
}

func (s *sample) add(entry *ledger.Entry) count.Entry {
	e := count.EntryOf(entry, true)
	if i, found := s.search(e.Origin, e.Seq); !found {
		s.logs[e.Origin] = slices.Insert(s.logs[e.Origin], i, e)
		s.size++
	}
	return e
}

func (s *sample) search(o ledger.Origin, seq uint64) (index int, found bool) {
	return slices.BinarySearchFunc(s.logs[o], seq, func(e count.Entry, seq uint64) int { return cmp.Compare(e.Seq, seq) })
}

// renumber returns the graph's citation of an entry or, if that is unread, of its nearest predecessor
// in the sample. ok is false if there is none.
func (s *sample) renumber(o ledger.Origin, seq uint64) (c ledger.Citation, ok bool) {
	i, found := s.search(o, seq)
	if !found {
		i--
	}
	if i < 0 {
		return c, false
	}
	c = s.logs[o][i].Citation
	c.Seq = uint64(i)
	return c, true
}

// recount counts the sample as a ledger of its own, with the gaps in its logs closed.
func (s *sample) recount() error {
	all := make([]count.Entry, 0, s.size)
	for _, log := range s.logs {
		var prev ledger.Hash
		for i, e := range log {
			e.Seq = uint64(i)
			e.Prev = prev
			e.Seen = s.renumberAll(e.Seen)
			all = append(all, e)
			prev = e.Hash
		}
	}
	slices.SortFunc(all, compareHeights)

	s.graph = count.NewGraph()
	s.counter = count.NewCounter(s.graph, s.ledger.rules, nil)
	for i := range all {
		id, err := s.graph.Add(&all[i])
		if err != nil {
			return err
		}
		s.counter.Add(id)
	}
	s.counter.Settle()
	return nil
}

func (s *sample) renumberAll(seen []ledger.Citation) (all []ledger.Citation) {
	for _, c := range seen {
		if c, ok := s.renumber(c.Origin, c.Seq); ok {
			all = append(all, c)
		}
	}
	return all
}

// standing is like [Ledger.Standing], for a wanted entry.
func (s *sample) standing(o ledger.Origin, seq uint64, hash ledger.Hash) EntryStatus {
	i, read := s.search(o, seq)
	id, found := s.graph.Find(o, uint64(i), hash)
	if !read || !found {
		return EntryStatus{}
	}
	return s.ledger.statusOf(s.counter.Standing(id))
}

func compareHeights(a, b count.Entry) int { return cmp.Compare(a.Height, b.Height) }
