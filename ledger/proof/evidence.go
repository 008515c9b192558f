package proof

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
)

// Kind is the way in which the statements in [Evidence] contradict each other or the rules. Its
// values are part of the wire format.
type Kind uint8

// The kinds of evidence.
const (
	// KindConflict: two claims about one index name different leaves (equivocation).
	KindConflict Kind = 1 + iota
	// KindInvalidEntry: an entry that is invalid given only its bytes and the genesis document. The
	// record is omitted if the header alone is invalid.
	KindInvalidEntry
	// KindBadSignature: a claim about a leaf whose entry lacks the accused's valid signature, or
	// has the wrong origin, sequence number or network for that index.
	KindBadSignature
	// KindBadRoot: a header whose root is not that of its predecessor's tree plus the predecessor.
	// At sequence number 0, a header with any predecessor or with a root other than the empty
	// tree's.
	KindBadRoot
	// KindBadHeight: a header whose height is not one more than the greatest of its predecessor and
	// citations.
	KindBadHeight
	// KindBadCitation: a citation whose origin, sequence number or height differs from the entry
	// that its hash identifies, or that cites an entry of another network.
	KindBadCitation
	// KindRepeated: an entry that repeats an earlier entry's record, with the same kind and content
	// ID.
	KindRepeated
	// KindDoubleCitation: two entries that cite two branches of one log. It is evidence in networks
	// with cosigners only.
	KindDoubleCitation
)

var kindNames = [...]string{"", "conflict", "invalid-entry", "bad-signature", "bad-root", "bad-height", "bad-citation", "repeated", "double-citation"}

// String returns the kind's name.
func (k Kind) String() string {
	if int(k) < len(kindNames) && k > 0 {
		return kindNames[k]
	}
	return fmt.Sprintf("evidence of kind %d", uint8(k))
}

// Evidence proves that an origin, the accused, signed statements that cannot all be true. Evidence
// from [ParseEvidence] must be checked with [Evidence.Verify]; the constructors return verified
// evidence. It is immutable and may be shared. The zero value is not usable.
type Evidence struct {
	kind Kind
	seq  uint64
	// claims holds one to three statements. The accused signed the first:
	//
	//	conflict         two claims, the lesser leaf hash first
	//	invalid-entry    the entry, with its record unless the header alone is invalid
	//	bad-signature    the claim about the leaf, then the leaf
	//	bad-root         the header, then its predecessor
	//	bad-height       the header, then its predecessor
	//	bad-citation     the header, then the cited entry
	//	repeated         the second entry with its claim about the first, then the first, both with records
	//	double-citation  the later citing header, then the earlier one; then, if the cited sequence numbers
	//	                 differ, the later cited entry with its claim about the other's index
	claims []Claim
	peaks  []ledger.Hash // bad-root: the subtree roots of the predecessor's tree, see [ledger.Tree.Peaks]
	raw    []byte
	id     ledger.Hash
}

const evidenceDomain = "pyvnode/evidence/1\n"

// Origin returns the accused.
func (e *Evidence) Origin() ledger.Origin { return e.accused().Header.Origin }

// Seq returns the first disputed sequence number, from which the accused's log is frozen. It is
// capped at [ledger.MaxSeq]; no log is that long, so evidence about a later position freezes
// nothing.
func (e *Evidence) Seq() uint64 { return min(e.seq, ledger.MaxSeq) }

// Kind returns the kind of contradiction.
func (e *Evidence) Kind() Kind { return e.kind }

// Network returns the network for which the accused signed.
func (e *Evidence) Network() ledger.Hash { return e.accused().Header.Network }

// Bytes returns the canonical encoding. The caller must not change it.
func (e *Evidence) Bytes() []byte { return e.raw }

// ID returns the evidence's identifier: the SHA-256 of a domain prefix and the canonical encoding.
func (e *Evidence) ID() ledger.Hash { return e.id }

// Compare orders evidence by sequence number, then ID. Nodes keep the least piece against each
// origin, so all nodes that have seen the same evidence freeze its log at the same position for the
// same reason.
func (e *Evidence) Compare(o *Evidence) int {
	return cmp.Or(cmp.Compare(e.Seq(), o.Seq()), e.id.Compare(o.id))
}

