package e2e

import (
	"context"
	"net/netip"
	"path/filepath"

	"github.com/rogpeppe/go-internal/testscript"

	"pyvnode/node/base/access/users"
)

// logsIn NAME PASSWORD [ADDRESS] checks that a user of the node in home/.pyvnode can log in, or
// with ! that he cannot.
func logsIn(ts *testscript.TestScript, not bool, args []string) {
	accounts, err := users.Open(filepath.Join(ts.Getenv("HOME"), ".pyvnode"), users.Options{})
	ts.Check(err)
	defer func() { ts.Check(accounts.Close()) }()
	from := netip.MustParseAddr("127.0.0.1")
	if len(args) > 2 {
		from = netip.MustParseAddr(args[2])
	}
	if _, err := accounts.Authenticate(context.Background(), args[0], args[1], from); (err != nil) != not {
		ts.Fatalf("log in %q: %v", args[0], err)
	}
}
