package founding

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"pyvnode/ledger"
	"pyvnode/node/problem"
)

// Invitation is what a party gives another one, as a text, a file or a QR code. Whoever has it can answer it, once.
type Invitation struct {
	Network string   `json:"network"`         // name of the network
	From    string   `json:"from,omitempty"`  // name of the party that invites
	To      string   `json:"to,omitempty"`    // as whom somebody is invited
	Node    peer.ID  `json:"node"`            // of the party that invites
	Addrs   []string `json:"addrs"`           // where that is reached
	Token   []byte   `json:"token,omitempty"` // tells the founder which invitation this is
	// Founded is the number of a network that exists: whoever joins it can read and check, not write.
	Founded *ledger.Hash `json:"founded,omitempty"`
	// Succeeds is the number of the network that a new one goes on with, in which other guests can be already.
	Succeeds *ledger.Hash `json:"succeeds,omitempty"`
}

// scheme begins every invitation, and end ends it. Between them is JSON in base64.
const scheme, end = "pyvnode:invitation/1?", "."

// String returns the text of the invitation.
func (i *Invitation) String() string {
	raw, err := json.Marshal(i)
	if err != nil {
		return "" // all its fields can be marshalled
	}
	return scheme + base64.RawURLEncoding.EncodeToString(raw) + end
}

func badInvitation(message, hint string) error {
	return &problem.Problem{Class: problem.ClassUsage, Reason: "invitation", Message: message, Hint: hint}
}

// Parse finds the invitation in a text, such as a letter. Mail programs break long lines, and put marks before them.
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

func (i *Invitation) check() error {
	if i.Node.Validate() != nil || i.Network == "" || len(i.Network) > ledger.MaxName {
		return errors.New("a field is missing")
	}
	if i.Founded == nil && (len(i.Token) != tokenSize || ledger.CheckParty(i.From) != nil || ledger.CheckParty(i.To) != nil) {
		return errors.New("a field is missing")
	}
	_, err := checkAddrs(i.Node, i.Addrs)
	return err
}

// info returns the node for libp2p.
func (i *Invitation) info() peer.AddrInfo {
	all, _ := checkAddrs(i.Node, i.Addrs) // checked
	return all
}

// checkAddrs reads the addresses that a node says it has. Each ends with the node's ID.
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

// someAddrs returns as many addresses as others take.
func someAddrs(all []string) []string {
	all = slices.DeleteFunc(slices.Clone(all), func(a string) bool { return len(a) > maxAddr })
	return all[:min(len(all), maxAddrs)]
}
