package vault

import (
	"bytes"
	"io/fs"
	"os"

	"pyvnode/ledger/durable"
)

// fileState identifies the content of a vault's files. A report looks up thousands of names one by one, and
// comparing states is much cheaper than opening and parsing the files for each.
type fileState struct {
	mark   []byte      // Every acknowledged write changes it.
	sealed fs.FileInfo // nil if either file cannot be read
}

// fileState returns the current state. It leaves the reporting of errors to [Vault.catchUp].
func (v *Vault) fileState() fileState {
	mark, err := durable.ReadFile(v.path(Mark), maxMark)
	if err != nil {
		return fileState{}
	}
	sealed, err := os.Stat(v.path(Sealed))
	if err != nil {
		return fileState{}
	}
	return fileState{mark, sealed}
}

// equal reports whether two states are known, and describe the same files with the same content.
func (s fileState) equal(other fileState) bool {
	a, b := s.sealed, other.sealed
	if a == nil || b == nil || !os.SameFile(a, b) {
		return false
	}
	isUnchanged := a.Size() == b.Size() && a.Mode() == b.Mode() && a.ModTime().Equal(b.ModTime())
	return isUnchanged && bytes.Equal(s.mark, other.mark)
}
