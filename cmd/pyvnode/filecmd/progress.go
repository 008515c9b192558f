package filecmd

import (
	"io"
	"sync"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
)

// progressReader shows a progress bar while it is read. It has a lock because net/http may still read
// a request's body after the response has arrived.
type progressReader struct {
	from io.Reader

	mu   sync.Mutex
	bar  *terminal.Progress // nil after stop
	done uint64             // bytes
}

// showProgress wraps a reader of size bytes, or of an unknown number if size is negative.
func showProgress(a *cli.App, what string, from io.Reader, size int64) *progressReader {
	return &progressReader{from: from, bar: a.Progress(what, "KiB", uint64(max(0, size))>>10)}
}

func (r *progressReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)

	r.mu.Lock()
	defer r.mu.Unlock()
	r.done += uint64(n)
	if r.bar != nil {
		r.bar.Set(r.done >> 10)
	}
	return n, err
}

// stop removes the bar.
func (r *progressReader) stop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.bar.Stop()
	r.bar = nil
}
