// Package audit verifies a whole ledger by recomputing everything from its raw bytes, like fsck. It
// trusts no stored result and no index.
//
// [Directory] audits a data directory, [Datastore] a datastore, [EntryFile] an entry file and
// [JSONLines] a JSON Lines export. Each returns a [Report] of findings. An audit rechecks every
// header, hash, signature, predecessor, Merkle root, sequence number, height and citation, and each
// record's normal form, hash, proof of work and link. Every index row must belong to an entry, and
// every entry must have its rows. It verifies the evidence, and derives from it which logs are
// frozen, at which entry, and which disputed entries still belong to the ledger.
//
// [EntryFile] covers every network in the file. [Earlier] adds the earlier networks of a data
// directory.
//
// An audit is read-only. It reports each damaged position with its fault and continues. If an entry
// is unreadable, the audit takes its hash from its successor, so that one damaged entry does not
// cause findings for all later ones.
//
// With [Options.Since], the audit of a data directory trusts one stored result: its own earlier one. It
// then reads only what is new; see incremental.go.
//
// The audit of a large ledger keeps about 200 bytes per entry in a temporary file, so that its memory
// does not grow with the ledger.
//
// Start with directory.go, which audits a data directory; files.go does the same for an exported
// file. A build for WebAssembly audits only files, and so contains no database.
//
// This package is internal to pyvnode, except for the names that docs/reference/api.md lists.
package audit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
)

// Options configure an audit. The zero value checks everything on all cores.
type Options struct {
	// SkipSignatures skips signature verification, which is most of the work. The hash chain and
	// Merkle roots still reveal any change to an entry that a later entry commits to.
	SkipSignatures bool
	// Workers is the number of goroutines that check entries; 0 means GOMAXPROCS.
	Workers int
	// Progress is called periodically, from a single goroutine.
	Progress func(Progress)
	// NotAdmitted says that the parties of a private network refuse this node. Its copy may then end
	// before a handover, which is reported as [WarnNotAdmitted] instead of a finding.
	NotAdmitted bool
	// Data is the data directory whose ledger [Datastore] audits, if there is one. The audit then also
	// checks the count of confirmations that is saved there. [Directory] sets it.
	Data string
	// Since makes the audit of a data directory incremental: it skips the undisputed entries that were
	// checked before the last call of [Report.SaveBaseline]. If a ledger lacks this baseline, the audit
	// returns [ErrFullAuditNeeded]. After any finding, only a full audit can describe the damage.
	Since *Baseline
}

// Progress reports how far an audit has come.
type Progress struct {
	Done  uint64 // in entries
	Total uint64 // 0 if unknown
}

// MaxFindings is the maximum number of findings listed in a report. Further findings are only
// counted.
const MaxFindings = 1000

// Report is the outcome of an audit. If it covers a chain of networks, the counts, evidence and
// findings are those of all networks, and the other fields describe the newest.
type Report struct {
	Source      string          `json:"source"`         // data directory, entries or records
	Network     ledger.Hash     `json:"network"`        // zero if the source does not name one
	Name        string          `json:"name,omitempty"` // Name is the network's name.
	Parties     ledger.Parties  `json:"parties,omitempty"`
	Entries     uint64          `json:"entries"`             // entries read, or skipped by an incremental audit
	Records     uint64          `json:"records"`             // valid records
	Signatures  uint64          `json:"signatures"`          // signatures verified
	IndexRows   uint64          `json:"index_rows"`          // index rows compared
	Evidence    []Evidence      `json:"evidence"`            // valid evidence, by origin
	Disputed    uint64          `json:"disputed"`            // entries at or after their log's freeze
	Frontier    ledger.Frontier `json:"frontier"`            // derived from the entries and evidence
	Counted     *Counted        `json:"counted,omitempty"`   // omitted without cosigners
	Digest      *ledger.Hash    `json:"digest,omitempty"`    // Digest is the frontier's digest.
	Leftovers   []string        `json:"leftovers,omitempty"` // partially written files; not part of the ledger
	Findings    []Finding       `json:"findings"`            // sorted by location; at most [MaxFindings]
	FindingsAll uint64          `json:"findings_all"`        // total number of findings
	Duration    time.Duration   `json:"-"`
	Millis      int64           `json:"duration_ms"`

	// Networks lists the known networks of the chain, oldest first, and says which were audited.
	Networks []Network `json:"networks"`
	// Warnings names the limits of an audit. They are not findings.
	Warnings []Warning `json:"warnings"`
	// Forks classifies each piece of Evidence. A clean report can have grave forks.
	Forks []Fork `json:"-"`
	// Incremental is nil after a full audit. Otherwise Signatures and IndexRows count only this run's.
	Incremental *Incremental `json:"incremental,omitempty"`

	genesis *ledger.Genesis // nil if it is unreadable
	// handovers holds the handover records that were found in the signers' logs.
	handovers []handover.Entry

	// resumePoints holds the state that SaveBaseline saves, one for each ledger without findings.
	resumePoints []*resumePoint

	lacksSignatures bool // an earlier ledger is sealed, but its handover is not certified
}

// MarshalJSON encodes the report, with empty lists instead of null.
func (r Report) MarshalJSON() ([]byte, error) {
	type plain Report // plain lacks this method, which would recurse.
	r.Networks = append([]Network{}, r.Networks...)
	r.Warnings = append([]Warning{}, r.Warnings...)
	return json.Marshal(plain(r))
}

// Clean reports whether there are no findings, which means that the copy is undamaged. It says
// nothing about the signers: see [Fork.Grave].
func (r *Report) Clean() bool { return r.FindingsAll == 0 }

