package datadir

import (
	"path/filepath"

	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
)

// RemainsIn returns a function that lists the files of a node, other than its ledgers, that may hold
// entries of a ledger's network.
func RemainsIn(data string) func(*store.Store) []salvage.Source {
	return func(s *store.Store) []salvage.Source {
		network := s.Genesis().Network()
		home := store.HomeOf(data, network)
		earlier := store.EarlierData(home, network)

		all := []salvage.Source{
			salvage.OwnCopy(earlier, s),
			salvage.Database(filepath.Join(earlier, store.DamagedLedgerDir)),
			salvage.Saved(filepath.Join(earlier, store.OwnLedgerDir)),
			salvage.Saved(databaseOf(earlier)),
			salvage.Saved(databaseOf(home)),
		}
		return append(all, leftoversIn(home, network)...)
	}
}