// Reason describes what verified evidence shows, as a phrase whose implied subject is the accused.
func (e *Evidence) Reason() string {
	x := e.accused()
	var other *ledger.Entry
	if len(e.claims) > 1 {
		other = e.claims[1].Entry
	}
	switch e.kind {
	case KindConflict:
		verb := "committed to"
		if x.Header.Seq == e.seq && other.Header.Seq == e.seq {
			verb = "signed"
		}
		a, _ := e.claims[0].stated(e.seq)
		b, _ := e.claims[1].stated(e.seq)
		return fmt.Sprintf("%s two different entries %d: %s and %s", verb, e.seq, a.Beside(b), b.Beside(a))
	case KindInvalidEntry:
		return fmt.Sprintf("signed entry %d, %s, which the rules of the network forbid", e.seq, x.Hash.Short())
	case KindBadSignature:
		if e.misplaced(other) {
			return fmt.Sprintf("committed at %d to %s, which is entry %d of %v and belongs elsewhere", e.seq, other.Hash.Short(), other.Header.Seq, other.Header.Origin)
		}
		return fmt.Sprintf("committed to an entry %d, %s, without a valid signature", e.seq, other.Hash.Short())
	case KindBadRoot:
		return fmt.Sprintf("signed entry %d, %s, which misstates the entries before it", e.seq, x.Hash.Short())
	case KindBadHeight:
		return fmt.Sprintf("signed entry %d, %s, with height %d, which does not follow from its predecessor and citations", e.seq, x.Hash.Short(), x.Header.Height)
	case KindBadCitation:
		return fmt.Sprintf("misstated in entry %d, %s, what it cites: entry %d of %v", e.seq, x.Hash.Short(), other.Header.Seq, other.Header.Origin)
	case KindRepeated:
		return fmt.Sprintf("published one record twice, in entries %d and %d", other.Header.Seq, e.seq)
	case KindDoubleCitation:
		a, b, _ := e.conflictingCitations()
		return fmt.Sprintf("cited two branches of the log of %v: entry %d, %s, in entry %d, and entry %d, %s, in entry %d",
			a.Origin, b.Seq, b.Hash.Beside(a.Hash), other.Header.Seq, a.Seq, a.Hash.Beside(b.Hash), e.seq)
	}
	return e.kind.String()
}

// String describes the evidence in a sentence.
func (e *Evidence) String() string { return fmt.Sprintf("%v %s", e.Origin(), e.Reason()) }

func (e *Evidence) accused() *ledger.Entry { return e.claims[0].Entry }

// Verify returns nil if and only if the evidence and the genesis document alone prove that the
// accused misbehaved in this network. It checks at most two signatures, two records, and [MaxPath]
// hashes per statement.
func (e *Evidence) Verify(g *ledger.Genesis) error {
	if err := e.verify(g); err != nil {
		return fmt.Errorf("evidence of %v against %v: %w", e.kind, e.Origin(), err)
	}
	return nil
}

func (e *Evidence) verify(g *ledger.Genesis) error {
	if !g.MayWrite(e.Origin()) {
		return errors.New("the accused may not write in this network, so there is nothing to freeze")
	}
	if err := e.signed(g, e.accused()); err != nil {
		return err
	}
	switch e.kind {
	case KindConflict:
		return e.verifyConflict(g)
	case KindInvalidEntry:
		return e.verifyInvalidEntry(g)
	case KindBadSignature:
		return e.verifyBadSignature()
	case KindBadRoot:
		return e.verifyBadRoot(g)
	case KindBadHeight:
		return e.verifyBadHeight(g)
	case KindBadCitation:
		return e.verifyBadCitation()
	case KindRepeated:
		return e.verifyRepeated(g)
	case KindDoubleCitation:
		return e.verifyDoubleCitation(g)
	}
	return errors.New("unknown kind")
}

// signed returns an error unless the accused signed s for this network.
func (e *Evidence) signed(g *ledger.Genesis, s *ledger.Entry) error {
	switch h := &s.Header; {
	case h.Network != g.Network():
		return fmt.Errorf("entry %d belongs to network %s, not %s", h.Seq, h.Network.Beside(g.Network()), g.Network().Beside(h.Network))
	case h.Origin != e.Origin():
		return fmt.Errorf("entry %d belongs to %v", h.Seq, h.Origin)
	}
	return s.CheckSignature()
}

func (e *Evidence) verifyConflict(g *ledger.Genesis) error {
	if err := e.signed(g, e.claims[1].Entry); err != nil {
		return err
	}
	for _, c := range e.claims {
		if _, err := c.Leaf(e.seq); err != nil {
			return err
		}
	}
	return nil // checkForm has ensured that the leaves differ
}

