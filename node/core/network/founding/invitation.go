package founding

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/problem"
)

// Invitation invites a party to a network, as a text, a file or a QR code. Anyone who has it can
// answer it, once.
type Invitation struct {
	Network string   `json:"network"`         // name of the network
	From    string   `json:"from,omitempty"`  // name of the inviting party
	To      string   `json:"to,omitempty"`    // name of the invited party
	Node    peer.ID  `json:"node"`            // the inviting node
	Addrs   []string `json:"addrs"`           // its addresses
	Token   []byte   `json:"token,omitempty"` // identifies the invitation to the founder
	// Founded is the hash of an existing network, which the guest may read and verify but not write
	// to.
	Founded *ledger.Hash `json:"founded,omitempty"`
	// Succeeds is the hash of the new network's predecessor, to which guests may already belong.
	Succeeds *ledger.Hash `json:"succeeds,omitempty"`
	// First is the fingerprint of the network Founded or Succeeds, if its parties have changed. The guest's
	// user compares it, so the guest must verify it against the handovers before it joins.
	First *ledger.Hash `json:"first,omitempty"`
	// Handover means that the inviting party proposes a change of the parties of Succeeds. The guest
	// only proves that it holds its key, and joins once the change is certified.
	Handover bool `json:"handover,omitempty"`
	Private  bool `json:"private,omitempty"` // the network is, or will be, private
}

// An invitation is JSON in base64 between scheme and end.
const scheme, end = "pyvnode:invitation/1?", "."

// String returns the text of the invitation.
func (i *Invitation) String() string {
	raw, err := json.Marshal(i)
	if err != nil {
		return "" // unreachable: every field can be marshalled
	}
	return scheme + base64.RawURLEncoding.EncodeToString(raw) + end
}

// Fingerprint returns the fingerprint of the existing network that the invitation names, or nil.
func (i *Invitation) Fingerprint() *ledger.Hash { return cmp.Or(i.First, i.Founded, i.Succeeds) }

// MatchesChain reports whether certified handovers link the invitation's fingerprint to its network.
func (i *Invitation) MatchesChain(c *handover.Chain) bool {
	if i.First == nil {
		return true
	}
	network := cmp.Or(i.Founded, i.Succeeds)
	return network != nil && c.Continues(*i.First) && c.Continues(*network)
}

func badInvitation(message, hint string) error {
	return &problem.Problem{Class: problem.ClassUsage, Reason: "invitation", Message: message, Hint: hint}
}

// Parse extracts an invitation from a text such as an e-mail, tolerating wrapped lines and quote
// marks.
func Parse(text string) (*Invitation, error) {
	if len(text) > MaxInvitation {
		return nil, badInvitation("the text is too long for an invitation", "paste only the invitation")
	}
	_, rest, found := strings.Cut(text, scheme)
	body, _, whole := strings.Cut(rest, end)
	switch {
	case !found:
		return nil, badInvitation("there is no invitation in this text", "an invitation begins with pyvnode:invitation; copy all of it")
	case !whole:
		return nil, badInvitation("the end of the invitation is missing", "copy all of it, up to the full stop")
	}
	body = strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || r == '>' || r == '=' {
			return -1
		}
		return r
	}, body)
	i := new(Invitation)
	raw, err := base64.RawURLEncoding.DecodeString(body)
	if err == nil {
		err = json.Unmarshal(raw, i)
	}
	if err == nil {
		err = i.check()
	}
	if err != nil {
		return nil, badInvitation("the invitation is damaged", "ask for it again, as a file if a mail program has changed it")
	}
	return i, nil
}

// hasRequiredFields reports whether an invitation has all the fields that its kind needs.
func (i *Invitation) hasRequiredFields() bool {
	validName := i.Network != "" && len(i.Network) <= ledger.MaxName
	if !validName || i.Node.Validate() != nil {
		return false
	}

	switch {
	case i.Founded != nil: // An invitation to read needs no answer, and cannot be part of a handover.
		return !i.Handover
	case i.Handover && i.Succeeds == nil: // A handover must name the network whose parties change.
		return false
	}
	return len(i.Token) == tokenSize && ledger.CheckParty(i.From) == nil && ledger.CheckParty(i.To) == nil
}

func (i *Invitation) check() error {
	if !i.hasRequiredFields() {
		return errors.New("a field is missing")
	}
	_, err := checkAddrs(i.Node, i.Addrs)
	return err
}

// info returns the inviting node's libp2p address information.
func (i *Invitation) info() peer.AddrInfo {
	all, _ := checkAddrs(i.Node, i.Addrs) // validated by Parse
	return all
}

// checkAddrs parses the addresses that a node claims. Each must end with that node's ID.
func checkAddrs(of peer.ID, texts []string) (peer.AddrInfo, error) {
	info := peer.AddrInfo{ID: of}
	if len(texts) == 0 || len(texts) > maxAddrs {
		return info, errors.New("there are no addresses, or too many")
	}
	for _, text := range texts {
		if len(text) > maxAddr {
			return info, errors.New("an address is too long")
		}
		addr, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			return info, err
		}
		one, err := peer.AddrInfoFromP2pAddr(addr)
		if err != nil {
			return info, err
		}
		if one.ID != of {
			return info, errors.New("an address is another node's")
		}
		info.Addrs = append(info.Addrs, one.Addrs...)
	}
	return info, nil
}

// someAddrs trims a list of addresses to the limits that peers accept.
func someAddrs(all []string) []string {
	all = slices.DeleteFunc(slices.Clone(all), func(a string) bool { return len(a) > maxAddr })
	return all[:min(len(all), maxAddrs)]
}
