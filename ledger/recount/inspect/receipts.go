package inspect

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/recount"
)

// File is a ledger receipt, a vote or result proof, a certificate or a genesis document.
type File struct {
	Name  string `json:"name"`
	Text  string `json:"text"`
	Saved bool   `json:"saved"` // it is from the browser's storage, which other clubs may share
}

// Receipt says whether the ledger has what a [File] or a [Copy] proves.
type Receipt struct {
	Name  string           `json:"name"`
	State recount.Presence `json:"state"`
	Kind  string           `json:"kind,omitempty"` // of a browser's proof: vote, close or decision
}

// The states of a file that says nothing about the ledger.
const (
	Foreign recount.Presence = "foreign" // it belongs to another network
	Invalid recount.Presence = "invalid"
)

// Equivocated means that the ledger has a vote proof's entry, but the proof also shows that its origin
// signed another entry at that position.
const Equivocated recount.Presence = "equivocated"

// browserProof is a proof that a browser keeps. The proof of a vote is a receipt without the entry's
// content. The proof of a result has the entry's signed header instead of a checkpoint.
type browserProof struct {
	Format  int           `json:"vote_proof"`
	Network ledger.Hash   `json:"network"`
	Origin  ledger.Origin `json:"origin"`
	Seq     uint64        `json:"seq"`
	signedLeaf
	Later *signedLeaf `json:"later"` // another entry that the phone found at that position

	ResultFormat int    `json:"result_proof,omitempty"`
	Leaf         []byte `json:"leaf,omitempty"`
}

// signedLeaf is an entry's hash with its inclusion proof.
type signedLeaf struct {
	Hash       ledger.Hash   `json:"hash"`
	Path       []ledger.Hash `json:"path"`
	Checkpoint string        `json:"checkpoint"`
}

// findReceipt verifies a file, so that a false one cannot accuse anybody, and compares it with the
// ledger.
func findReceipt(ctx context.Context, l *recount.Ledger, raw []byte) (recount.Presence, error) {
	raw = withUnixLines(raw)

	if r, err := parseLedgerReceipt(raw); err == nil {
		return findLedgerReceipt(l, r), nil
	}

	var vote browserProof
	if json.Unmarshal(raw, &vote) == nil && (vote.Format == 1 || vote.ResultFormat == 1) {
		return findBrowserProof(l, &vote), nil
	}

	var certificate struct {
		Document *struct{ Network ledger.Hash }
	}
	if json.Unmarshal(raw, &certificate) == nil && certificate.Document != nil {
		return findCertificate(ctx, l, certificate.Document.Network, raw)
	}

	switch g, err := parseGenesis(raw); {
	case err != nil:
		return Invalid, nil
	case l.Genesis(g.Network()) == nil:
		return Foreign, nil
	}
	return recount.Present, nil
}

// parseLedgerReceipt parses a ledger receipt, as text or in JSON. It ignores any sightings, because a
// recount reports no times.
func parseLedgerReceipt(raw []byte) (*proof.Receipt, error) {
	file, err := proof.ParseReceiptFile(raw)
	if err != nil {
		return nil, err
	}
	return proof.ParseReceipt(file.Text)
}

// withUnixLines undoes the change that mail programs make to the line ends of attachments.
func withUnixLines(raw []byte) []byte { return bytes.ReplaceAll(raw, []byte("\r\n"), []byte("\n")) }

// parseGenesis parses a genesis document, or returns the newest one in a chain of handovers.
func parseGenesis(raw []byte) (*ledger.Genesis, error) {
	if chain, err := handover.ParseChain(raw); err == nil {
		return chain.Last(), nil
	}
	return ledger.ParseGenesis(raw)
}

func findLedgerReceipt(l *recount.Ledger, r *proof.Receipt) recount.Presence {
	h := &r.Entry.Header
	g := l.Genesis(h.Network)
	if g == nil {
		return Foreign
	}
	if _, err := r.Verify(g); err != nil {
		return Invalid
	}
	return l.FindEntry(h.Network, election.Place{Origin: h.Origin, Seq: h.Seq, Hash: r.Entry.Hash})
}

func findBrowserProof(l *recount.Ledger, p *browserProof) recount.Presence {
	g := l.Genesis(p.Network)
	if g == nil {
		return Foreign
	}

	if !p.isSigned(g) {
		return Invalid
	}

	found := l.FindEntry(p.Network, election.Place{Origin: p.Origin, Seq: p.Seq, Hash: p.Hash})
	if found == recount.Present && p.Later != nil && p.Later.Hash != p.Hash && p.proves(g, p.Later) {
		return Equivocated
	}
	return found
}

// isSigned reports whether the proof's origin signed the proof's entry.
func (p *browserProof) isSigned(g *ledger.Genesis) bool {
	if p.ResultFormat == 0 {
		return p.proves(g, &p.signedLeaf)
	}

	end := len(p.Leaf) - ed25519.SignatureSize
	if end < 0 || !g.MayWrite(p.Origin) {
		return false
	}
	e, err := ledger.DecodeStatement(p.Leaf[:end], [ed25519.SignatureSize]byte(p.Leaf[end:]))
	if err != nil {
		return false
	}
	h := &e.Header
	return h.Network == p.Network && h.Origin == p.Origin && h.Seq == p.Seq && e.Hash == p.Hash && e.VerifySignature()
}

// proves reports whether the proof's origin signed a log that has this leaf at the proof's position.
func (p *browserProof) proves(g *ledger.Genesis, leaf *signedLeaf) bool {
	signed, err := proof.OpenCheckpoint(g, []byte(leaf.Checkpoint))
	inclusion := proof.Inclusion{Leaf: leaf.Hash, Path: leaf.Path}
	return err == nil && signed.Origin == p.Origin && inclusion.Verify(p.Seq, signed.Size, signed.Root) == nil
}

func findCertificate(ctx context.Context, l *recount.Ledger, network ledger.Hash, raw []byte) (recount.Presence, error) {
	g := l.Genesis(network)
	if g == nil {
		return Foreign, nil
	}

	if result, _, err := election.CheckCertificate(g, raw); err == nil {
		return l.FindResult(ctx, result)
	}
	if summary, _, err := election.CheckSummaryCertificate(g, raw); err == nil {
		return l.FindSummary(ctx, summary)
	}
	return Invalid, nil
}
