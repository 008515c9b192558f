package founding

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

// File is the file of a data directory that remembers how far a network is that is being founded. Whoever reads it can
// answer the invitations that are open.
const File = "founding.json"

const (
	maxFile   = 1 << 20
	tokenSize = 16
)

// State is how far this node is with a network that it founds or joins.
type State struct {
	Plan    *Plan    `json:"plan,omitempty"`    // of a network that this node founds
	Joining *Joining `json:"joining,omitempty"` // that it was invited to
	// MadeUp is the network that the node founded by itself when it first ran, so that it was of use at once.
	MadeUp *ledger.Hash `json:"made_up,omitempty"`
	// Restored says that a backup was restored beside the node, and takes its place when it starts next.
	Restored bool `json:"restored,omitempty"`
	// Decided is the genesis document of the network that the node is to be in from its next start on. Peers are other
	// nodes of it.
	Decided []byte   `json:"decided,omitempty"`
	Peers   []string `json:"peers,omitempty"`
}

// Plan is a network that this node will found.
type Plan struct {
	Network string   `json:"network"` // its name
	Party   string   `json:"party"`   // this one's name
	Guests  []*Guest `json:"guests"`
	// Succeeds is the network that this one goes on with; nil if it goes on with none.
	Succeeds *ledger.Hash `json:"succeeds,omitempty"`
}

// Guest is a party that is invited.
type Guest struct {
	Name  string `json:"name"` // as it was invited
	Token []byte `json:"token"`
	Tries int    `json:"tries,omitempty"`
	// Others is whether another node has tried to answer the same invitation.
	Others bool    `json:"others,omitempty"`
	Answer *Answer `json:"answer,omitempty"`
}

// Answer is what a guest has answered.
type Answer struct {
	Node   peer.ID   `json:"node"`
	Party  string    `json:"party"` // its own name for itself
	Addrs  []string  `json:"addrs"`
	Phrase Phrase    `json:"phrase"`
	At     time.Time `json:"at"`
	Same   bool      `json:"same,omitempty"` // somebody has compared the phrase
	Joined bool      `json:"joined,omitempty"`
}

// Joining is an invitation that this node has answered.
type Joining struct {
	Invitation *Invitation `json:"invitation"`
	Party      string      `json:"party"`
	Phrase     Phrase      `json:"phrase"`
	Same       bool        `json:"same,omitempty"`
	Withdrawn  bool        `json:"withdrawn,omitempty"` // the founder does not know the invitation any more
}

// Ready reports whether all guests have answered, and their phrases were compared.
func (p *Plan) Ready() bool {
	return len(p.Guests) > 0 && !slices.ContainsFunc(p.Guests, func(g *Guest) bool { return g.Answer == nil || !g.Answer.Same })
}

// Named returns the names of all parties but one guest.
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

// Read returns the state of a data directory; an empty one if it has none.
func Read(dir string) (*State, error) {
	s := new(State)
	raw, err := durable.ReadFile(filepath.Join(dir, File), maxFile)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, s)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", File, err)
	}
	return s, nil
}

// Write keeps the state in a data directory.
func (s *State) Write(dir string) error {
	raw, err := json.MarshalIndent(s, "", " ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, File), append(raw, '\n'), 0o600)
}

// clone returns a copy that shares nothing.
func (s *State) clone() *State {
	raw, err := json.Marshal(s)
	c := new(State)
	if err == nil {
		err = json.Unmarshal(raw, c)
	}
	if err != nil { // it was read and written the same way
		panic(err)
	}
	return c
}

// Genesis returns the document of the network that was decided on; nil if none was.
func (s *State) Genesis() (*ledger.Genesis, error) {
	if s.Decided == nil {
		return nil, nil
	}
	return ledger.ParseGenesis(s.Decided)
}
