package p2p

import (
	"container/list"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
)

// parked buffers arrivals with missing dependencies and retries them when the dependency is stored.
// When the buffer is full, arrivals are discarded and later fetched by sync.
type parked struct {
	mu      sync.Mutex
	waiting map[ledger.Origin]*waitList // keyed by the log of the missing entry
	origins map[ledger.Origin]*parkedLog
	oldest  list.List // of *arrival, in parking order
	bytes   int
	entries int
}

// need identifies a missing dependency.
type need struct {
	origin ledger.Origin
	seq    uint64
	hash   ledger.Hash
}

// waitList holds the arrivals that are waiting for entries of one log.
type waitList struct {
	row   ledger.Row // the log's row at the last scan; zero before the first
	needs map[need][]*arrival
}

type parkedLog struct{ entries, bytes int }

func newParked() *parked {
	return &parked{waiting: map[ledger.Origin]*waitList{}, origins: map[ledger.Origin]*parkedLog{}}
}

// add parks an arrival until the missing entry is stored. It returns false if the buffer is full.
func (p *parked) add(a *arrival, missing ledger.Citation) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	log, size := p.origins[a.origin()], a.len()
	if log == nil {
		log = new(parkedLog)
	}
	full := func() bool {
		return log.entries+len(a.run) > parkedEntries || log.bytes+size > parkedBytes || p.bytes+size > parkedAllBytes ||
			p.entries+len(a.run) > parkedAllEntries
	}
	if full() {
		p.expire(time.Now().Add(-parkedAge))
	}
	if full() {
		return false
	}
	w := p.waiting[missing.Origin]
	if w == nil {
		w = &waitList{needs: map[need][]*arrival{}}
		p.waiting[missing.Origin] = w
	}
	w.row = ledger.Row{} // force a scan: the entry may have been stored in the meantime
	a.need = need{missing.Origin, missing.Seq, missing.Hash}
	if slices.ContainsFunc(w.needs[a.need], func(o *arrival) bool {
		return len(o.run) == len(a.run) && o.run[len(o.run)-1].Hash == a.run[len(a.run)-1].Hash
	}) {
		return true
	}
	p.origins[a.origin()] = log
	log.entries += len(a.run)
	log.bytes += size
	p.entries += len(a.run)
	p.bytes += size
	w.needs[a.need] = append(w.needs[a.need], a)
	a.parked = time.Now()
	a.place = p.oldest.PushBack(a)
	return true
}

// remove removes and returns the arrivals waiting for key. The caller holds mu.
func (p *parked) remove(key need) []*arrival {
	w := p.waiting[key.origin]
	if w == nil {
		return nil
	}
	list := w.needs[key]
	if delete(w.needs, key); len(w.needs) == 0 {
		delete(p.waiting, key.origin)
	}
	for _, a := range list {
		log, size := p.origins[a.origin()], a.len()
		log.entries -= len(a.run)
		log.bytes -= size
		p.entries -= len(a.run)
		p.bytes -= size
		if log.entries == 0 {
			delete(p.origins, a.origin())
		}
		p.oldest.Remove(a.place)
	}
	return list
}

// expire discards the arrivals parked before the given time, along with all others waiting for the
// same entries. The caller holds mu.
func (p *parked) expire(before time.Time) {
	for e := p.oldest.Front(); e != nil; e = p.oldest.Front() {
		a := e.Value.(*arrival)
		if !a.parked.Before(before) {
			return
		}
		p.remove(a.need)
	}
}

// after removes and returns the arrivals waiting for any entry in run.
func (p *parked) after(run []*ledger.Entry) (list []*arrival) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range run {
		if p.entries == 0 {
			break
		}
		list = append(list, p.remove(need{e.Header.Origin, e.Header.Seq, e.Hash})...)
	}
	return list
}

// ready removes and returns the arrivals whose missing entry is now stored. It scans only logs that
// have changed.
func (p *parked) ready(row func(ledger.Origin) (ledger.Row, bool), held func(ledger.Citation) bool) []*arrival {
	p.mu.Lock()
	var keys []need
	for o, w := range p.waiting {
		if now, ok := row(o); ok && !sameRow(&now, &w.row) {
			w.row = now
			for key := range w.needs {
				keys = append(keys, key)
			}
		}
	}
	p.mu.Unlock()
	var list []*arrival
	for _, key := range keys {
		if held(ledger.Citation{Origin: key.origin, Seq: key.seq, Hash: key.hash}) {
			p.mu.Lock()
			list = append(list, p.remove(key)...)
			p.mu.Unlock()
		}
	}
	return list
}

func (p *parked) size() (entries, bytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.entries, p.bytes
}
