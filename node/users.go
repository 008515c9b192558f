package node

import (
	"pyvnode/node/access/users"
	"pyvnode/node/records"
)

// OpenAccounts opens the users of a data directory that holds a ledger, whether or not a node runs
// on it. What authenticator applications show with a user's name is the network's name.
func OpenAccounts(o Options) (*users.Accounts, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	issuer := g.Name
	if provisional(g) { // the node gets another network later
		issuer = ""
	}
	return users.Open(o.Data, users.Options{Issuer: issuer, Logger: o.Logger})
}