func (e *Evidence) verifyInvalidEntry(g *ledger.Genesis) error {
	x, checker := e.accused(), ledger.Checker{Genesis: g}
	if checker.CheckHeader(&x.Header) != nil {
		if x.Record != nil {
			return errors.New("the header alone is invalid, so the record must be omitted")
		}
		return nil
	}
	// The record itself is unsigned, so it is evidence only if it matches the signed hash.
	if got := ledger.RecordHash(x.Record); got != x.Header.RecordHash {
		return fmt.Errorf("the record has hash %s, the accused signed %s", got.Beside(x.Header.RecordHash), x.Header.RecordHash.Beside(got))
	}
	if _, err := checker.Check(x); err == nil {
		return fmt.Errorf("entry %d is valid by itself", x.Header.Seq)
	}
	return nil
}

// misplaced reports whether a leaf cannot be the accused's entry at the disputed index, no matter
// which key signed it.
func (e *Evidence) misplaced(leaf *ledger.Entry) bool {
	h := &leaf.Header
	return h.Network != e.Network() || h.Origin != e.Origin() || h.Seq != e.seq
}

func (e *Evidence) verifyBadSignature() error {
	bad := e.claims[1].Entry
	if err := e.committed(bad, e.seq); err != nil {
		return err
	}
	if !e.misplaced(bad) && bad.VerifySignature() {
		return fmt.Errorf("the signature of entry %d is good", e.seq)
	}
	return nil
}

// committed returns an error unless the first claim commits to the entry to at index, which must
// precede the claim's own entry.
func (e *Evidence) committed(to *ledger.Entry, index uint64) error {
	if index >= e.accused().Header.Seq {
		return fmt.Errorf("index %d is not in the past of entry %d", index, e.accused().Header.Seq)
	}
	leaf, err := e.claims[0].Leaf(index)
	if err == nil && leaf != to.Hash {
		err = fmt.Errorf("entry %d claims %s at index %d, not %s", e.accused().Header.Seq, leaf.Beside(to.Hash), index, to.Hash.Beside(leaf))
	}
	return err
}

// predecessor returns the verified predecessor of the accused's entry, or nil at sequence number 0.
func (e *Evidence) predecessor(g *ledger.Genesis) (*ledger.Entry, error) {
	if e.seq == 0 {
		return nil, nil
	}
	prev := e.claims[1].Entry
	if err := e.committed(prev, e.seq-1); err != nil {
		return nil, err
	}
	if prev.Header.Seq != e.seq-1 {
		return nil, fmt.Errorf("entry %d is given as the predecessor of entry %d", prev.Header.Seq, e.seq)
	}
	return prev, e.signed(g, prev)
}

func (e *Evidence) verifyBadRoot(g *ledger.Genesis) error {
	prev, err := e.predecessor(g)
	if err != nil {
		return err
	}
	var tree ledger.Tree
	if prev != nil {
		if tree, err = ledger.NewTree(prev.Header.Seq, e.peaks); err != nil {
			return err
		}
		if got := tree.Root(); got != prev.Header.Root {
			return fmt.Errorf("the subtree roots give %s, entry %d states %s", got.Beside(prev.Header.Root), prev.Header.Seq, prev.Header.Root.Beside(got))
		}
		tree.Append(prev.Hash)
	}
	x := &e.accused().Header
	if x.Root == tree.Root() && (prev != nil || x.Prev.IsZero()) {
		return fmt.Errorf("the root of entry %d is right", e.seq)
	}
	return nil
}

func (e *Evidence) verifyBadHeight(g *ledger.Genesis) error {
	prev, err := e.predecessor(g)
	if err != nil {
		return err
	}
	var below uint64
	if prev != nil {
		below = prev.Header.Height
	}
	x := &e.accused().Header
	if x.Height == ledger.NextHeight(below, x.Seen) {
		return fmt.Errorf("height %d of entry %d is right", x.Height, e.seq)
	}
	return nil
}

func (e *Evidence) verifyBadCitation() error {
	x, cited := e.accused(), e.claims[1].Entry
	if err := cited.CheckSignature(); err != nil {
		return err
	}
	if !slices.ContainsFunc(x.Header.Seen, func(s ledger.Citation) bool {
		return s.Hash == cited.Hash && (s != cited.Citation() || x.Header.Network != cited.Header.Network)
	}) {
		return fmt.Errorf("entry %d does not misstate %s", e.seq, cited.Hash.Short())
	}
	return nil
}

// ErrTwoKinds is wrapped by the error for evidence that treats the same content under two kinds as
// a repeated record, as release 8684926 did. Such evidence proves nothing, but honest nodes have
// stored and exported it, so readers of their data skip it.
var ErrTwoKinds = errors.New("the same content under two kinds is not a repetition")

