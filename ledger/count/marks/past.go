package marks

import "fmt"

// readBatch is the maximum number of entries requested from a [Source] at once.
const readBatch = 1024

// walk adds entries and their dependencies to a cosigner's past. The order does not matter, because
// coverage is a maximum.
type walk struct {
	c        *Counter
	cosigner int
	past     *past
	read     Source

	queue []int   // the chains that have a goal
	goals lengths // by chain: the length that the past must reach; 0 unless the chain is queued
}

// extend adds a cosigner's new entry and its dependencies to the past of the entry's chain.
func (c *Counter) extend(cosigner int, to position, read Source) error {
	ch := c.Chains[to.Chain]
	w := &c.walk
	*w = walk{c: c, cosigner: cosigner, past: &ch.Past, read: read, queue: w.queue, goals: w.goals}

	w.want(to)
	for len(w.queue) > 0 {
		last := len(w.queue) - 1
		n := w.queue[last]
		w.queue = w.queue[:last]

		if err := w.advance(n); err != nil {
			return err
		}
	}

	if ch.End%c.landmarkEvery == 0 {
		c.addLandmark(to.Chain)
	}
	return nil
}

// want queues an entry, unless the past has it.
func (w *walk) want(p position) {
	end := w.past.Ends.at(p.Chain)
	if p.Seq < end {
		return
	}
	if p.Seq-end >= w.c.landmarkEvery/4 {
		w.mergeLandmark(p)
	}

	if w.goals.at(p.Chain) == 0 {
		w.queue = append(w.queue, p.Chain)
	}
	w.goals.raise(p.Chain, p.Seq+1)
}

// advance visits the entries of a chain up to its goal.
func (w *walk) advance(n int) error {
	ch := w.c.Chains[n]
	if parent, ok := ch.parent(); ok {
		w.want(parent)
	}

	for w.past.Ends.at(n) < w.goals[n] {
		next := position{n, max(ch.Start, w.past.Ends.at(n))}
		if l, ok := w.c.linksOf(next); ok {
			w.visit(next, l.Seen)
		} else if err := w.visitStored(next, min(w.goals[n], next.Seq+readBatch)); err != nil {
			return err
		}
	}
	w.goals[n] = 0
	return nil
}

func (w *walk) visit(p position, seen []position) {
	if cosigner, ok := w.c.voucher(p); ok {
		w.c.vouchAll(&w.past.Cover, cosigner, p, seen, w.noteBacked)
	}

	w.past.Ends.raise(p.Chain, p.Seq+1)
	for _, cited := range seen {
		w.want(cited)
	}
}

// visitStored visits main-branch entries that are no longer in memory.
func (w *walk) visitStored(from position, end uint64) error {
	o := w.c.Chains[from.Chain].Origin
	entries, err := w.read(o, from.Seq, end)
	if err != nil {
		return fmt.Errorf("reread the log of %v: %w", o, err)
	}
	if got := from.Seq + uint64(len(entries)); got != end {
		return fmt.Errorf("entry %d of %v was counted, but is not stored", got, o)
	}

	for i, cited := range entries {
		p := position{from.Chain, from.Seq + uint64(i)}
		seen, missing := w.c.resolveAll(cited)
		if missing != nil {
			return fmt.Errorf("entry %d of %v was counted without an entry that it cites", p.Seq, o)
		}
		w.visit(p, seen)
	}
	return nil
}

// noteBacked records how much of a chain the cosigner has seen backed.
func (w *walk) noteBacked(n int, grew bool) {
	if !grew {
		return
	}

	best := w.c.Chains[n].Best
	best[w.cosigner] = max(best[w.cosigner], w.past.Cover.Backed[n])
	if w.cosigner == w.c.own {
		w.c.touch(n)
	}
}

// addLandmark keeps a copy of a chain's current past, and drops all but the previous copy.
func (c *Counter) addLandmark(n int) {
	kept := c.landmarks[n]
	c.landmarks[n] = append(kept[max(0, len(kept)-1):], c.Chains[n].Past.clone())
}

// mergeLandmark adds the landmarks that precede an entry to the past. A cosigner that returns after a
// long time then causes no walk through everything that it missed.
func (w *walk) mergeLandmark(to position) {
	cosigners := len(w.c.rules.Cosigners)
	for _, landmark := range w.c.landmarks[to.Chain] {
		if end := landmark.Ends.at(to.Chain); end > to.Seq+1 || end <= w.past.Ends.at(to.Chain) {
			continue
		}

		for n, end := range landmark.Ends {
			w.past.Ends.raise(n, end)
		}
		for i, end := range landmark.Cover.To {
			if end > 0 {
				w.c.vouch(&w.past.Cover, i%cosigners, position{i / cosigners, end - 1}, w.noteBacked)
			}
		}
	}
}
