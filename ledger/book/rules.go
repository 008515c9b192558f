package book

import "slices"

// newestRules is the newest rule version that this package supports.
const newestRules = OwedRulesVersion

// RulesOf returns the book's rule version.
func (d *Definition) RulesOf() int { return max(RulesVersion, d.Rules) }

// rules returns the book's rule version, which is the same in all its create events.
func (of *book) rules() int { return of.def.RulesOf() }

// beyondRules reports whether a record uses a feature newer than its book's rules. Releases that
// know only those rules consider it malformed, so this one must too.
func (b *Books) beyondRules(e *event) bool {
	a, ok := e.body.(*Account)
	if !ok || !a.Class.needsOwedRules() {
		return false
	}
	def := b.creation(e)
	return def == nil || def.RulesOf() < OwedRulesVersion
}

// renewed returns the same writer's earlier book that a new one continues from this entry. No
// approval is needed, because only the rule version may change. It must increase, which bounds the
// length of a chain of renewals.
func (b *Books) renewed(e *event, d *Definition) (predecessorRef, verdictCode) {
	old := b.books[*d.Renews]
	if old == nil || !b.createdBy(old, e.id) || old.rules() >= d.RulesOf() {
		return predecessorRef{}, unknownTarget
	}
	if was := old.def; was.Approver != d.Approver || !slices.Equal(was.Above, d.Above) || !slices.Equal(was.Trustees, d.Trustees) {
		return predecessorRef{}, notApproved
	}
	return predecessorRef{from: old, at: e.id}, counted
}
