package audit

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"runtime"
	"slices"
	"strings"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// rawEntry is an encoded entry as read from its source.
type rawEntry struct {
	bytes  []byte
	err    error // set if it is unreadable
	where  string
	placed bool // log, seq and position come from a datastore key
	log    uint32
	// origin is the origin of the entry's log, or zero if the source does not tell.
	origin   ledger.Origin
	seq      uint64
	position uint64
}

// item is an entry with the results of its stateless checks.
type item struct {
	rawEntry
	entry   *ledger.Entry // nil when it does not decode
	facts   record.Facts
	invalid []error // every failed stateless check
	rows    uint64  // sum of the fingerprints of its index rows
	hasRows bool
}

// chunk is a batch of items for one worker.
type chunk struct {
	items []item
	buf   []byte
	done  chan struct{}
	// err is an error of the source that came after the items.
	err error
}

const chunkItems = 256

// checkAll runs the stateless checks on a source's entries in parallel, and passes the results to
// accept in source order.
func checkAll(ctx context.Context, source iter.Seq2[rawEntry, error], o Options, g *ledger.Genesis, rows rowFingerprint, accept func(*item)) error {
	workers := o.Workers
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	ctx, cancel := context.WithCancel(ctx)
	work := make(chan *chunk)
	ordered := make(chan *chunk, 4*workers)
	free := make(chan *chunk, 4*workers+workers+2)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel() // must run before Wait, or the goroutines would never exit
	for range workers {
		running.Go(func() {
			w := worker{checker: ledger.Checker{Genesis: g}, rows: rows}
			for c := range work {
				for i := range c.items {
					w.check(&c.items[i])
				}
				if !o.SkipSignatures {
					w.checkSignatures(c.items)
				}
				close(c.done)
			}
		})
	}
	running.Go(func() { splitChunks(ctx, source, free, ordered, work) })
	for c := range ordered {
		<-c.done
		for i := range c.items {
			accept(&c.items[i])
		}
		if c.err != nil {
			cancel()
			for c := range ordered { // drain, so that the reader and the workers can exit
				<-c.done
			}
			return c.err
		}
		if err := ctx.Err(); err != nil {
			for c := range ordered {
				<-c.done
			}
			return err
		}
		select {
		case free <- c:
		default:
		}
	}
	return ctx.Err()
}

// splitChunks splits a source into chunks, reusing free ones where possible. It sends each chunk to ordered
// and then to work, and closes both at the end.
func splitChunks(ctx context.Context, source iter.Seq2[rawEntry, error], free <-chan *chunk, ordered, work chan<- *chunk) {
	defer close(ordered)
	defer close(work)
	send := func(c *chunk) bool {
		c.done = make(chan struct{})
		select {
		case ordered <- c:
		case <-ctx.Done():
			return false
		}
		work <- c
		return true
	}
	next := func() *chunk {
		select {
		case c := <-free:
			c.items, c.buf = c.items[:0], c.buf[:0]
			return c
		default:
			return &chunk{items: make([]item, 0, chunkItems)}
		}
	}
	c := next()
	for r, err := range source {
		if err != nil {
			c.err = err
			break
		}
		c.add(r)
		if len(c.items) == chunkItems {
			if !send(c) {
				return
			}
			c = next()
		}
	}
	send(c)
}

// add copies an entry into the chunk, because the source reuses its bytes.
func (c *chunk) add(r rawEntry) {
	if cap(c.buf)-len(c.buf) < len(r.bytes) {
		// Earlier items still point into the old buffer, so it cannot be reused.
		c.buf = make([]byte, 0, max(512<<10, len(r.bytes)))
	}
	at := len(c.buf)
	c.buf = append(c.buf, r.bytes...)
	r.bytes = c.buf[at:len(c.buf):len(c.buf)]
	if len(c.items) < cap(c.items) {
		c.items = c.items[:len(c.items)+1]
		it := &c.items[len(c.items)-1]
		*it = item{rawEntry: r, entry: it.entry, invalid: it.invalid[:0]}
		return
	}
	c.items = append(c.items, item{rawEntry: r})
}

// rowFingerprint sums the fingerprints of the index rows that an item must have.
type rowFingerprint func(*worker, *item) uint64

// worker runs the stateless checks.
type worker struct {
	checker ledger.Checker
	decoder ledger.Decoder
	rows    rowFingerprint // nil if the source has no indexes
	scratch []byte
	entries []*ledger.Entry
	owners  []*item // the item for each element of entries
}

