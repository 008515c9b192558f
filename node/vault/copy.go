package vault

import (
	"bufio"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

// maxCopy is the maximum size of a vault copy in bytes. It exceeds that of a vault with
// [MaxEntries].
const maxCopy = 4 << 30

// ReadCopy returns a data directory's vault in its stored, encrypted form, for handing over to
// another node.
func ReadCopy(ctx context.Context, data string) (raw []byte, err error) {
	v, err := in(data, ledger.Hash{})
	if err != nil {
		return nil, err
	}
	err = WithWriteLock(ctx, data, func() error {
		raw, err = durable.ReadFile(v.path(Sealed), maxCopy)
		if errors.Is(err, fs.ErrNotExist) {
			err = ErrNoVault
		}
		return err
	})
	return raw, err
}

// WithCopy installs a copy from [ReadCopy] in a data directory and calls use. If use fails, the
// copy is removed so that it does not block a later attempt. If the directory already has a vault,
// that one is used instead. WithCopy returns [ErrCopy] if from is not a vault, and [ErrNetwork] if
// it belongs to another network.
func WithCopy(data string, network ledger.Hash, from io.Reader, use func() error) error {
	buffered := bufio.NewReaderSize(from, maxHeader)
	start, err := buffered.Peek(maxHeader)
	if err != nil && err != io.EOF {
		return err
	}
	v, err := in(data, network)
	if err != nil {
		return err
	}
	file, err := parsePreamble(start)
	switch {
	case err != nil:
		return ErrCopy
	case !v.belongs(file.Network):
		return ErrNetwork
	case Exists(data):
		return use()
	}
	if err = v.writeCopy(buffered); err == nil {
		err = use()
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(v.dir))
	}
	return nil
}

func (v *Vault) writeCopy(from io.Reader) error {
	if err := durable.MkdirAll(v.dir); err != nil {
		return err
	}
	f, err := durable.Create(v.path(Sealed))
	if err != nil {
		return err
	}
	f.Mode = 0o600
	n, err := io.Copy(f, io.LimitReader(from, maxCopy+1))
	if n > maxCopy {
		err = ErrCopy
	}
	if err == nil {
		err = durable.Give(f.Name(), v.dir)
	}
	if err != nil {
		return errors.Join(err, f.Abort())
	}
	return f.Commit()
}

// Adopt copies all entries of another vault into this one and returns the number added. Entries
// keep their IDs, so references from the other network's ledger remain valid, but their commitments
// in this network are different.
func (v *Vault) Adopt(ctx context.Context, other *Vault) (added int, err error) {
	var some []Entry
	put := func() error {
		n, err := v.Put(ctx, some...)
		added, some = added+n, some[:0]
		return err
	}
	for e, err := range other.All() {
		if err != nil {
			return added, err
		}
		if some = append(some, e); len(some) == MaxBatch {
			if err := put(); err != nil {
				return added, err
			}
		}
	}
	return added, put()
}
