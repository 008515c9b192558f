package client_test

import (
	"context"
	"log"
	"os"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
)

// The node that the example uses. The client's other tests are in node/frontend.
var nodeURL, token, networkID string

func TestMain(m *testing.M) {
	if err := runBesideNode(context.Background(), m); err != nil {
		log.Fatal(err)
	}
}

func runBesideNode(ctx context.Context, m *testing.M) error {
	dir, err := os.MkdirTemp("", "client")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	genesis, _, err := node.FoundNetwork(ctx, dir, ledger.GenesisDoc{})
	if err != nil {
		return err
	}
	networkID = genesis.Network().String()

	running, err := node.Run(ctx, node.RunOptions{
		Options: node.Options{Data: dir, Alone: true},
		Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		Web:     &web.Options{Listen: "127.0.0.1:0"},
	})
	if err != nil {
		return err
	}
	defer running.Close()
	nodeURL = running.Status().Web

	accounts, err := node.OpenAccounts(node.Options{Data: dir})
	if err != nil {
		return err
	}
	defer accounts.Close()
	if _, token, err = users.AddProgram(ctx, accounts, "example", 0, time.Hour, false); err != nil {
		return err
	}

	m.Run() // the test binary exits with this result
	return nil
}
