//go:build !js

package audit

import (
	"context"
	"errors"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/store/raw"
)

// badBlockCache is a reader that avoids rereading corrupt blocks. On each such read Pebble searches for
// the flipped bit, which takes as long as reading a thousand good blocks.
type badBlockCache struct {
	raw.Reader
	damaged map[string]*[2]string // known key range of each corrupt block, by error text
}

// Get implements [raw.Reader].
func (s *badBlockCache) Get(ctx context.Context, key ds.Key) ([]byte, error) {
	name := key.String()
	for why, keys := range s.damaged {
		if keys[0] <= name && name <= keys[1] {
			return nil, errors.New(why)
		}
	}
	value, err := s.Reader.Get(ctx, key)
	if err == nil || errors.Is(err, ds.ErrNotFound) || ctx.Err() != nil {
		return value, err
	}
	keys := s.damaged[err.Error()]
	if keys == nil {
		keys = &[2]string{name, name}
		s.damaged[err.Error()] = keys
	}
	keys[0], keys[1] = min(keys[0], name), max(keys[1], name)
	return nil, err
}
