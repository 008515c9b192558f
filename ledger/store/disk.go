package store

import "pyvnode/ledger/store/pebbledb"

// DiskStats returns the statistics of the store's database. ok is false for an in-memory datastore.
func (s *Store) DiskStats() (stats pebbledb.Stats, ok bool) {
	d, ok := s.ds.(pebbledb.DB)
	if ok {
		stats = d.Stats()
	}
	return stats, ok
}

// TakeDamagedFile returns the path of a database file in which a read has met corruption since the
// last call, or "". Such a read fails, but its caller may be a peer that tells nobody.
func TakeDamagedFile(s *Store) string {
	if db, ok := s.ds.(pebbledb.DB); ok {
		return db.TakeDamagedFile()
	}
	return ""
}