func (e *Evidence) verifyRepeated(g *ledger.Genesis) error {
	second, first := e.accused(), e.claims[1].Entry
	if err := e.signed(g, first); err != nil {
		return err
	}
	if err := e.committed(first, first.Header.Seq); err != nil {
		return err
	}
	if a, b := first.Header.Kind, second.Header.Kind; a != b {
		return fmt.Errorf("%w: entry %d is of kind %s, entry %d of kind %s", ErrTwoKinds, first.Header.Seq, a, second.Header.Seq, b)
	}
	checker := ledger.Checker{Genesis: g}
	old, err := checker.Check(first) // also binds the record to the header
	if err != nil {
		return err
	}
	again, err := checker.Check(second)
	if err != nil {
		return err
	}
	if old.ContentID != again.ContentID {
		return fmt.Errorf("entries %d and %d have different content", first.Header.Seq, second.Header.Seq)
	}
	return nil
}

func (e *Evidence) verifyDoubleCitation(g *ledger.Genesis) error {
	if len(g.Cosigners) == 0 {
		return errors.New("this network has no cosigners, so a double citation is not evidence")
	}
	earlier := e.claims[1].Entry
	if err := e.signed(g, earlier); err != nil {
		return err
	}
	checker := ledger.Checker{Genesis: g}
	for _, c := range e.claims[:2] {
		if err := checker.CheckHeader(&c.Entry.Header); err != nil { // ensures that each cites a log at most once
			return err
		}
	}
	if earlier.Header.Seq >= e.seq { // two entries at one position would be a fork
		return fmt.Errorf("entry %d does not come before entry %d", earlier.Header.Seq, e.seq)
	}
	if len(e.claims) > 2 && e.claims[2].Entry.Header.Network != g.Network() {
		return errors.New("the cited entry belongs to another network")
	}
	if _, _, ok := e.conflictingCitations(); !ok {
		return fmt.Errorf("entries %d and %d do not cite two branches", earlier.Header.Seq, e.seq)
	}
	return nil
}

// conflictingCitations returns the two citations that are on different branches, the later statement's first. The
// cited entry in the third statement needs no valid signature: the citation identifies it by hash,
// so the accused had exactly that entry when it signed.
func (e *Evidence) conflictingCitations() (later, earlier ledger.Citation, ok bool) {
	for _, later := range e.accused().Header.Seen {
		for _, earlier := range e.claims[1].Entry.Header.Seen {
			if later.Origin != earlier.Origin {
				continue
			}
			low, high := later, earlier
			if low.Seq > high.Seq {
				low, high = high, low
			}
			if len(e.claims) == 2 {
				ok = low.Seq == high.Seq && low.Hash != high.Hash
			} else if c := e.claims[2]; low.Seq < high.Seq && high == c.Entry.Citation() {
				leaf, err := c.Leaf(low.Seq)
				ok = err == nil && leaf != low.Hash
			}
			if ok {
				return later, earlier, true
			}
		}
	}
	return later, earlier, false
}

// Fork returns evidence that an origin signed two different entries with the same sequence number.
func Fork(g *ledger.Genesis, a, b *ledger.Entry) (*Evidence, error) {
	return Conflict(g, a.Header.Seq, Claim{Entry: a}, Claim{Entry: b})
}

// Conflict returns evidence that an origin claimed two different leaves at one index. The order of
// the claims does not matter. Both may come from one header whose predecessor and root contradict
// each other.
func Conflict(g *ledger.Genesis, index uint64, a, b Claim) (*Evidence, error) {
	x, errA := a.stated(index)
	y, errB := b.stated(index)
	if err := errors.Join(errA, errB); err != nil {
		return nil, fmt.Errorf("evidence of %v: %w", KindConflict, err)
	}
	if x.Compare(y) > 0 {
		a, b = b, a
	}
	return prove(g, Evidence{kind: KindConflict, seq: index, claims: []Claim{a, b}})
}

// InvalidEntry returns evidence that an origin signed an entry that is invalid given its bytes and
// the genesis document. The record may be missing if the header alone is invalid.
func InvalidEntry(g *ledger.Genesis, bad *ledger.Entry) (*Evidence, error) {
	whole := *bad
	if checker := (ledger.Checker{Genesis: g}); checker.CheckHeader(&bad.Header) != nil {
		whole.Record = nil
	}
	return prove(g, Evidence{kind: KindInvalidEntry, seq: bad.Header.Seq, claims: []Claim{{Entry: &whole}}})
}

