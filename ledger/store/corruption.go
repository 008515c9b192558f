package store

// TakeDamagedFile returns the path of a database file in which a read has met corruption since the
// last call, or "". Such a read fails, but its caller may be a peer that tells nobody.
func TakeDamagedFile(s *Store) string {
	p, ok := s.ds.(*Pebble)
	if !ok {
		return ""
	}
	if path := p.guard.corruption.Swap(nil); path != nil {
		return *path
	}
	return ""
}
