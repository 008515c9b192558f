package localapi

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
)

// ServeElections serves an empty ledger in a new directory, and returns the server's own ballots.
func ServeElections(t *testing.T, g *ledger.Genesis) (dir string, here ballots.Elections) {
	dir, s := serving(t, g)
	return dir, s.o.Services[0].value.(ballots.Elections)
}

// ServeBooks is like ServeElections, for the books.
func ServeBooks(t *testing.T, g *ledger.Genesis) (dir string, here books.Books) {
	dir, s := serving(t, g)
	return dir, s.o.Services[1].value.(books.Books)
}
