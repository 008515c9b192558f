package files

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
)

// staged is an object in a temporary file, which is synced and closed.
type staged struct {
	path string
	sum  ledger.Hash
	size int64
}

// discard removes the file, unless it has been committed.
func (s *staged) discard() { _ = os.Remove(s.path) }

// stage writes the object for a header and content. The caller must discard the result.
func (a *App) stage(ctx context.Context, header notary.Header, content io.Reader) (*staged, error) {
	f, err := a.disk.createUpload()
	if err != nil {
		return nil, fmt.Errorf("store the file: %w", err)
	}
	s := &staged{path: f.Name()}

	line := header.Line()
	sum := sha256.New()
	out := io.MultiWriter(&spaceGuard{to: f, limits: a.limits, data: a.host.Data}, sum)
	s.size, err = copyContext(ctx, out, io.MultiReader(bytes.NewReader(line), io.LimitReader(content, notary.MaxSize+1)))
	s.sum = ledger.Hash(sum.Sum(nil))
	switch {
	case err != nil:
		err = fmt.Errorf("store the file: %w", err)
	case s.size-int64(len(line)) > notary.MaxSize:
		err = errTooLarge
	default:
		err = f.Sync()
	}

	if err = errors.Join(err, f.Close()); err != nil {
		s.discard()
		return nil, err
	}
	return s, nil
}
