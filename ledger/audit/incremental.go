package audit

import (
	"errors"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// An incremental audit continues an earlier one. Whether an undisputed entry is valid depends only on
// its bytes and its past, so a log's audited prefix stays valid, and its Merkle tree is all that is needed
// to check that the next entry extends it. The audit therefore restores each log's state at the end of
// that prefix, and runs the usual checks on the rest.
//
// Evidence and disputed entries are never part of a prefix. They are read and judged on every run.

// Baseline identifies a clean full audit of a data directory, which later audits can continue.
type Baseline struct {
	Time time.Time // when the audit began
	// Auditor is any text that must stay the same for the result to be trusted, such as the release of
	// the program.
	Auditor string
}

// Incremental describes the part of a ledger that an audit did not read again.
type Incremental struct {
	FullAudit time.Time `json:"full_audit"` // the time of the [Baseline]
	Skipped   uint64    `json:"skipped"`    // entries that the full audit or a later one has checked
}

// ErrFullAuditNeeded means that a ledger's audit cannot continue from [Options.Since].
var ErrFullAuditNeeded = errors.New("a ledger was replaced or has new evidence")

// resumePoint is the state of one ledger's clean audit. Its fields are exported for encoding/gob.
type resumePoint struct {
	Baseline Baseline
	Evidence []Evidence
	Logs     []auditedPrefix
	// Citations holds the citations that the entries in Logs make of disputed entries.
	Citations []savedCitation
	Handovers []ledger.Citation // the signers' handover entries in Logs
	Positions map[string]uint64 // the number of entries of each kind
	Counter   []byte            // the count of confirmations; empty without cosigners

	data    string // the ledger's data directory
	network ledger.Hash
}

// auditedPrefix is the undisputed part of a log.
type auditedPrefix struct {
	Tip ledger.Citation
	// Peaks are the peaks of the Merkle tree over the entries before Tip.
	Peaks []ledger.Hash
}

type savedCitation struct {
	By    logPosition
	Cited ledger.Citation
}

// skippedPrefix gives access to the entries of a log that an incremental audit skips. It is zero in a
// full audit.
type skippedPrefix struct {
	size uint64
	// read returns the stored entries with from ≤ seq < to. It reports a finding if it returns fewer.
	read func(from, to uint64) []*ledger.Entry
	// find returns the sequence numbers that the content index lists for a record in this log.
	find func(kind string, content record.ContentID) ([]uint64, error)
}

// prefix returns the part of a log that has been read. The log must be intact and not empty.
func (l *logState) prefix() *auditedPrefix {
	return &auditedPrefix{Tip: l.newest, Peaks: slices.Clone(l.Tree.Peaks())}
}

// skip puts a log into the state that it had after an audited prefix.
func (l *logState) skip(p auditedPrefix, skipped skippedPrefix) (err error) {
	l.Tree, err = ledger.NewTree(p.Tip.Seq, p.Peaks)
	l.Height = p.Tip.Height
	l.next = p.Tip.Seq + 1
	l.leaf = p.Tip.Hash
	l.newest = p.Tip
	l.undisputed = p.Tip
	l.leafKnown, l.heightOK, l.sound, l.any = true, true, true, true
	l.refs.skipped = skipped
	return err
}

// undisputedPrefixes returns the undisputed part of each log that has one.
func (c *chain) undisputedPrefixes() (all []auditedPrefix) {
	for _, l := range c.order {
		switch {
		case l.beforeFreeze != nil:
			all = append(all, *l.beforeFreeze)
		case !l.undisputed.Hash.IsZero():
			all = append(all, *l.prefix())
		}
	}
	return all
}
