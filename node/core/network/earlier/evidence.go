package earlier

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

// evidenceRequest is sent instead of a network's ID to ask for evidence.
var evidenceRequest = ledger.Hash(sha256.Sum256([]byte("pyvnode/earlier-evidence/1")))

// maxEvidenceBytes limits the response to an evidenceRequest.
const maxEvidenceBytes = 16 << 20

// writeEvidence writes each piece of evidence as a JSON string in base64.
func writeEvidence(w io.Writer, all [][]byte) error {
	out := json.NewEncoder(w)
	for _, raw := range all {
		if err := out.Encode(raw); err != nil {
			return err
		}
	}
	return nil
}

// AskEvidence calls take with each piece of a connected peer's evidence about earlier networks. The
// evidence is unverified.
func (s *Service) AskEvidence(ctx context.Context, id peer.ID, take func(raw []byte) error) error {
	return s.Ask(ctx, id, evidenceRequest, func(_ context.Context, in io.Reader) error {
		for pieces := json.NewDecoder(io.LimitReader(in, maxEvidenceBytes)); pieces.More(); {
			var raw []byte
			if err := pieces.Decode(&raw); err != nil {
				return fmt.Errorf("read evidence: %w", err)
			}
			if err := take(raw); err != nil {
				return err
			}
		}
		return nil
	})
}
