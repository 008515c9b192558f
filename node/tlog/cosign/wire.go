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

// ProtocolID is the protocol. Each stream has one request, which is a JSON object to the end of what
// is asked, and one answer, a JSON object to the end of the stream.
const ProtocolID = p2p.CosignProtocolID

// maxMessage bounds a request and an answer in bytes: a checkpoint in base64, and some words.
const maxMessage = 4*proof.MaxCheckpoint/3 + 1<<10

// request has one of both.
type request struct {
	// Sign is a checkpoint of the log of who asks, signed by its origin.
	Sign []byte `json:"sign,omitempty"`
	// Of is an entry for which a checkpoint is wanted that enough cosigners signed.
	Of *entry `json:"of,omitempty"`
}

type entry struct {
	Origin ledger.Origin `json:"origin"`
	Seq    uint64        `json:"seq"`
}

// answer is a signed checkpoint, or why there is none.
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
		return fmt.Errorf("a message of more than %d bytes", maxMessage)
	}
	if err := json.Unmarshal(raw, into); err != nil {
		return fmt.Errorf("a message: %s", record.ExplainJSON(raw, err))
	}
	return nil
}
