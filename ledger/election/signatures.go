package election

import (
	"github.com/hdevalence/ed25519consensus"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// signature is the verification state of a card's signature.
type signature uint8

const (
	signatureUnchecked signature = iota
	signatureValid
	signatureInvalid
)

func signatureOf(valid bool) signature {
	if valid {
		return signatureValid
	}
	return signatureInvalid
}

// SignatureCheck is a pending verification of a card's signature.
type SignatureCheck struct {
	event     *Event
	statement *Statement
	card      CardKey
}

// Unchecked returns the unverified card signatures in events that are about to be added, if their
// registrations are known or in the same batch. Call [Events.Prepare] first, and pass the result to
// [CheckSignatures]. [Events.Add] verifies any remaining signatures one by one.
func (ev *Events) Unchecked(events []*Event) (checks []SignatureCheck) {
	among := map[record.ContentID]*Registration{}
	for _, e := range events {
		if r := e.Registration; r != nil {
			among[e.Content] = r
		}
	}
	for _, e := range events {
		s := e.Statement
		if s == nil || e.signature != signatureUnchecked {
			continue
		}
		r := among[s.Reg]
		if r == nil {
			if n, ok := ev.regNumbers.find(s.Reg, ev.regs); ok {
				r = ev.regs[n].registration
			}
		}
		if r != nil {
			checks = append(checks, SignatureCheck{e, s, r.Card})
		}
	}
	return checks
}

// batch is the number of signatures per batch verification. If a batch fails, each signature is
// verified separately.
const batch = 64

// CheckSignatures verifies signatures like [Statement.Check], but in batches, and records the
// results in their events. It may be called concurrently on disjoint slices.
func CheckSignatures(checks []SignatureCheck) {
	for len(checks) > 0 {
		some := checks[:min(batch, len(checks))]
		checks = checks[len(some):]
		all := allSigned(some)
		for i := range some {
			c := &some[i]
			c.event.signature = signatureOf(all || c.statement.Check(c.card))
		}
	}
}

// allSigned reports whether a batch of signatures is valid.
func allSigned(checks []SignatureCheck) bool {
	v := ed25519consensus.NewPreallocatedBatchVerifier(len(checks))
	for i := range checks {
		c := &checks[i]
		if c.statement.Validate() != nil || !ledger.Origin(c.card).IsKey() {
			return false
		}
		v.Add(c.card[:], c.statement.Bytes(), c.statement.Sig[:])
	}
	return v.Verify()
}
