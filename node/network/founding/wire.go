package founding

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"pyvnode/ledger/record"
	"pyvnode/p2p"
)

// ProtocolID is the protocol by which invitations are answered. Both sides send JSON objects, one a line.
const ProtocolID = p2p.InviteProtocolID

// request is what a guest sends: first its token with a commitment, or with nothing else to ask how far the founder is.
// After the founder's number it opens the commitment, with its name and its addresses.
type request struct {
	Token  []byte   `json:"token,omitempty"`
	Commit []byte   `json:"commit,omitempty"`
	Nonce  []byte   `json:"nonce,omitempty"`
	Party  string   `json:"party,omitempty"`
	Addrs  []string `json:"addrs,omitempty"`
}

// answer is what the founder's node sends.
type answer struct {
	Refused Refusal `json:"refused,omitempty"`
	Nonce   []byte  `json:"nonce,omitempty"`
	// Genesis is the document of the network once it is founded, and Peers are where the other parties are reached.
	Genesis []byte   `json:"genesis,omitempty"`
	Peers   []string `json:"peers,omitempty"`
}

// Refusal is why an answer to an invitation is not taken.
type Refusal string

// The reasons for refusals.
const (
	RefusedUnknown  Refusal = "unknown"  // no such invitation, or not any more
	RefusedAnswered Refusal = "answered" // by another node
	RefusedTries    Refusal = "tries"    // too often
	RefusedName     Refusal = "name"     // another party has it, or it is none
	RefusedBusy     Refusal = "busy"
	RefusedMessage  Refusal = "message" // not understood
)

// lines reads messages, each of at most so many bytes.
type lines struct {
	r    *bufio.Reader
	most int
}

func readLines(r io.Reader, most int) *lines {
	return &lines{bufio.NewReaderSize(io.LimitReader(r, int64(3*most)), 4096), most}
}

func (l *lines) read(into any) error {
	var raw []byte
	for {
		part, err := l.r.ReadSlice('\n')
		if raw = append(raw, part...); len(raw) > l.most {
			return fmt.Errorf("a message of more than %d bytes", l.most)
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if err != nil {
			return err
		}
		if err := json.Unmarshal(raw, into); err != nil {
			return fmt.Errorf("a message: %s", record.ExplainJSON(raw, err))
		}
		return nil
	}
}

func send(w io.Writer, message any) error {
	raw, err := json.Marshal(message)
	if err == nil {
		_, err = w.Write(append(raw, '\n'))
	}
	return err
}
