package ledger

import (
	"maps"
	"slices"
)

// KindWitness is the kind of the entries that a cosigner writes only to vouch for other logs. They
// have no payload, so new networks require no proof of work for them.
const KindWitness = "witness"

// Rules holds the network rules from a genesis document: the members and cosigners, the
// requirements on records, and the forwarding limit. Counting and most checks need only Rules; code
// that needs the document's bytes or the network's identity takes a [Genesis]. Rules is immutable
// and may be shared.
type Rules struct {
	GenesisDoc

	named   map[Origin]bool // members and cosigners
	private map[string]bool
}

// newRules indexes a validated document for fast lookups.
func newRules(doc GenesisDoc) Rules {
	r := Rules{GenesisDoc: doc, named: map[Origin]bool{}, private: map[string]bool{}}
	for _, o := range slices.Concat(doc.Members, doc.Cosigners) {
		r.named[o] = true
	}
	for _, kind := range doc.PrivateKinds {
		r.private[kind] = true
	}
	return r
}

// MayWrite reports whether o may write. In an open network any origin may, given a proof of work in
// its first entry. In a closed network only members may, and they include the cosigners.
func (r *Rules) MayWrite(o Origin) bool { return r.Open || r.named[o] }

// OnlyWriter reports whether o is the network's only writer, in which case no other node is
// expected to replicate its log.
func (r *Rules) OnlyWriter(o Origin) bool { return len(r.Members) == 1 && r.Members[0] == o }

// Names reports whether the genesis document lists o as a member or cosigner. Other nodes can be
// expected to follow the logs of such named origins.
func (r *Rules) Names(o Origin) bool { return r.named[o] }

// Named returns the members and cosigners, in no particular order.
func (r *Rules) Named() []Origin { return slices.Collect(maps.Keys(r.named)) }

// Covers reports whether a row belongs in a frontier. It does if the log has undisputed entries, if
// its disputed entries are reachable from undisputed ones, or if its origin is a member or
// cosigner. All nodes converge on such rows. They need not converge on bare evidence against any
// other origin: keys are free, so no node is obliged to store it, and a frontier that included it
// would never match the nodes that declined.
func (r *Rules) Covers(row *Row) bool {
	switch {
	case row.Size() > 0:
		return true
	case row.Frozen == nil:
		return false
	}
	isReachable := !row.Frozen.Cited.IsZero()
	return isReachable || r.Names(row.Origin)
}

// IsPrivate reports whether records of a kind must not be published.
func (r *Rules) IsPrivate(kind string) bool { return r.private[kind] }

// StrengthOf returns the minimum proof of work for records of the given kind, in zero hex digits.
func (r *Rules) StrengthOf(kind string) int {
	if s, ok := r.KindStrength[kind]; ok {
		return s
	}
	return r.Strength
}

// RecordLimit returns the maximum length of a record in bytes.
func (r *Rules) RecordLimit() int {
	if r.MaxRecord > 0 {
		return r.MaxRecord
	}
	return MaxRecord
}

// Liars returns the network's fault tolerance: how many Byzantine cosigners it tolerates, and how
// many cosigners may be offline. Both are 0 without cosigners, in which case no entry is ever
// backed.
func (r *Rules) Liars() (withstood, away int) {
	n := len(r.Cosigners)
	if n == 0 {
		return 0, 0
	}
	return 2*r.Quorum - n - 1, n - r.Quorum
}

// DefaultQuorum returns the default quorum for the given number of cosigners. It is the smallest
// quorum that tolerates (cosigners−1)/3 Byzantine faults, rounded down, and so lets the most
// cosigners be offline. It is 0 for a single cosigner, because a party vouching for itself proves
// nothing.
func DefaultQuorum(cosigners int) int {
	if cosigners < 2 {
		return 0
	}
	liars := (cosigners - 1) / 3
	return (cosigners + liars + 2) / 2 // half of cosigners + liars + 1, rounded up
}