func (w *worker) check(it *item) {
	if it.err != nil {
		it.entry = nil
		return
	}
	if it.entry == nil {
		it.entry = new(ledger.Entry)
	}
	if err := w.decoder.Decode(it.entry, it.bytes); err != nil {
		it.err, it.entry = err, nil
		return
	}
	if h := &it.entry.Header; it.placed && (h.Origin != it.origin || h.Seq != it.seq) {
		it.err = &ledger.InvalidError{Origin: it.origin, Seq: it.seq, Reason: ledger.ReasonSeq,
			Detail: fmt.Sprintf("found entry %d of %v at this position", h.Seq, h.Origin)}
		it.entry = nil
		return
	}
	var err error
	if it.facts, err = w.checker.Check(it.entry); err != nil {
		it.invalid = append(it.invalid, err)
	} else if w.rows != nil && it.placed {
		it.rows, it.hasRows = w.rows(w, it), true
	}
}

// checkSignatures verifies the signatures of all decoded items.
func (w *worker) checkSignatures(items []item) {
	w.entries, w.owners = w.entries[:0], w.owners[:0]
	for i := range items {
		if it := &items[i]; it.entry != nil {
			w.entries, w.owners = append(w.entries, it.entry), append(w.owners, it)
		}
	}
	for i, err := range ledger.CheckSignatures(w.entries) {
		if err != nil {
			w.owners[i].invalid = append(w.owners[i].invalid, err)
		}
	}
}

// chain verifies the logs entry by entry.
type chain struct {
	genesis *ledger.Genesis
	report  *Report
	logs    map[ledger.Origin]*logState
	order   []*logState
	checked bool // signatures are being verified
	// file is set if the source is an entry file. A file has no content index to reveal repeated
	// records, and all its disputed entries are treated as side-branch entries.
	file    bool
	inOrder ledger.EntryFileOrder
	// expected is each log's length according to its stored head. Absent entries below it are
	// reported as missing.
	expected map[ledger.Origin]uint64

	scratch *scratch
	origins originNumbers
	// deferred holds the citations of entries that had not been read yet. finish checks them.
	deferred table
	repeats  [repeatPartitions]table

	frozen     map[ledger.Origin]*freeze
	branches   map[ledger.Hash]*branch
	branched   map[ledger.Origin]bool // logs that have side branches
	branchList []*branch              // the values of branches, in read order
	// led holds the disputed entries that undisputed ones cite, by hash.
	led map[ledger.Hash]ledger.Citation
	// onward holds, for each disputed entry on a main branch, the disputed entries that it cites.
	onward map[logPosition][]ledger.Citation
	// vouched holds, for each log, the citations that its undisputed entries make of disputed
	// ones. It is filled only in a network with cosigners.
	vouched map[ledger.Origin][]madeCitation

	citedDisputed []savedCitation // all citations of disputed entries by undisputed ones
}

func newChain(g *ledger.Genesis, report *Report, checked bool, s *scratch) *chain {
	c := &chain{
		genesis:  g,
		report:   report,
		checked:  checked,
		logs:     map[ledger.Origin]*logState{},
		expected: map[ledger.Origin]uint64{},
		scratch:  s,
		origins:  originNumbers{numbers: map[ledger.Origin]uint32{}},
		deferred: s.newTable(citationBytes),
		frozen:   map[ledger.Origin]*freeze{},
		branches: map[ledger.Hash]*branch{},
		branched: map[ledger.Origin]bool{},
		led:      map[ledger.Hash]ledger.Citation{},
		onward:   map[logPosition][]ledger.Citation{},
		vouched:  map[ledger.Origin][]madeCitation{},
	}
	for i := range c.repeats {
		c.repeats[i] = s.newTable(repeatBytes)
	}
	return c
}

// logState is the audit's running state for one log.
type logState struct {
	// Log has the Head and Height of the newest entry, but its tree does not include that entry
	// yet.
	ledger.Log
	next uint64 // the sequence number that comes next
	// leaf is the hash of entry next−1, which is not in the tree yet. It is valid if leafKnown is
	// set.
	leaf       ledger.Hash
	leafKnown  bool
	heightOK   bool
	treeLost   bool // an earlier leaf is unknown, so roots cannot be checked
	refs       refs
	sound      bool // the newest entry is valid, including its signature
	newest     ledger.Citation
	any        bool
	undisputed ledger.Citation // the newest undisputed entry
	said       logCitations
	// soundness decides whether the log's disputed entries are sound; see [chain.isSound].
	soundness *ledger.Soundness

	// beforeFreeze is the log's undisputed part. It is set when a disputed entry follows an
	// undisputed one.
	beforeFreeze *auditedPrefix
}

// logPosition is a position in a log.
type logPosition struct {
	Origin ledger.Origin
	Seq    uint64
}

