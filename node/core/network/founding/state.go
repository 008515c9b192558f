package founding

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable/jsonfile"
)

// File is the file in a data directory that holds the founding state. It contains the tokens, so
// anyone who reads it can answer open invitations.
const File = "founding.json"

// AnswerFile holds a copy of a pending answer, so that a restored node still waits to join. Backups leave
// [File] out, because a restore would revive invitations that have been revoked.
const AnswerFile = "answer.json"

const (
	maxFile   = 1 << 20
	tokenSize = 16
)

// State is this node's progress in founding or joining a network.
type State struct {
	Plan    *Plan    `json:"plan,omitempty"`    // set for the founder
	Joining *Joining `json:"joining,omitempty"` // set for a guest
	// MadeUp is the provisional network that the node created at its first run.
	MadeUp *ledger.Hash `json:"made_up,omitempty"`
	// Restored means that a staged backup replaces the node at its next start.
	Restored bool `json:"restored,omitempty"`
	// Decided is the genesis document of the network that the node joins at its next start. Peers
	// are addresses of that network's nodes.
	Decided []byte   `json:"decided,omitempty"`
	Peers   []string `json:"peers,omitempty"`
}

// Plan is a network that this node will found.
type Plan struct {
	Network string   `json:"network"` // the network's name
	Party   string   `json:"party"`   // the founder's party name
	Guests  []*Guest `json:"guests"`
	// Succeeds is the predecessor network, or nil.
	Succeeds *ledger.Hash `json:"succeeds,omitempty"`
	// Handover means that the guests are the new keys for a change of the parties of Succeeds.
	Handover bool `json:"handover,omitempty"`
	Private  bool `json:"private,omitempty"` // the network will be private
}

// Guest is an invited party.
type Guest struct {
	Name  string `json:"name"` // as written in the invitation
	Token []byte `json:"token"`
	Tries int    `json:"tries,omitempty"`
	// Others is set if a second node tried to answer the same invitation.
	Others bool    `json:"others,omitempty"`
	Answer *Answer `json:"answer,omitempty"`
}

// Answer is a guest's answer to its invitation.
type Answer struct {
	Node   peer.ID   `json:"node"`
	Party  string    `json:"party"` // the name that the guest chose
	Addrs  []string  `json:"addrs"`
	Phrase Phrase    `json:"phrase"`
	At     time.Time `json:"at"`
	Same   bool      `json:"same,omitempty"` // the phrases were compared and match
	Joined bool      `json:"joined,omitempty"`
}

// Joining is an invitation that this node has answered.
type Joining struct {
	Invitation *Invitation `json:"invitation"`
	Party      string      `json:"party"`
	Phrase     Phrase      `json:"phrase"`
	Same       bool        `json:"same,omitempty"`
	Withdrawn  bool        `json:"withdrawn,omitempty"` // the founder has revoked the invitation
	// For a handover, Key is the key that answered, and Peers are addresses of the network's nodes.
	Key   ledger.Origin `json:"key,omitzero"`
	Peers []string      `json:"peers,omitempty"`
}

// Ready reports whether all guests have answered and their phrases match.
func (p *Plan) Ready() bool {
	return len(p.Guests) > 0 && !slices.ContainsFunc(p.Guests, func(g *Guest) bool { return g.Answer == nil || !g.Answer.Same })
}

// named returns the names of all parties except without.
func (p *Plan) named(without *Guest) []string {
	all := []string{p.Party}
	for _, g := range p.Guests {
		if g == without {
			continue
		}
		if g.Answer != nil {
			all = append(all, g.Answer.Party)
		} else {
			all = append(all, g.Name)
		}
	}
	return all
}

// Read returns the state in a data directory. If [File] is missing, it returns the result of [Recover].
func Read(dir string) (*State, error) {
	s := new(State)
	found, err := jsonfile.Read(filepath.Join(dir, File), maxFile, s)
	if err != nil {
		return nil, err
	}
	if !found {
		return Recover(dir), nil
	}
	return s, nil
}

// Recover returns a state with only the answer in [AnswerFile], or an empty one if that file is unusable.
func Recover(dir string) *State {
	j := new(Joining)
	found, err := jsonfile.Read(filepath.Join(dir, AnswerFile), maxFile, j)
	if !found || err != nil || j.Invitation == nil || j.Invitation.check() != nil {
		return new(State)
	}
	return &State{Joining: j}
}

// Write stores the state in a data directory.
func (s *State) Write(dir string) error {
	if err := jsonfile.WriteIndented(filepath.Join(dir, File), s, 0o600); err != nil {
		return err
	}
	return s.copyAnswer(dir)
}

// copyAnswer brings [AnswerFile] up to date.
func (s *State) copyAnswer(dir string) error {
	path := filepath.Join(dir, AnswerFile)
	if j := s.PendingAnswer(); j != nil {
		return jsonfile.WriteIndented(path, j, 0o600)
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove the copy of the answer: %w", err)
	}
	return nil
}

// clone returns a deep copy.
func (s *State) clone() *State {
	raw, err := json.Marshal(s)
	c := new(State)
	if err == nil {
		err = json.Unmarshal(raw, c)
	}
	if err != nil { // unreachable: the state always round-trips through JSON
		panic(err)
	}
	return c
}

// Genesis returns the chosen network's genesis document, or nil.
func (s *State) Genesis() (*ledger.Genesis, error) {
	if s.Decided == nil {
		return nil, nil
	}
	return ledger.ParseGenesis(s.Decided)
}