// Finding is one problem found by an audit.
type Finding struct {
	Origin *ledger.Origin `json:"origin,omitempty"` // Origin and Seq identify the entry.
	Seq    uint64         `json:"seq"`              // omitted from JSON if Origin is nil
	Where  string         `json:"where,omitempty"`  // key, file, byte offset or line
	Reason ledger.Reason  `json:"reason"`
	Detail string         `json:"detail"`
	// Ended is the ID of the finding's network if that is an earlier one, and otherwise zero.
	Ended ledger.Hash `json:"ended,omitzero"`
}

// MarshalJSON includes Seq, even if it is 0, exactly when the finding is about an entry.
func (f Finding) MarshalJSON() ([]byte, error) {
	type plain Finding // plain lacks this method, which would recurse.
	form := struct {
		Origin *ledger.Origin `json:"origin,omitempty"`
		Seq    *uint64        `json:"seq,omitempty"`
		plain
	}{Origin: f.Origin, plain: plain(f)}
	if f.Origin != nil {
		form.Seq = &f.Seq
	}
	return json.Marshal(form)
}

func (f Finding) String() string {
	if network := f.Ended; !network.IsZero() {
		f.Ended = ledger.Hash{}
		return fmt.Sprintf("network %s: %s", network.Short(), f.String())
	}
	switch {
	case f.Origin != nil && f.Where != "":
		return fmt.Sprintf("entry %d of %v (%s): %s: %s", f.Seq, f.Origin, f.Where, f.Reason, f.Detail)
	case f.Origin != nil:
		return fmt.Sprintf("entry %d of %v: %s: %s", f.Seq, f.Origin, f.Reason, f.Detail)
	case f.Where == "":
		return fmt.Sprintf("%s: %s", f.Reason, f.Detail)
	}
	return fmt.Sprintf("%s: %s: %s", f.Where, f.Reason, f.Detail)
}

// Reasons specific to audits, in addition to those for entries and records.
const (
	ReasonUnreadable ledger.Reason = "unreadable"     // the storage layer reports corruption
	ReasonMissing    ledger.Reason = "missing"        // required data is absent
	ReasonSurplus    ledger.Reason = "surplus"        // unexpected data is present
	ReasonIndex      ledger.Reason = "index-mismatch" // an index does not match the entries
	ReasonHead       ledger.Reason = "head-mismatch"  // a stored head does not match the entries
	ReasonHash       ledger.Reason = "hash-mismatch"  // an entry does not match the hash in its successor
	ReasonFile       ledger.Reason = "damaged-file"
	ReasonRollback   ledger.Reason = "rollback"     // the ledger falls short of its watermark
	ReasonEvidence   ledger.Reason = "bad-evidence" // stored evidence does not verify
	ReasonFork       ledger.Reason = "fork"         // two signed entries at one position, without evidence
	// ReasonDoubleCitation: in a network with cosigners, an entry cites a different branch of a log
	// than its own log did earlier, and there is no evidence for it.
	ReasonDoubleCitation ledger.Reason = "double-citation"
	// ReasonHandover: an earlier ledger is not the one that its parties handed over.
	ReasonHandover ledger.Reason = "bad-handover"
	// ReasonCount: a node's saved count of confirmations differs from a full recount.
	ReasonCount ledger.Reason = "count-mismatch"
)

func (r *Report) add(f Finding) {
	r.FindingsAll++
	if len(r.Findings) < MaxFindings {
		r.Findings = append(r.Findings, f)
	}
}

func (r *Report) at(o ledger.Origin, seq uint64, reason ledger.Reason, format string, args ...any) {
	r.add(Finding{Origin: &o, Seq: seq, Reason: reason, Detail: fmt.Sprintf(format, args...)})
}

func (r *Report) where(where string, reason ledger.Reason, format string, args ...any) {
	r.add(Finding{Where: where, Reason: reason, Detail: fmt.Sprintf(format, args...)})
}

// compareNatural compares strings in natural order, so that "line 2" sorts before "line 10".
func compareNatural(a, b string) int {
	digit := func(c byte) bool { return '0' <= c && c <= '9' }
	for a != "" && b != "" {
		if !digit(a[0]) || !digit(b[0]) {
			if a[0] != b[0] {
				return cmp.Compare(a[0], b[0])
			}
			a, b = a[1:], b[1:]
			continue
		}
		number := func(text string) (value, rest string) {
			n := 0
			for n < len(text) && digit(text[n]) {
				n++
			}
			return strings.TrimLeft(text[:n], "0"), text[n:]
		}
		numberA, restA := number(a)
		numberB, restB := number(b)
		if c := cmp.Or(cmp.Compare(len(numberA), len(numberB)), cmp.Compare(numberA, numberB)); c != 0 {
			return c
		}
		a, b = restA, restB
	}
	return cmp.Compare(len(a), len(b))
}

// finish sorts the findings and fills in the derived fields.
func (r *Report) finish(start time.Time) {
	slices.SortStableFunc(r.Findings, func(a, b Finding) int {
		switch {
		case a.Origin == nil && b.Origin == nil:
			return compareNatural(a.Where, b.Where)
		case a.Origin == nil:
			return -1
		case b.Origin == nil:
			return 1
		}
		return cmp.Or(a.Origin.Compare(*b.Origin), cmp.Compare(a.Seq, b.Seq))
	})
	if r.Findings == nil {
		r.Findings = []Finding{}
	}
	if r.Evidence == nil {
		r.Evidence = []Evidence{}
	}
	if r.Frontier == nil {
		r.Frontier = ledger.Frontier{}
	}
	r.Frontier.Sort()
	if !r.Network.IsZero() {
		digest := r.Frontier.Digest(r.Network)
		r.Digest = &digest
		r.Networks = []Network{r.summary()}
	}
	r.Duration = time.Since(start)
	r.Millis = r.Duration.Milliseconds()
}
