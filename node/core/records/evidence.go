package records

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Accusation describes a piece of evidence of Byzantine behaviour.
type Accusation struct {
	Origin  ledger.Origin `json:"origin"` // the accused
	Seq     uint64        `json:"seq"`    // the first disputed entry
	Kind    string        `json:"kind"`
	ID      ledger.Hash   `json:"id"`
	What    string        `json:"what"`
	Network ledger.Hash   `json:"network"`
	Bytes   []byte        `json:"bytes,omitempty"` // the encoded evidence, if requested
}

// AccusationOf describes ev.
func AccusationOf(ev *proof.Evidence) Accusation {
	return Accusation{
		Origin: ev.Origin(), Seq: ev.Seq(), Kind: ev.Kind().String(), ID: ev.ID(), What: ev.Reason(), Network: ev.Network(),
	}
}

// AllEvidence returns the evidence of all networks, newest network first.
func AllEvidence(ctx context.Context, r *Reader) (all []*proof.Evidence) {
	all = r.Evidence()
	for e := range History(ctx, r) {
		all = append(all, e.Evidence()...)
		for _, f := range e.Dropped(ctx).Forks {
			all = append(all, f.Proof)
		}
	}
	return all
}

// FindEvidence returns the stored evidence identified by name: the accused origin, or an ID prefix
// of at least 12 digits.
func (r *Reader) FindEvidence(name string) (*proof.Evidence, error) {
	const least = 12 // the number of digits shown in lists
	for _, ev := range AllEvidence(context.Background(), r) {
		if ev.Origin().String() == name || len(name) >= least && strings.HasPrefix(ev.ID().String(), strings.ToLower(name)) {
			return ev, nil
		}
	}
	return nil, &problem.Problem{Class: problem.ClassNotFound, Reason: "not-found", Message: fmt.Sprintf("no evidence with the ID or against the origin %q", name),
		Hint: "list the evidence", ToDo: problem.Do(problem.ShowEvidenceList)}
}

// VerifyEvidence reads binary or base64 evidence and verifies it using only the genesis document.
// file is used in error messages.
func VerifyEvidence(in io.Reader, file string, g *ledger.Genesis) (*proof.Evidence, error) {
	return VerifyEvidenceIn(in, file, handover.NewChain(g))
}

// VerifyEvidenceIn is like [VerifyEvidence] for evidence from any network of a chain.
func VerifyEvidenceIn(in io.Reader, file string, chain *handover.Chain) (*proof.Evidence, error) {
	raw, err := readEvidenceText(in, file)
	if err != nil {
		return nil, err
	}
	ev, err := proof.ParseEvidence(raw)
	hint := "do not trust any claim based on it"
	if err == nil {
		g := chain.Find(ev.Network())
		if g == nil {
			hint = "if that is an earlier network of these parties, check it with their handovers.json or an entry file instead"
		}
		err = ev.Verify(cmp.Or(g, chain.Last()))
	}
	if err != nil {
		return nil, &problem.Problem{Class: problem.ClassBad, Reason: string(audit.ReasonEvidence), Message: fmt.Sprintf("%s proves nothing: %v", file, err),
			Hint: hint}
	}
	return ev, nil
}

// readEvidenceText reads evidence, decoding base64 if necessary. Binary evidence starts with a
// field tag, which is not a base64 character.
func readEvidenceText(in io.Reader, file string) ([]byte, error) {
	const limit = 2 * proof.MaxEvidence // allows for base64 with line breaks
	raw, err := io.ReadAll(io.LimitReader(in, limit))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if len(bytes.TrimSpace(raw)) == 0 {
		return nil, problem.Empty(problem.ClassBad, file, "nothing was checked: there is no evidence in it")
	}
	if what, hint := record.ForeignForm(raw); what != "" {
		return nil, &InputError{Reason: NotText, Detail: file + ": it is " + what, Hint: hint}
	}
	text := bytes.Join(bytes.Fields(record.TrimMark(raw)), nil)
	if decoded, err := base64.StdEncoding.AppendDecode(nil, text); err == nil {
		return decoded, nil
	}
	return raw, nil
}

// ReadEvidence parses and verifies evidence. It does not retain raw.
func ReadEvidence(raw []byte, g *ledger.Genesis) (*proof.Evidence, error) {
	ev, err := proof.ParseEvidence(raw)
	if err == nil {
		err = ev.Verify(g)
	}
	return ev, err
}
