package store

// TakeDamagedFile returns the path of a database file in which a read has met corruption since the
// last call, or "". Such a read fails, but its caller may be a peer that tells nobody.
func TakeDamagedFile(s *Store) string {
	if db, ok := s.ds.(Pebble); ok {
		return db.takeDamagedFile()
	}
	return ""
}
