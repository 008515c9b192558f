package proof

import (
	"crypto"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"pyvnode/ledger"
)

// MaxCheckpoint is the maximum size in bytes of a checkpoint with all its signatures.
const MaxCheckpoint = 64 << 10

// Checkpoint is a log's tree head at a given size (C2SP tlog-checkpoint). Every entry header
// carries the same information; a checkpoint presents it in the standard transparency log format.
type Checkpoint struct {
	Origin ledger.Origin
	Size   uint64      // number of entries
	Root   ledger.Hash // of the Merkle tree over them (RFC 6962)
}

// text returns the checkpoint's signed text.
func (c *Checkpoint) text(network ledger.Hash) string {
	return fmt.Sprintf("%s\n%d\n%s\n", PartyName(network, c.Origin), c.Size, base64.StdEncoding.EncodeToString(c.Root[:]))
}

// parseCheckpoint parses a checkpoint's signed text, which must be three lines in canonical form.
func parseCheckpoint(network ledger.Hash, text string) (*Checkpoint, error) {
	c := new(Checkpoint)
	lines := strings.Split(text, "\n")
	if len(lines) != 4 {
		return nil, errors.New("checkpoint: want three lines")
	}
	if err := c.Origin.UnmarshalText([]byte(lines[0][strings.LastIndexByte(lines[0], '/')+1:])); err != nil {
		return nil, fmt.Errorf("checkpoint: %w", err)
	}
	if name := PartyName(network, c.Origin); lines[0] != name {
		return nil, fmt.Errorf("checkpoint: log name is %q, want %q in this network", lines[0], name)
	}
	size, err := strconv.ParseUint(lines[1], 10, 64)
	if err != nil || size > ledger.MaxSeq {
		return nil, fmt.Errorf("checkpoint: invalid tree size %q", lines[1])
	}
	root, err := base64.StdEncoding.DecodeString(lines[2])
	if err != nil || len(root) != len(c.Root) {
		return nil, fmt.Errorf("checkpoint: invalid root hash %q", lines[2])
	}
	c.Size, c.Root = size, ledger.Hash(root)
	if c.text(network) != text {
		return nil, errors.New("checkpoint: not in canonical form")
	}
	return c, nil
}

// Signed is a checkpoint signed by the log's origin, with any cosignatures.
type Signed struct {
	Checkpoint
	Cosigned map[ledger.Origin]time.Time // signing times by the cosigners' clocks, in whole seconds
	// Note is the signed note with exactly these signatures (C2SP signed-note).
	Note []byte

	note *note.Note // Note, parsed
}

// SignCheckpoint signs a checkpoint as the log's origin.
func SignCheckpoint(g *ledger.Genesis, key crypto.Signer, c Checkpoint) (*Signed, error) {
	return c.signed(g, &note.Note{Text: c.text(g.Network())}, newParty(g, c.Origin, asOrigin).with(key, time.Time{}))
}

// OpenCheckpoint parses and verifies a signed checkpoint. Its origin must have signed it.
// Signatures by keys other than the origin's and the network's cosigners' are dropped, whatever
// name they carry. An invalid signature by a known key is an error.
func OpenCheckpoint(g *ledger.Genesis, raw []byte) (*Signed, error) {
	if len(raw) > MaxCheckpoint {
		return nil, fmt.Errorf("checkpoint: it has more than %d bytes", MaxCheckpoint)
	}
	text, signatures, _ := strings.Cut(string(raw), "\n\n")
	c, err := parseCheckpoint(g.Network(), text+"\n")
	if err == nil {
		err = checkSignatureLines(signatures)
	}
	if err != nil {
		return nil, err
	}
	known := []note.Verifier{newParty(g, c.Origin, asOrigin)}
	for _, o := range g.Cosigners {
		known = append(known, newParty(g, o, asCosigner))
	}
	n, err := note.Open(raw, note.VerifierList(known...))
	var wrong *note.InvalidSignatureError
	var unknown *note.UnverifiedNoteError
	switch {
	case errors.As(err, &wrong):
		return nil, fmt.Errorf("checkpoint: the signature of %s is wrong", wrong.Name)
	case errors.As(err, &unknown):
		return nil, errNotByOrigin
	case err != nil:
		return nil, fmt.Errorf("checkpoint: %w", err)
	}
	n.UnverifiedSigs = nil
	return c.signed(g, n)
}

