package settings

import (
	"errors"
	"fmt"
	"net"
	"strconv"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/record"
)

func checkListen(text string) error {
	_, err := multiaddr.NewMultiaddr(text)
	return err
}

func checkAnnounce(text string) error {
	addr, err := multiaddr.NewMultiaddr(text)
	if err != nil {
		return err
	}
	for _, part := range addr {
		switch code := part.Protocol().Code; {
		case code == multiaddr.P_P2P:
			return errors.New("leave out /p2p and what follows: the node adds its own ID")
		case (code == multiaddr.P_TCP || code == multiaddr.P_UDP) && part.Value() == "0":
			return errors.New("port 0 cannot be dialled")
		case (code == multiaddr.P_IP4 || code == multiaddr.P_IP6) && net.ParseIP(part.Value()).IsUnspecified():
			return fmt.Errorf("%s cannot be dialled", part.Value())
		}
	}
	if _, err := addr.ValueForProtocol(multiaddr.P_TCP); err == nil {
		return nil
	}
	if _, err := addr.ValueForProtocol(multiaddr.P_QUIC_V1); err != nil {
		return errors.New("it has neither a TCP port nor QUIC")
	}
	return nil
}

func checkPeer(text string) error {
	_, err := peer.AddrInfoFromString(text)
	return err
}

func checkHostPort(text string) error {
	_, port, err := net.SplitHostPort(text)
	if err != nil {
		return err
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("%q is not a port: want a number from 0 to 65535", record.Shorten(port))
	}
	return nil
}

// checkListenOrOff validates a listen address or [Off].
func checkListenOrOff(text string) error {
	if text == Off {
		return nil
	}
	return checkHostPort(text)
}
