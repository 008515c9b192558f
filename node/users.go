package node

import (
	"pyvnode/node/access/users"
	"pyvnode/node/records"
)

// OpenAccounts opens the user database of a data directory with a ledger, whether or not a node is
// running. The TOTP issuer is the network's name.
func OpenAccounts(o Options) (*users.Accounts, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	issuer := g.Name
	if provisional(g) { // the name will change
		issuer = ""
	}
	return users.Open(o.Data, users.Options{Issuer: issuer, Logger: o.Logger})
}