// madeCitation is a citation together with the entry that makes it.
type madeCitation struct {
	by  logPosition
	seq ledger.Citation
}

func (c *chain) log(o ledger.Origin) *logState {
	l := c.logs[o]
	if l == nil {
		l = &logState{Log: ledger.Log{Origin: o}}
		l.refs.table = c.scratch.newTable(refBytes)
		l.said = newLogCitations(c.scratch)
		c.logs[o] = l
		c.order = append(c.order, l)
	}
	return l
}

// accept processes the source's next entry.
func (c *chain) accept(it *item) {
	c.report.Entries++
	if it.entry == nil {
		c.acceptUnreadable(it)
		return
	}
	l := c.continued(it)
	if l == nil {
		return
	}
	e, h := it.entry, &it.entry.Header
	c.gap(l, h.Seq)
	disputed := c.disputed(h.Origin, h.Seq)
	if disputed && l.any && l.newest == l.undisputed {
		l.beforeFreeze = l.prefix()
	}
	valid := c.checkStateless(l, it, disputed)
	c.link(l, h.Seq, h)
	c.checkHeight(l, h)
	c.followCitations(h)
	c.noteRecord(it)
	l.leaf, l.leafKnown, l.heightOK, l.next = e.Hash, true, true, h.Seq+1
	l.Height = h.Height
	l.refs.add(h.Seq, ref{e.Hash, h.Height})
	c.note(l, e, valid)
	l.newest, l.any = e.Citation(), true
	if !disputed {
		l.undisputed = l.newest
	}
	c.report.noteHandover(e, disputed)
}

// acceptUnreadable processes an entry that does not decode. In a data directory its key gives its
// position.
func (c *chain) acceptUnreadable(it *item) {
	if !it.placed {
		c.report.where(it.where, unreadable(it.err), "%v", it.err)
		return
	}
	l := c.log(it.origin)
	c.gap(l, it.seq)
	c.report.add(Finding{Origin: &it.origin, Seq: it.seq, Where: it.where, Reason: unreadable(it.err), Detail: it.err.Error()})
	c.step(l)
	l.leafKnown, l.heightOK, l.next, l.sound = false, false, it.seq+1, false
	l.refs.add(it.seq, ref{})
}

// continued returns the log that an entry continues, possibly after a gap. It returns nil if the
// entry continues no log, which it reports, or is a side-branch entry, which is handled separately.
func (c *chain) continued(it *item) *logState {
	r, e := c.report, it.entry
	origin, seq := e.Header.Origin, e.Header.Seq
	if c.file {
		if err := c.inOrder.Entry(e); err != nil {
			r.where(it.where, ReasonFile, "%v", err)
		}
	}
	if seq >= ledger.MaxSeq {
		r.at(origin, seq, ledger.ReasonBounds, "sequence number is out of range")
		return nil
	}
	if c.file && c.disputed(origin, seq) && c.frozen[origin].evidence != nil {
		c.acceptDisputed(it)
		return nil
	}

	var due uint64
	if l := c.logs[origin]; l != nil {
		due = l.next
	}
	if !it.placed && seq != due && isForged(it.invalid) {
		// The entry is unsigned and out of place, so it says nothing about any log.
		r.where(it.where, ledger.ReasonSignature, "claims to be entry %d of %v, which did not sign it", seq, origin)
		return nil
	}

	l := c.log(origin)
	if seq >= l.next {
		return l
	}
	switch held := l.refs.at(seq); {
	case held == nil:
		r.at(origin, seq, ReasonSurplus, "comes after later entries (%s)", it.where)
	case held.hash == e.Hash:
		r.at(origin, seq, ReasonSurplus, "duplicate entry (%s)", it.where)
	default:
		r.at(origin, seq, ReasonSurplus, "a second, different entry %s for this position (%s)", e.Hash.Short(), it.where)
	}
	return nil
}

// checkStateless counts an entry and reports its stateless failures. A bad signature on a disputed
// entry is not a finding, because the store accepts such entries. It returns whether the entry is
// valid, including its signature.
func (c *chain) checkStateless(l *logState, it *item, disputed bool) (valid bool) {
	r, h := c.report, &it.entry.Header
	valid = len(it.invalid) == 0
	l.sound = c.checked && valid
	if disputed {
		r.Disputed++
		if c.needsSoundness(h.Origin) {
			valid = c.isSound(it.entry)
		}
		it.invalid = slices.DeleteFunc(it.invalid, isSignature)
	}
	for _, err := range it.invalid {
		if bad, ok := errors.AsType[*ledger.InvalidError](err); ok {
			r.at(h.Origin, h.Seq, bad.Reason, "%s", bad.Detail)
		} else {
			r.at(h.Origin, h.Seq, ledger.ReasonEncoding, "%v", err)
		}
	}
	if len(it.invalid) == 0 {
		r.Records++
	}
	if c.checked && !disputed {
		r.Signatures++
	}
	return valid
}

