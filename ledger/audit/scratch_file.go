//go:build !js

package audit

import (
	"fmt"
	"os"
	"path/filepath"

	"pyvnode/ledger/durable"
)

// diskReserve is the number of bytes that the temporary file leaves free, so that it never stops a node
// on the same disk.
const diskReserve = 1 << 30

// write writes a page to the temporary file, which it creates if necessary.
func (s *scratch) write(page []byte, offset int64) error {
	if s.file == nil {
		if err := s.create(); err != nil {
			return err
		}
	}

	if err := checkRoom(filepath.Dir(s.file.Name())); err != nil {
		return err
	}
	_, err := s.file.WriteAt(page, offset)
	return err
}

// create creates the file in the first directory that allows it. Where the system permits, the file is
// unlinked at once, so that a killed audit leaves nothing behind.
func (s *scratch) create() (err error) {
	for _, dir := range s.dirs {
		if err = checkRoom(dir); err != nil {
			continue
		}
		if s.file, err = os.CreateTemp(dir, "pyvnode-audit-*"); err == nil {
			s.linked = os.Remove(s.file.Name()) != nil
			return nil
		}
	}
	return err
}

func checkRoom(dir string) error {
	free, _, err := durable.Disk(dir)
	if err == nil && free < diskReserve {
		return fmt.Errorf("%s has less than %d GiB free", dir, diskReserve>>30)
	}
	return err
}
