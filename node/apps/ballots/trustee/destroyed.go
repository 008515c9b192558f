package trustee

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
)

// DestroyedFile lists the ballots whose secrets were destroyed on purpose, one ID on each line. A backup
// deletes its copy of those, and keeps its copy of a secret that is merely missing.
const DestroyedFile = Dir + "/destroyed"

const maxDestroyedFile = 64 << 20 // bytes

func (s *Secrets) destroyedFile() string { return filepath.Join(filepath.Dir(s.dir), DestroyedFile) }

// noteDestroyed durably adds a ballot to the [DestroyedFile].
func (s *Secrets) noteDestroyed(ballot record.ContentID) error {
	f, err := os.OpenFile(s.destroyedFile(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "\n%v", ballot) // a new line first, in case the last write was torn
	return errors.Join(err, f.Sync(), f.Close(), durable.Give(f.Name(), s.dir), durable.SyncDir(s.dir))
}

// Destroyed returns the IDs in the [DestroyedFile]. An officer may since have loaded a saved copy of one.
func (s *Secrets) Destroyed() ([]string, error) {
	list, err := durable.ReadFile(s.destroyedFile(), maxDestroyedFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return strings.Fields(string(list)), err
}
