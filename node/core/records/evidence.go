package records

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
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

func accusationOfFork(f audit.Fork) Accusation {
	return Accusation{Origin: f.Origin, Seq: f.Seq, Kind: f.Kind, ID: f.ID, What: f.What, Network: f.Ended}
}

// Accusations describes all the evidence that a node has, without its bytes.
func (r *Reader) Accusations(ctx context.Context) []Accusation {
	all := accusationsWithBytes(ctx, r)
	for i := range all {
		all[i].Bytes = nil
	}
	return all
}

func accusationsWithBytes(ctx context.Context, r *Reader) []Accusation {
	all := []Accusation{}
	add := func(a Accusation, raw []byte) {
		if !slices.ContainsFunc(all, func(known Accusation) bool { return known.ID == a.ID }) {
			a.Bytes = raw
			all = append(all, a)
		}
	}

	for _, ev := range ledgerEvidence(ctx, r) {
		add(AccusationOf(ev), ev.Bytes())
	}
	saved, _ := r.contradictions() // warnings and audits report damaged files
	for _, c := range saved {
		add(accusationOfFork(c.Fork), c.Bytes)
	}
	return all
}

// ledgerEvidence returns the evidence in the ledgers of all networks, newest network first.
func ledgerEvidence(ctx context.Context, r *Reader) (all []*proof.Evidence) {
	all = r.Evidence()
	for e := range r.History(ctx) {
		all = append(all, e.Evidence()...)
		for _, f := range e.Dropped(ctx).Forks {
			all = append(all, f.Proof)
		}
	}
	return all
}

// FrozenKeys returns the keys whose logs are frozen in the ledger of any network that r has. A revoked
// key is frozen too.
func (r *Reader) FrozenKeys(ctx context.Context) (all []ledger.Origin) {
	for _, l := range r.Ledgers(ctx) {
		for _, ev := range l.Store().Evidence() {
			if !slices.Contains(all, ev.Origin()) {
				all = append(all, ev.Origin())
			}
		}
	}
	return all
}

// LateEvidence returns the encoded evidence about earlier networks that their final ledgers lack.
func (r *Reader) LateEvidence(ctx context.Context) (all [][]byte) {
	for e := range r.History(ctx) {
		for _, f := range e.Dropped(ctx).Forks {
			all = append(all, f.Proof.Bytes())
		}
	}

	saved, _ := r.contradictions() // warnings and audits report damaged files
	for _, c := range saved {
		all = append(all, c.Bytes)
	}
	return all
}

// FindAccusation is like [Reader.FindEvidence], and also finds the evidence of two successors. The
// result has the evidence's bytes.
func (r *Reader) FindAccusation(ctx context.Context, name string) (Accusation, error) {
	for _, a := range accusationsWithBytes(ctx, r) {
		if a.Origin.String() == name || Abbreviates(name, a.ID) {
			return a, nil
		}
	}
	return Accusation{}, &problem.Problem{Class: problem.ClassNotFound, Reason: "not-found", Message: fmt.Sprintf("no evidence with the ID or against the origin %q", name),
		Hint: "list the evidence", ToDo: problem.Do(problem.ShowEvidenceList)}
}

// Abbreviates reports whether name is an ID, or at least the 12 digits of it that lists show.
func Abbreviates(name string, id ledger.Hash) bool {
	return len(name) >= len(id.Short()) && strings.HasPrefix(id.String(), strings.ToLower(name))
}

// VerifyAccusation reads binary or base64 evidence of a fork or of two successors, and verifies it using
// only a chain of networks. file is used in error messages.
func VerifyAccusation(in io.Reader, file string, chain *handover.Chain) (Accusation, error) {
	raw, err := readEvidenceText(in, file)
	if err != nil {
		return Accusation{}, err
	}
	if !handover.IsSplit(raw) {
		ev, err := verifyFork(raw, file, chain)
		if err != nil {
			return Accusation{}, err
		}
		return AccusationOf(ev), nil
	}

	split, err := handover.ParseSplit(raw)
	if err != nil {
		return Accusation{}, provesNothing(file, err, distrustHint)
	}
	if network := split.Network.Network(); chain.Find(network) == nil {
		return Accusation{}, provesNothing(file, fmt.Errorf("it is about another network, %s", network.Short()), earlierHint)
	}
	return accusationOfFork(health.SplitFork(split)), nil
}

const (
	distrustHint = "do not trust any claim based on it"
	earlierHint  = "if that is an earlier network of these parties, check it with their handovers.json or an entry file instead"
)

func provesNothing(file string, why error, hint string) error {
	return &problem.Problem{
		Class:   problem.ClassBad,
		Reason:  string(audit.ReasonEvidence),
		Message: fmt.Sprintf("%s proves nothing: %v", file, why),
		Hint:    hint,
	}
}

func verifyFork(raw []byte, file string, chain *handover.Chain) (*proof.Evidence, error) {
	ev, err := proof.ParseEvidence(raw)
	hint := distrustHint
	if err == nil {
		g := chain.Find(ev.Network())
		if g == nil {
			hint = earlierHint
		}
		err = ev.Verify(cmp.Or(g, chain.Last()))
	}
	if err != nil {
		return nil, provesNothing(file, err, hint)
	}
	return ev, nil
}

// readEvidenceText reads evidence, decoding base64 if necessary. Binary evidence starts with a
// field tag, which is not a base64 character.
func readEvidenceText(in io.Reader, file string) ([]byte, error) {
	const limit = 2 * max(proof.MaxEvidence, handover.MaxSplit) // allows for base64 with line breaks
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
