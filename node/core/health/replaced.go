package health

import (
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// maxReplacedNames is the number of replaced records that a report names. The others are only counted.
const maxReplacedNames = 10

// Rival is the first entry of a node's log that peers have in place of those from its backup.
// It keeps the signature, which the node needs as evidence if the fork turns out to be real.
type Rival struct {
	Header    string `json:"header"` // in hexadecimal, like Signature
	Signature string `json:"signature"`
}

// RivalOf describes an entry as a [Rival].
func RivalOf(e *ledger.Entry) Rival {
	return Rival{Header: hex.EncodeToString(e.RawHeader), Signature: hex.EncodeToString(e.Signature[:])}
}

// In returns the entry without its record, or nil unless it is a validly signed entry of own's log in
// the network g.
func (r Rival) In(g *ledger.Genesis, own ledger.Origin) *ledger.Entry {
	header, headerErr := hex.DecodeString(r.Header)
	signature, signatureErr := hex.DecodeString(r.Signature)
	if headerErr != nil || signatureErr != nil || len(signature) != ed25519.SignatureSize {
		return nil
	}

	e, err := ledger.DecodeStatement(header, [ed25519.SignatureSize]byte(signature))
	if err != nil || e.Header.Network != g.Network() || e.Header.Origin != own || !e.VerifySignature() {
		return nil
	}
	return e
}

// SetRival replaces the stored rival, and withdraws any decision to set entries aside for it.
func (s *RestoreState) SetRival(r Rival) {
	s.Rival = r
	s.Replaced = false
}

// AwaitsRival reports whether the node's log is short because it has set replaced entries aside.
func (s RestoreState) AwaitsRival() bool { return s.Replaced && s.Signed.Entries > 0 }

// ShortLogAdvice returns the hint and the task for a node whose log is short.
func (s RestoreState) ShortLogAdvice() (string, *problem.ToDo) {
	if s.AwaitsRival() {
		return problem.HintAwaitRival, nil
	}
	return problem.HintShortLog, problem.Do(problem.RebuildLedger)
}

// ReplacedEntries describes the entries at the end of a node's log that a [Rival] has replaced.
type ReplacedEntries struct {
	First, Last uint64   // sequence numbers
	Records     int      // the entries that are no witness entries
	Names       []string // the kinds and UUIDs of the first few records
}

// Add adds the next entry.
func (r *ReplacedEntries) Add(h *ledger.Header) {
	r.Last = h.Seq
	if h.Kind == ledger.KindWitness {
		return
	}

	r.Records++
	if len(r.Names) < maxReplacedNames {
		r.Names = append(r.Names, fmt.Sprintf("%s %v", h.Kind, h.RecordUUID))
	}
}

// String names the entries, and says what became of them.
func (r *ReplacedEntries) String() string {
	entries := fmt.Sprintf("entries %d to %d", r.First, r.Last)
	if r.First == r.Last {
		entries = fmt.Sprintf("entry %d", r.First)
	}
	text := "the node set aside " + entries + " of its log, because another node has a different history there. "
	if r.Records == 0 {
		return text + "No record was among them"
	}

	names := strings.Join(r.Names, ", ")
	if unnamed := r.Records - len(r.Names); unnamed > 0 {
		names += fmt.Sprintf(" and %d more", unnamed)
	}
	return text + fmt.Sprintf("That drops %s (%s). You can still list dropped records, "+
		"and enter those that you need again", problem.Plural(r.Records, "record", "records"), names)
}

// StolenKeyCaveat goes with every report of [ReplacedEntries].
const StolenKeyCaveat = "a different history is expected if this node ran from an older backup or copy in between, " +
	"but a stolen key looks the same. If it did not, revoke the key"

// ReportReplaced adds entries that the node has set aside to its report, unless they are in it already.
// They come first, so that the warning of a stolen key is not lost among routine points.
func (s *RestoreState) ReportReplaced(r *ReplacedEntries) {
	s.openReport()
	replaced := Loss{Store: store.LedgerDir, Message: r.String()}
	if !slices.Contains(s.Losses, replaced) {
		s.Losses = slices.Insert(s.Losses, 0, replaced, Loss{Store: store.LedgerDir, Message: StolenKeyCaveat})
	}
}
