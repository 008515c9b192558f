package public

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"net/http"
	"os"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/frontend/web"
)

// downloads caches large public files on disk. A file is generated on first request and kept for a
// while. An interrupted download can be resumed.
type downloads struct {
	dir string
	background
	mu     sync.Mutex
	files  map[string]*download // by name
	making chan struct{}        // allows one file to be generated at a time
}

// background is the part of a server that runs background work.
type background interface {
	Stopping() context.Context
	Go(func())
}

// download is a cached file, possibly still being generated.
type download struct {
	path string      // empty until the file is ready
	hash ledger.Hash // of the content
	at   time.Time
	took time.Duration
	done chan struct{} // closed when it is ready; nil if it is not being made
	err  error
}

// size returns the file's size in bytes, or 0 if it is not ready.
func (m *download) size() int64 {
	info, err := os.Stat(m.path)
	if err != nil {
		return 0
	}
	return info.Size()
}

func newDownloads(b background, dir string) *downloads {
	return &downloads{background: b, dir: dir, files: map[string]*download{}, making: make(chan struct{}, 1)}
}

// errMaking tells the browser to retry because the file is still being generated.
var errMaking = &web.Refusal{Status: http.StatusServiceUnavailable, Reason: "being-made", Text: "error.making"}

// errDownloads says that too many downloads are running.
var errDownloads = &web.Refusal{Status: http.StatusServiceUnavailable, Reason: "too-many-downloads", Text: "error.downloads"}

// open opens a cached file, and returns its hash. It calls write to generate a missing or stale one.
func (d *downloads) open(ctx context.Context, name string, write func(context.Context, io.Writer) error) (*os.File, ledger.Hash, error) {
	d.mu.Lock()
	m := d.files[name]
	if m == nil {
		if !d.evict() {
			d.mu.Unlock()
			return nil, ledger.Hash{}, errDownloads
		}
		m = new(download)
		d.files[name] = m
	}
	life := min(max(downloadLife, downloadShare*m.took), time.Hour)
	missingOrStale := m.path == "" || time.Since(m.at) > life
	if m.done == nil && missingOrStale && d.Stopping().Err() == nil {
		m.done = make(chan struct{})
		d.Go(func() { d.create(name, m, write) })
	}
	done, wait := m.done, m.path == "" || m.took < countPatience
	d.mu.Unlock()
	if done != nil && wait {
		patience := time.NewTimer(countPatience)
		defer patience.Stop()
		select {
		case <-done:
		case <-patience.C:
		case <-ctx.Done():
			return nil, ledger.Hash{}, context.Cause(ctx)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case m.path != "":
		f, err := os.Open(m.path)
		return f, m.hash, err
	case m.err != nil:
		return nil, ledger.Hash{}, m.err
	}
	return nil, ledger.Hash{}, errMaking
}

// resume opens a cached file, however stale, if the request continues a download of it. Otherwise the
// file is nil.
func (d *downloads) resume(name string, r *http.Request) (*os.File, ledger.Hash) {
	d.mu.Lock()
	defer d.mu.Unlock()

	m := d.files[name]
	if m == nil || r.Header.Get("If-Range") != web.ETag(m.hash) {
		return nil, ledger.Hash{}
	}
	f, _ := os.Open(m.path) // an expired file is generated again
	return f, m.hash
}

// expire removes a cached file, so that the next request generates it again. It returns errMaking if
// the file is being generated, or is too recent for the limit that [countShare] sets. A file above
// maxExpiringBytes is kept.
func (d *downloads) expire(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	switch m := d.files[name]; {
	case m == nil || m.size() > maxExpiringBytes:
	case m.done != nil || time.Since(m.at) < countShare*m.took:
		return errMaking
	default:
		_ = os.Remove(m.path) // open files stay readable
		m.path = ""
	}
	return nil
}

// evict removes the oldest file to make room for one more, and reports whether there is room. The caller holds mu.
func (d *downloads) evict() bool {
	if len(d.files) < maxKept {
		return true
	}
	oldest := ""
	for name, m := range d.files {
		if m.done == nil && (oldest == "" || m.at.Before(d.files[oldest].at)) {
			oldest = name
		}
	}
	if oldest == "" {
		return false
	}
	_ = os.Remove(d.files[oldest].path) // open files stay readable
	delete(d.files, oldest)
	return true
}

func (d *downloads) create(name string, m *download, write func(context.Context, io.Writer) error) {
	begun := time.Now()
	var path string
	var err error
	hash := sha256.New()
	select {
	case d.making <- struct{}{}:
		path, err = d.write(func(ctx context.Context, w io.Writer) error { return write(ctx, io.MultiWriter(w, hash)) })
		<-d.making
	case <-d.Stopping().Done():
		err = context.Cause(d.Stopping())
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if m.err = err; err == nil {
		if m.path != "" {
			_ = os.Remove(m.path) // open files stay readable
		}
		m.path, m.at, m.took = path, time.Now(), time.Since(begun)
		m.hash = ledger.Hash(hash.Sum(nil))
	} else if m.path == "" {
		delete(d.files, name)
	}
	close(m.done)
	m.done = nil
}

func (d *downloads) write(write func(context.Context, io.Writer) error) (path string, err error) {
	if err := durable.MkdirAll(d.dir); err != nil {
		return "", err
	}
	f, err := os.CreateTemp(d.dir, "download-*")
	if err != nil {
		return "", err
	}
	if err := errors.Join(write(d.Stopping(), f), f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	return f.Name(), nil
}

// sendDownload responds with a file that write generates. Concurrent downloads are limited in total
// and per address.
func (s *server) sendDownload(x *web.Exchange, name, mediaType string, write func(context.Context, io.Writer) error) error {
	free, ok := s.downloadSlots.Take(x.From.String())
	if !ok {
		return errDownloads
	}
	defer free()

	f, hash := s.downloads.resume(name, x.Request)
	if f == nil {
		var err error
		if f, hash, err = s.downloads.open(x.Context(), name, write); err != nil {
			return err
		}
	}
	defer func() { _ = f.Close() }()

	x.SetFileHeaders(name, mediaType)
	x.SetExactHeaders(hash)
	http.ServeContent(x.LongAnswer(), x.Request, "", time.Time{}, f)
	return nil
}
