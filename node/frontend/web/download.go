package web

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"
)

// LongAnswer returns a writer for a response of any size. It times out only if the client stops
// reading.
func (x *Exchange) LongAnswer() http.ResponseWriter {
	if !x.server.site.Public {
		// A download from the console may keep the vault in use, so it must not stall for long.
		return steadyWriter{x.Answer, readerTimeout}
	}
	x.limitProxyBuffer()
	return DownloadWriter(x.Answer)
}

// limitProxyBuffer shrinks the send buffer of a connection from a proxy on this machine. It would
// grow to megabytes, and hide a slow visitor's progress for minutes.
func (x *Exchange) limitProxyBuffer() {
	c, ok := x.Context().Value(connectionKey{}).(*connection)
	if !ok {
		return
	}
	if tcp, ok := c.Conn.(*net.TCPConn); ok && tcp.RemoteAddr().(*net.TCPAddr).IP.IsLoopback() {
		_ = tcp.SetWriteBuffer(proxyBuffer) // the download works without it
	}
}

// DownloadWriter returns a writer that lets a response take any time, unless the visitor stalls.
func DownloadWriter(w http.ResponseWriter) http.ResponseWriter { return steadyWriter{w, stallTimeout} }

// steadyWriter renews the write deadline for each chunk of a response.
type steadyWriter struct {
	http.ResponseWriter
	timeout time.Duration
}

func (w steadyWriter) Write(p []byte) (written int, err error) {
	control := http.NewResponseController(w.ResponseWriter)
	for chunk := range slices.Chunk(p, writeChunk) {
		_ = control.SetWriteDeadline(time.Now().Add(w.timeout)) // on failure the old deadline stays
		n, err := w.ResponseWriter.Write(chunk)
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// Unwrap serves [http.ResponseController].
func (w steadyWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// SetExactHeaders describes a file by its hash, so that a client can resume or revalidate it, and
// forbids proxies to change it.
func (x *Exchange) SetExactHeaders(hash [sha256.Size]byte) {
	x.SetCacheControl("no-cache")
	h := x.Answer.Header()
	h.Set("Cache-Control", h.Get("Cache-Control")+", no-transform")
	h.Set("ETag", ETag(hash))
}

// ETag returns the strong entity tag of a file with the given hash.
func ETag(hash [sha256.Size]byte) string { return fmt.Sprintf(`"%x"`, hash) }

// StaticFile is a large file that never changes.
type StaticFile struct {
	mediaType     string
	plain, zipped func() ([]byte, [sha256.Size]byte)
}

// NewStaticFile returns a file that is compressed when a client first accepts gzip.
func NewStaticFile(mediaType, content string) *StaticFile {
	encoded := func(encode func([]byte) []byte) func() ([]byte, [sha256.Size]byte) {
		return sync.OnceValues(func() ([]byte, [sha256.Size]byte) {
			raw := encode([]byte(content))
			return raw, sha256.Sum256(raw)
		})
	}
	return &StaticFile{mediaType: mediaType, plain: encoded(bytes.Clone), zipped: encoded(Gzip)}
}

// SendStatic responds with a file, or with the requested range of it.
func (x *Exchange) SendStatic(f *StaticFile) {
	h := x.Answer.Header()
	encoding := f.plain
	if x.takesGzip() {
		encoding = f.zipped
		h.Set("Content-Encoding", "gzip")
	}
	content, hash := encoding()

	h.Set("Content-Type", f.mediaType)
	h.Set("Vary", "Accept-Encoding")
	x.SetExactHeaders(hash)
	http.ServeContent(sizedAnswer{x.LongAnswer(), len(content)}, x.Request, "", time.Time{}, bytes.NewReader(content))
}

// sizedAnswer adds the Content-Length that [http.ServeContent] omits for encoded content. Only a response
// with the whole content gets it: a refused precondition has no body.
type sizedAnswer struct {
	http.ResponseWriter
	size int
}

func (a sizedAnswer) WriteHeader(status int) {
	switch status {
	case http.StatusOK:
		a.Header().Set("Content-Length", strconv.Itoa(a.size))
	case http.StatusPreconditionFailed:
		a.Header().Del("Content-Encoding")
		a.Header().Del("Content-Type")
	}
	a.ResponseWriter.WriteHeader(status)
}