// checkHeight checks an entry's height against its predecessor and citations, if the predecessor
// was readable.
func (c *chain) checkHeight(l *logState, h *ledger.Header) {
	prev := l.Height
	if h.Seq == 0 {
		prev = 0
	} else if !l.heightOK {
		return
	}
	if want := ledger.NextHeight(prev, h.Seen); h.Height != want {
		c.report.at(h.Origin, h.Seq, ledger.ReasonHeight, "states %d, its predecessor and citations make it %d", h.Height, want)
	}
}

// followCitations checks an entry's citations, deferring those of entries that have not been read
// yet.
func (c *chain) followCitations(h *ledger.Header) {
	from := logPosition{Origin: h.Origin, Seq: h.Seq}
	c.cites(from, h.Seen)
	for _, cited := range h.Seen {
		by := madeCitation{from, cited}
		if other := c.logs[cited.Origin]; other != nil && cited.Seq+1 < other.next {
			c.checkCitation(by)
		} else {
			c.deferCitation(by)
		}
	}
}

func isForged(invalid []error) bool { return slices.ContainsFunc(invalid, isSignature) }

func isSignature(err error) bool {
	var bad *ledger.InvalidError
	return errors.As(err, &bad) && bad.Reason == ledger.ReasonSignature
}

// unreadable classifies a read error: storage corruption, a bad encoding, or an invalid or
// misplaced entry.
func unreadable(err error) ledger.Reason {
	if invalid, ok := errors.AsType[*ledger.InvalidError](err); ok {
		return invalid.Reason
	}
	if errors.Is(err, errStorage) {
		return ReasonUnreadable
	}
	return ledger.ReasonEncoding
}

// errStorage marks corruption reported by the storage layer.
var errStorage = errors.New("the storage reports damage")

// storageError wraps the first line of a storage error. The other lines are internal details.
func storageError(err error) error {
	text, _, _ := strings.Cut(err.Error(), "\n")
	return fmt.Errorf("%w: %s", errStorage, text)
}

// gap reports the entries missing before seq.
func (c *chain) gap(l *logState, seq uint64) {
	switch missing := seq - l.next; {
	case seq <= l.next:
		return
	case missing == 1:
		c.report.at(l.Origin, l.next, ReasonMissing, "the entry is not there")
	default:
		c.report.at(l.Origin, l.next, ReasonMissing, "entries %d to %d are not there", l.next, seq-1)
	}
	c.step(l)
	if seq-l.next > 1 {
		l.treeLost = true
	}
	l.leafKnown, l.heightOK, l.next = false, false, seq
}

// step appends the pending leaf to the tree, if it is known.
func (c *chain) step(l *logState) {
	if l.next == 0 || l.treeLost {
		return
	}
	if !l.leafKnown {
		l.treeLost = true
		return
	}
	l.Tree.Append(l.leaf)
	l.leafKnown = false
}

