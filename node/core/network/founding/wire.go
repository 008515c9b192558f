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

// ProtocolID is the invitation protocol. Both sides send one JSON object per line.
const ProtocolID = p2p.InviteProtocolID

// request is a guest's message. The first has the token and a commitment, or only the token to poll
// for the genesis document. After the founder's nonce, the second opens the commitment and gives
// the guest's name and addresses.
type request struct {
	Token  []byte   `json:"token,omitempty"`
	Commit []byte   `json:"commit,omitempty"`
	Nonce  []byte   `json:"nonce,omitempty"`
	Party  string   `json:"party,omitempty"`
	Addrs  []string `json:"addrs,omitempty"`
	// Private repeats the invitation's field, which shows that the guest's release supports it.
	Private bool `json:"private,omitempty"`
	// Withdraw, sent with only the token, asks the founder to drop the guest's answer.
	Withdraw bool `json:"withdraw,omitempty"`
}

// answer is a founder's message.
type answer struct {
	Refused Refusal `json:"refused,omitempty"`
	Nonce   []byte  `json:"nonce,omitempty"`
	// Genesis and Peers are the genesis document and the other parties' addresses, once the network
	// is founded.
	Genesis []byte   `json:"genesis,omitempty"`
	Peers   []string `json:"peers,omitempty"`
	// Withdrawn confirms that the founder no longer holds an answer of the guest.
	Withdrawn bool `json:"withdrawn,omitempty"`
}

// Refusal is the reason why the founder rejects a request.
type Refusal string

// The values of Refusal.
const (
	RefusedUnknown  Refusal = "unknown"  // unknown or revoked invitation
	RefusedAnswered Refusal = "answered" // already answered by another node
	RefusedTries    Refusal = "tries"    // too many attempts
	RefusedName     Refusal = "name"     // the name is taken or invalid
	RefusedCounted  Refusal = "counted"  // too late to withdraw: the network or a proposal names the guest
	RefusedBusy     Refusal = "busy"
	RefusedMessage  Refusal = "message" // malformed message
)

// lines reads newline-delimited messages of a limited size.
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
			return fmt.Errorf("message longer than %d bytes", l.most)
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if err != nil {
			return err
		}
		if err := json.Unmarshal(raw, into); err != nil {
			return fmt.Errorf("invalid message: %s", record.ExplainJSON(raw, err))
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
