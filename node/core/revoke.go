package core

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// Revocation is evidence with which a key's owner freezes their own log.
type Revocation struct {
	Origin   ledger.Origin `json:"origin"`
	Seq      uint64        `json:"seq"` // the first position that no longer counts
	Warnings []string      `json:"warnings"`
	// File is an entry file with the evidence, which any party can import.
	File []byte `json:"-"`
}

// Revoke prepares the revocation of a key from the next position of its log, and changes nothing.
// running is the status of the node that has this ledger, or nil if it is stopped.
//
// A revoked signer counts as offline, so Revoke refuses unless a quorum of signers remains to
// approve the replacement.
func Revoke(reader *records.Reader, key ed25519.PrivateKey, running *health.Status) (*Revocation, error) {
	g, origin := reader.Genesis(), ledger.OriginOf(key)
	if !g.MayWrite(origin) {
		return nil, &problem.NotMemberError{Origin: origin, Network: g.Name}
	}
	if reader.Store().EvidenceOf(origin) != nil {
		return nil, problem.Refuse(problem.ClassFailure, "already", "another party proposes its replacement", "the log of %s is frozen already", g.Parties.Of(origin))
	}
	signers, quorum := handover.Signers(g)
	others := slices.DeleteFunc(slices.Clone(signers), func(o ledger.Origin) bool { return o == origin || reader.Store().EvidenceOf(o) != nil })
	if len(others) < quorum && handover.IsSigner(g, origin) {
		return nil, problem.Refuse(problem.ClassFailure, "no-quorum", "replace the key in a change of parties instead, and do it at once",
			"without this key only %d of the %d signers that a change of parties needs would remain", len(others), quorum)
	}
	out := &Revocation{Origin: origin, Seq: reader.Store().Held().Undisputed(origin), Warnings: []string{}}
	if running == nil {
		out.Warnings = append(out.Warnings, "the node is not running, so this ledger may lack the key's newest entries, which then become disputed")
	} else if present := countPresent(running.Named, others); present < quorum {
		out.Warnings = append(out.Warnings, fmt.Sprintf("%d of the other signers are online; nothing is confirmed and the key cannot be replaced until %d are", present, quorum))
	}
	evidence, err := proof.Revoke(g, key, out.Seq)
	if err != nil {
		return nil, err
	}
	out.File, err = evidenceFile(g, evidence)
	return out, err
}

// countPresent returns how many of the given parties are online.
func countPresent(all []health.Party, wanted []ledger.Origin) (n int) {
	for _, p := range all {
		online := p.Own || (p.Away == nil && p.Connection != health.NotConnected)
		if online && slices.Contains(wanted, p.Origin) {
			n++
		}
	}
	return n
}

// evidenceFile returns an entry file that holds only a piece of evidence.
func evidenceFile(g *ledger.Genesis, evidence *proof.Evidence) ([]byte, error) {
	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, g)
	if err != nil {
		return nil, err
	}
	if err := w.WriteEvidence(evidence.Bytes()); err != nil {
		return nil, err
	}
	err = w.Close()
	return file.Bytes(), err
}
