package relay

import (
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
)

// Code names a relay. Its text is a multiaddr that ends in /p2p/PEERID, optionally followed by "#"
// and the token.
type Code struct {
	peer.AddrInfo
	Token string // empty if another node enrols the members
}

// ParseCode parses the text of a relay code.
func ParseCode(text string) (Code, error) {
	address, token, _ := strings.Cut(strings.TrimSpace(text), "#")
	info, err := peer.AddrInfoFromString(address)
	if err != nil || len(info.Addrs) == 0 || IsCircuit(info.Addrs[0]) {
		return Code{}, errors.New("not a relay code: copy the whole line that the relay prints")
	}
	return Code{*info, token}, nil
}

// Token derives a relay's token from its key.
func Token(key ed25519.PrivateKey) string {
	mac := hmac.New(sha256.New, key.Seed())
	mac.Write([]byte("pyvnode relay token"))
	return base32.StdEncoding.EncodeToString(mac.Sum(nil)[:15])
}

// IsCircuit reports whether an address leads through a relay.
func IsCircuit(addr ma.Multiaddr) bool {
	_, err := addr.ValueForProtocol(ma.P_CIRCUIT)
	return err == nil
}

// Of returns the relay through which an address leads. Its ID is empty for a direct address.
func Of(addr ma.Multiaddr) peer.AddrInfo {
	before, circuit := ma.SplitFunc(addr, func(c ma.Component) bool { return c.Code() == ma.P_CIRCUIT })
	info, err := peer.AddrInfoFromP2pAddr(before)
	if err != nil || len(circuit) == 0 {
		return peer.AddrInfo{}
	}
	return *info
}
