package cosign

import (
	"encoding/json"
	"fmt"
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/p2p"
)

// ProtocolID identifies the protocol. Each stream carries one request and one response, each a JSON
// object terminated by closing that direction.
const ProtocolID = p2p.CosignProtocolID

// maxMessage is the maximum size of a message in bytes: a base64 checkpoint plus some overhead.
const maxMessage = 4*proof.MaxCheckpoint/3 + 1<<10

// request has exactly one of its fields set.
type request struct {
	// Sign asks for a cosignature on a checkpoint of the requester's own log, which the requester
	// has signed.
	Sign []byte `json:"sign,omitempty"`
	// Of asks for a checkpoint with a quorum of cosignatures that covers this entry.
	Of *entry `json:"of,omitempty"`
	// Ended asks for a saved checkpoint of an earlier network that covers this entry.
	Ended *endedEntry `json:"ended,omitempty"`
}

type endedEntry struct {
	Network ledger.Hash `json:"network"`
	entry
}

type entry struct {
	Origin ledger.Origin `json:"origin"`
	Seq    uint64        `json:"seq"`
}

// answer is a signed checkpoint or the reason for a refusal.
type answer struct {
	Checkpoint []byte `json:"checkpoint,omitempty"`
	Refused    string `json:"refused,omitempty"`
}

// read reads a message.
func read(in io.Reader, into any) error {
	raw, err := io.ReadAll(io.LimitReader(in, maxMessage+1))
	switch {
	case err != nil:
		return err
	case len(raw) > maxMessage:
		return fmt.Errorf("message exceeds %d bytes", maxMessage)
	}
	if err := json.Unmarshal(raw, into); err != nil {
		return fmt.Errorf("invalid message: %s", record.ExplainJSON(raw, err))
	}
	return nil
}
