package audit

// write keeps a page in memory, because a browser has no temporary files.
func (s *scratch) write(page []byte, offset int64) error {
	s.memory[offset] = page
	return nil
}
