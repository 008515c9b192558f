package livecount

import "time"

// A pace decides when a cosigner may write a witness entry about a group of logs.
type pace interface {
	// delay returns how long a duty waits for a regular entry to fulfil it.
	delay() time.Duration
	// next returns the earliest time for another witness entry.
	next(now time.Time) time.Time
	// spend records a witness entry.
	spend(now time.Time)
}

// The limits of a [window], in witness entries per interval.
const (
	namedWitnesses    = 4 // for the logs of members and cosigners
	strangerWitnesses = 1 // for all other logs together
)

// window is the pace of delayed witnessing: each duty waits for one interval, and each interval has a
// limited number of witness entries.
type window struct {
	limit    int
	interval time.Duration
	written  []time.Time // the newest entries, at most limit
}

func (w *window) delay() time.Duration { return w.interval }

func (w *window) next(now time.Time) time.Time {
	if len(w.written) < w.limit {
		return now
	}
	return w.written[0].Add(w.interval)
}

func (w *window) spend(now time.Time) {
	w.written = append(w.written, now)
	w.written = w.written[max(0, len(w.written)-w.limit):]
}

// The parameters of a [budget].
const (
	// witnessBurst is enough for ten records in a row, which need two witness entries each.
	witnessBurst = 20
	// promptRefill is the time in which the prompt budget earns one witness entry, so records that
	// arrive once a second never wait.
	promptRefill = 500 * time.Millisecond
	// sharedRefill is the time in which the shared budget earns one witness entry. With emptyCost,
	// two rounds of witness entries take under six seconds.
	sharedRefill = 2 * time.Second
	// emptyCost is the price of a witness entry that empties the budget. Records have to wait by then, and
	// a little more waiting keeps the ledger much smaller.
	emptyCost = 1.4
	// recordsPerWitness is how many records earn one more witness entry, for all cosigners together.
	recordsPerWitness = 8
)

// budget is the pace of immediate witnessing. It is a token bucket that fills with time and with
// records, so a busy network confirms quickly while witness entries stay a small part of its ledger.
type budget struct {
	refill time.Duration // time per token

	used    float64   // tokens missing from a full bucket
	updated time.Time // when used was computed
}

func (b *budget) delay() time.Duration { return 0 }

func (b *budget) next(now time.Time) time.Time {
	missing := b.used + 1 - witnessBurst
	if missing <= 0 {
		return now
	}
	return b.updated.Add(time.Duration(missing * float64(b.refill)))
}

func (b *budget) spend(now time.Time) {
	b.earn(float64(now.Sub(b.updated)) / float64(b.refill))
	b.updated = now

	cost := 1.0
	if left := witnessBurst - b.used - cost; left < 1 {
		cost = emptyCost
	}
	b.used += cost
}

func (b *budget) earn(tokens float64) { b.used = max(0, b.used-tokens) }

// The parameters of a [credit].
const (
	// creditPerRecord covers a record's two rounds of witness entries, with one to spare.
	creditPerRecord = 3
	// maxCredit keeps a large batch from paying for witness entries long afterwards.
	maxCredit = 64
	// The pause after a witness entry is gapPerRecord for each record that it covers, up to maxGap. A
	// single client does not notice the pause. Many concurrent clients get their confirmations
	// sooner, because they need only half as many witness entries.
	gapPerRecord = 2 * time.Millisecond
	maxGap       = 20 * time.Millisecond
)

// credit paces the witness entries for records that clients are waiting for. Only those records earn
// credit, so even a party that hurries all its records causes a bounded number of witness entries per
// record.
type credit struct {
	left      uint64 // witness entries; the pace must not be used at 0
	records   uint64 // awaited since the last witness entry
	notBefore time.Time
}

func (c *credit) delay() time.Duration { return 0 }

func (c *credit) next(time.Time) time.Time { return c.notBefore }

func (c *credit) spend(now time.Time) {
	c.left--
	c.notBefore = now.Add(min(maxGap, time.Duration(c.records)*gapPerRecord))
	c.records = 0
}

func (c *credit) earn(records uint64) {
	c.left = min(maxCredit, c.left+creditPerRecord*records)
	c.records += records
}
