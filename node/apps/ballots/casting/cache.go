package casting

import (
	"sync"

	"pyvnode/ledger"
)

// ballotCache keeps values that are the same for all voters of a ballot, by the hash of their
// source. Few ballots are open at once, so a full cache is simply emptied. Callers must not modify
// the values. The zero value is ready to use.
type ballotCache[V any] struct {
	mu     sync.Mutex
	values map[ledger.Hash]V
}

// mostCached is the capacity of a [ballotCache].
const mostCached = 32

// get returns the value for a key, and loads it on a miss. It loads one value at a time, so that
// voters who ask at the same moment do not repeat the work. Errors are not cached.
func (c *ballotCache[V]) get(key ledger.Hash, load func() (V, error)) (V, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v, ok := c.values[key]; ok {
		return v, nil
	}
	v, err := load()
	if err != nil {
		return v, err
	}
	if c.values == nil || len(c.values) == mostCached {
		c.values = map[ledger.Hash]V{}
	}
	c.values[key] = v
	return v, nil
}