// link checks an entry's predecessor hash and Merkle root. On a mismatch, the root shows which of
// the two entries changed, because it commits to the predecessor's hash at the time of signing.
func (c *chain) link(l *logState, seq uint64, h *ledger.Header) {
	r := c.report
	if seq == 0 {
		if !h.Prev.IsZero() {
			r.at(l.Origin, seq, ledger.ReasonPrev, "the first entry names a predecessor, %s", h.Prev.Short())
		}
		if h.Root != ledger.EmptyRoot {
			r.at(l.Origin, seq, ledger.ReasonRoot, "states %s, the root of an empty log is %s", h.Root.Beside(ledger.EmptyRoot), ledger.EmptyRoot.Beside(h.Root))
		}
		return
	}
	rootWith := func(leaf ledger.Hash) (ledger.Tree, bool) {
		t := l.Tree.Clone()
		t.Append(leaf)
		return t, t.Root() == h.Root
	}
	switch {
	case l.leafKnown && l.leaf == h.Prev:
		if l.treeLost {
			return
		}
		l.Tree.Append(l.leaf)
		if root := l.Tree.Root(); root != h.Root {
			r.at(l.Origin, seq, ledger.ReasonRoot, "states %s, the entries before it have %s", h.Root.Beside(root), root.Beside(h.Root))
		}
	case l.leafKnown && l.treeLost:
		r.at(l.Origin, seq, ledger.ReasonPrev, "names %s as predecessor, which has hash %s", h.Prev.Beside(l.leaf), l.leaf.Beside(h.Prev))
	case l.leafKnown:
		if t, ok := rootWith(h.Prev); ok {
			r.at(l.Origin, seq-1, ReasonHash, "it has hash %s; the next entry and its root name %s", l.leaf.Beside(h.Prev), h.Prev.Beside(l.leaf))
			l.Tree = t
			l.heightOK = false // the changed entry's height cannot be trusted either
			l.refs.correct(seq-1, h.Prev)
			return
		}
		t, ok := rootWith(l.leaf)
		r.at(l.Origin, seq, ledger.ReasonPrev, "names %s as predecessor, which has hash %s", h.Prev.Beside(l.leaf), l.leaf.Beside(h.Prev))
		if !ok {
			r.at(l.Origin, seq, ledger.ReasonRoot, "states %s, the entries before it have %s", h.Root.Beside(t.Root()), t.Root().Beside(h.Root))
		}
		l.Tree = t
	case !l.treeLost: // the predecessor is unreadable or missing; use this entry's Prev
		t, ok := rootWith(h.Prev)
		if !ok {
			r.at(l.Origin, seq, ledger.ReasonRoot, "states %s, which does not match its predecessors; later roots cannot be checked", h.Root.Short())
			l.treeLost = true
			return
		}
		l.Tree = t
		l.refs.correct(seq-1, h.Prev)
	}
}

// checkCitation checks a citation against the cited log. That log's newest entry has no successor
// to confirm it. If its hash differs and its signature is not known to be valid either, the cited
// entry is blamed instead of the citation.
func (c *chain) checkCitation(by madeCitation) {
	r, want := c.report, by.seq
	wrongHeight := func(has uint64) {
		r.at(by.by.Origin, by.by.Seq, ledger.ReasonCitation, "cites entry %d of %v with height %d, which has %d",
			want.Seq, want.Origin, want.Height, has)
	}
	if b := c.branches[want.Hash]; b != nil && b.Origin == want.Origin && b.Seq == want.Seq {
		if b.Height != 0 && b.Height != want.Height {
			wrongHeight(b.Height)
		}
		return
	}
	other := c.logs[want.Origin]
	if other == nil || want.Seq >= other.next {
		if want.Seq >= c.expected[want.Origin] {
			r.at(by.by.Origin, by.by.Seq, ledger.ReasonCitation, "cites entry %d of %v, which is not held", want.Seq, want.Origin)
		}
		return
	}
	held := other.refs.at(want.Seq)
	if held == nil {
		return // already reported as missing
	}
	switch newest := want.Seq+1 == other.next; {
	case held.hash.IsZero():
		// Already reported as unreadable.
	case held.hash != want.Hash && newest && !other.sound:
		r.at(want.Origin, want.Seq, ReasonHash, "it has hash %s; entry %d of %v cites it as %s",
			held.hash.Beside(want.Hash), by.by.Seq, by.by.Origin, want.Hash.Beside(held.hash))
	case held.hash != want.Hash:
		r.at(by.by.Origin, by.by.Seq, ledger.ReasonCitation, "cites entry %d of %v as %s, which has hash %s",
			want.Seq, want.Origin, want.Hash.Beside(held.hash), held.hash.Beside(want.Hash))
	case held.height != 0 && held.height != want.Height:
		wrongHeight(held.height)
	}
}

// finish checks the deferred citations and returns the frontier of the entries read.
func (c *chain) finish() ledger.Frontier {
	c.checkRepeats()
	for i := range c.deferred.rows {
		c.checkCitation(c.deferredCitation(i))
	}
	c.checkDoubleCitations()
	c.report.Evidence = c.evidence()
	return c.rows()
}

// onMain reports whether an entry was read on its log's main branch.
func (c *chain) onMain(e ledger.Citation) bool {
	l := c.logs[e.Origin]
	if l == nil {
		return false
	}
	held := l.refs.at(e.Seq)
	return held != nil && held.hash == e.Hash
}

// tree returns the Merkle tree over all entries read from the log, if all leaves are known.
func (l *logState) tree() (ledger.Tree, bool) {
	if l.treeLost || !l.leafKnown {
		return ledger.Tree{}, false
	}
	t := l.Tree.Clone()
	t.Append(l.leaf)
	return t, true
}

func progressOf(o Options, total uint64) func(done uint64) {
	if o.Progress == nil {
		return func(uint64) {}
	}
	return func(done uint64) {
		if done%4096 == 0 {
			o.Progress(Progress{Done: done, Total: total})
		}
	}
}
