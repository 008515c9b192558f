package livetally

import (
	"bufio"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"sync"

	"pyvnode/ledger"
)

// proofCache stores the IDs of the slow checks of sealed ballots that have passed, so that a node
// does not repeat them after a restart; see [election.Events.ResumeChecks].
//
// The file is a plain sequence of IDs, and is never synced. An ID is a hash of its check's inputs,
// so a damaged or lost one matches no check and only costs time. It is safe for concurrent use.
type proofCache struct {
	path string
	log  *slog.Logger

	mu      sync.Mutex
	file    *os.File // opened by the first add
	stopped bool     // closed, or a write has failed
}

// CacheProofs makes e remember verified secret votes in a file, which need not exist. It must be
// called before any method of e. The caller closes the cache when e has stopped.
func CacheProofs(e *Elections, path string, log *slog.Logger) io.Closer {
	e.proofs = &proofCache{path: path, log: log}
	return e.proofs
}

// TrustProofs makes e skip the slow checks that another count in this process has seen pass. It must
// be called before any method of e.
func TrustProofs(e *Elections, passed []ledger.Hash) {
	e.events.ResumeChecks(slices.Values(passed), nil)
}

// all iterates over the stored IDs.
func (c *proofCache) all(yield func(ledger.Hash) bool) {
	if err := c.read(yield); err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.log.Warn("cannot read the proof cache; secret votes will be verified again", "error", err)
	}
}

func (c *proofCache) read(yield func(ledger.Hash) bool) error {
	file, err := os.Open(c.path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	r := bufio.NewReader(file)
	var id ledger.Hash
	for {
		switch _, err := io.ReadFull(r, id[:]); {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return nil
		case err != nil:
			return err
		case !yield(id):
			return nil
		}
	}
}

// add appends an ID.
func (c *proofCache) add(id ledger.Hash) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		return
	}
	if err := c.write(id); err != nil {
		c.stopped = true
		c.log.Warn("cannot write the proof cache; secret votes will be verified again after a restart", "error", err)
	}
}

func (c *proofCache) write(id ledger.Hash) (err error) {
	if c.file == nil {
		if c.file, err = os.OpenFile(c.path, os.O_WRONLY|os.O_CREATE, 0o600); err != nil {
			return err
		}
		size, err := c.file.Seek(0, io.SeekEnd)
		if err != nil {
			return err
		}
		// Overwrite an ID that a crash or a full disk cut short.
		if _, err := c.file.Seek(size-size%ledger.HashSize, io.SeekStart); err != nil {
			return err
		}
	}
	_, err = c.file.Write(id[:])
	return err
}

// Close closes the file. Checks that pass later are not stored.
func (c *proofCache) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	file := c.file
	if c.file, c.stopped = nil, true; file == nil {
		return nil
	}
	return file.Close()
}