// maxSignatures is package note's limit on the signatures in a note.
const maxSignatures = 100

var signatureLine = regexp.MustCompile(`^— [^ ]+ ([A-Za-z0-9+/]+=*)$`)

// checkSignatureLines checks the syntax of all signature lines, including those that will be
// dropped. C2SP leaves some details open, and all verifiers must accept the same input. Package
// note checks the names.
func checkSignatureLines(text string) error {
	lines := strings.SplitAfter(text, "\n")
	if len(lines) < 2 || len(lines) > maxSignatures+1 || lines[len(lines)-1] != "" {
		return fmt.Errorf("checkpoint: want an empty line followed by 1 to %d signature lines", maxSignatures)
	}
	for _, line := range lines[:len(lines)-1] {
		parts := signatureLine.FindStringSubmatch(strings.TrimSuffix(line, "\n"))
		if parts == nil {
			return fmt.Errorf("checkpoint: invalid signature line %q", line)
		}
		const keyID = 4
		if raw, err := base64.StdEncoding.Strict().DecodeString(parts[1]); err != nil || len(raw) <= keyID {
			return fmt.Errorf("checkpoint: signature line %q is not in canonical form", line)
		}
	}
	return nil
}

var errNotByOrigin = errors.New("checkpoint: not signed by the log's origin")

// signed adds signatures to n, a note of this checkpoint whose signatures are already verified.
func (c *Checkpoint) signed(g *ledger.Genesis, n *note.Note, more ...note.Signer) (*Signed, error) {
	raw, err := note.Sign(n, more...)
	if err != nil {
		return nil, err
	}
	if len(more) > 0 {
		return OpenCheckpoint(g, raw)
	}
	s := &Signed{Checkpoint: *c, Cosigned: map[ledger.Origin]time.Time{}, Note: raw, note: n}
	for _, o := range g.Cosigners {
		if i := find(n, newParty(g, o, asCosigner)); i >= 0 {
			s.Cosigned[o] = signedAt(n.Sigs[i])
		}
	}
	if find(n, newParty(g, c.Origin, asOrigin)) < 0 {
		return nil, errNotByOrigin
	}
	return s, nil
}

// find returns the index of p's signature in n, or -1.
func find(n *note.Note, p *party) int {
	return slices.IndexFunc(n.Sigs, func(s note.Signature) bool { return s.Name == p.Name() && s.Hash == p.KeyHash() })
}

// Cosign adds a cosigner's signature. It attests that the cosigner has the log up to this size,
// that the log has this root, and that a quorum vouches for it in the causal past of the cosigner's
// newest entry.
func (s *Signed) Cosign(g *ledger.Genesis, cosigner ledger.Origin, key crypto.Signer, now time.Time) (*Signed, error) {
	if !slices.Contains(g.Cosigners, cosigner) {
		return nil, fmt.Errorf("%v is not a cosigner of this network", cosigner)
	}
	return s.signed(g, s.note, newParty(g, cosigner, asCosigner).with(key, now))
}

// Merge combines the cosignatures of two copies of the same checkpoint.
func (s *Signed) Merge(g *ledger.Genesis, other *Signed) (*Signed, error) {
	if s.Checkpoint != other.Checkpoint {
		return nil, errors.New("cannot merge different checkpoints")
	}
	n := &note.Note{Text: s.note.Text, Sigs: slices.Clone(s.note.Sigs)}
	for o := range other.Cosigned {
		if _, has := s.Cosigned[o]; !has {
			n.Sigs = append(n.Sigs, other.note.Sigs[find(other.note, newParty(g, o, asCosigner))])
		}
	}
	return s.signed(g, n)
}

// Enough returns a [*CosignersError] unless a quorum of cosigners signed, which confirms all
// entries under the checkpoint. In a network without cosigners, the origin's signature is enough.
func (s *Signed) Enough(g *ledger.Genesis) error {
	if n := len(s.Cosigned); n < g.Quorum {
		return &CosignersError{Signed: n, Quorum: g.Quorum}
	}
	return nil
}

// CosignersError reports that too few cosigners signed a checkpoint.
type CosignersError struct{ Signed, Quorum int }

func (e *CosignersError) Error() string {
	return fmt.Sprintf("%d cosigners signed the checkpoint, and the network asks for %d", e.Signed, e.Quorum)
}