// BadSignature returns evidence that head, a validly signed entry, commits at an earlier index to
// an entry that its origin did not sign or that does not belong there. The leaves must be those of
// head's branch. None are needed if head is the direct successor, so all nodes that use the
// successor produce the same evidence.
func BadSignature(g *ledger.Genesis, index uint64, bad, head *ledger.Entry, leaves Leaves) (*Evidence, error) {
	claim, err := NewClaim(head, index, leaves)
	if err != nil {
		return nil, fmt.Errorf("evidence of %v: %w", KindBadSignature, err)
	}
	return prove(g, Evidence{kind: KindBadSignature, seq: index, claims: []Claim{claim, {Entry: bad}}})
}

// BadRoot returns evidence that an entry's root is not that of the log up to its predecessor. prev
// is nil for a log's first entry. The leaves are those before prev.
func BadRoot(g *ledger.Genesis, prev, bad *ledger.Entry, leaves Leaves) (*Evidence, error) {
	e := Evidence{kind: KindBadRoot, seq: bad.Header.Seq, claims: withPredecessor(bad, prev)}
	if prev != nil {
		before, err := leaves.tree(0, prev.Header.Seq)
		if err != nil {
			return nil, fmt.Errorf("evidence of %v: %w", e.kind, err)
		}
		e.peaks = before.Peaks()
	}
	return prove(g, e)
}

// BadHeight returns evidence that an entry's height does not follow from its predecessor and
// citations. prev is nil for a log's first entry.
func BadHeight(g *ledger.Genesis, prev, bad *ledger.Entry) (*Evidence, error) {
	return prove(g, Evidence{kind: KindBadHeight, seq: bad.Header.Seq, claims: withPredecessor(bad, prev)})
}

func withPredecessor(e, prev *ledger.Entry) []Claim {
	if prev == nil {
		return []Claim{{Entry: e}}
	}
	return []Claim{{Entry: e}, {Entry: prev}}
}

// BadCitation returns the evidence that an entry cites another with a wrong origin, sequence number
// or height.
func BadCitation(g *ledger.Genesis, bad, cited *ledger.Entry) (*Evidence, error) {
	return prove(g, Evidence{kind: KindBadCitation, seq: bad.Header.Seq, claims: []Claim{{Entry: bad}, {Entry: cited}}})
}

// Repeated returns evidence that second repeats the record of first, an earlier entry on its
// branch. Both must include their records. The leaves must be those of second's branch; none are
// needed for adjacent entries.
func Repeated(g *ledger.Genesis, first, second *ledger.Entry, leaves Leaves) (*Evidence, error) {
	claim, err := NewClaim(second, first.Header.Seq, leaves)
	if err != nil {
		return nil, fmt.Errorf("evidence of %v: %w", KindRepeated, err)
	}
	return prove(g, Evidence{kind: KindRepeated, seq: second.Header.Seq, claims: []Claim{claim, {Entry: first}}})
}

// DoubleCitation returns evidence that an origin cited two branches of one log, in entries a and b,
// in either order. If the cited sequence numbers differ, cited must be the later cited entry and
// the leaves those of its branch; none are needed if the numbers are consecutive. Otherwise cited
// must be nil.
func DoubleCitation(g *ledger.Genesis, a, b, cited *ledger.Entry, leaves Leaves) (*Evidence, error) {
	if a.Header.Seq < b.Header.Seq {
		a, b = b, a
	}
	e := Evidence{kind: KindDoubleCitation, seq: a.Header.Seq, claims: []Claim{{Entry: a}, {Entry: b}}}
	if cited != nil {
		seen := slices.Concat(a.Header.Seen, b.Header.Seen)
		i := slices.IndexFunc(seen, func(c ledger.Citation) bool {
			return c.Origin == cited.Header.Origin && c.Seq < cited.Header.Seq
		})
		if i < 0 {
			return nil, fmt.Errorf("evidence of %v: nothing before entry %d of %v is cited", e.kind, cited.Header.Seq, cited.Header.Origin)
		}
		claim, err := NewClaim(cited, seen[i].Seq, leaves)
		if err != nil {
			return nil, fmt.Errorf("evidence of %v: %w", e.kind, err)
		}
		e.claims = append(e.claims, claim)
	}
	return prove(g, e)
}

// prove encodes a draft, then parses and verifies it exactly like evidence received from a peer.
func prove(g *ledger.Genesis, draft Evidence) (*Evidence, error) {
	e, err := ParseEvidence(draft.encode())
	if err != nil {
		return nil, err
	}
	if err := e.Verify(g); err != nil {
		return nil, err
	}
	return e, nil
}

func evidenceID(raw []byte) ledger.Hash {
	buf := make([]byte, 0, len(evidenceDomain)+len(raw))
	return sha256.Sum256(append(append(buf, evidenceDomain...), raw...))
}
