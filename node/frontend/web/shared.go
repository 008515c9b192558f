package web

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"
)

// sharedAnswers caches responses that are the same for everyone. Each is rendered at most once per
// sharedLife and supports conditional requests (ETag).
type sharedAnswers struct {
	mu     sync.Mutex
	byPath map[string]*sharedAnswer // by scope, host, language and path
}

// sharedAnswer is a cached response. It is created before rendering, so that concurrent requests
// can wait for it.
type sharedAnswer struct {
	mu     sync.Mutex // held while rendering
	at     time.Time
	status int
	header http.Header
	tag    string
	plain  []byte
	zipped []byte // nil until a client accepts gzip
}

// answerRecorder stores an answer instead of sending it.
type answerRecorder struct {
	sharedAnswer
	body bytes.Buffer
}

func (r *answerRecorder) Header() http.Header         { return r.header }
func (r *answerRecorder) Write(b []byte) (int, error) { return r.body.Write(b) }
func (r *answerRecorder) WriteHeader(status int)      { r.status = status }

// find returns the entry of a path. To keep memory bounded, it removes expired entries, and beyond maxShared it returns
// one that is not stored.
func (s *sharedAnswers) find(path string) *sharedAnswer {
	s.mu.Lock()
	defer s.mu.Unlock()
	k := s.byPath[path]
	if k != nil {
		return k
	}
	k = new(sharedAnswer)
	if len(s.byPath) >= maxShared {
		for path, old := range s.byPath {
			if old.mu.TryLock() {
				if time.Since(old.at) > sharedLife {
					delete(s.byPath, path)
				}
				old.mu.Unlock()
			}
		}
	}
	if len(s.byPath) < maxShared {
		s.byPath[path] = k
	}
	return k
}

// sendShared sends the cached response, rendering it first if it is stale.
func (x *Exchange) sendShared() error {
	k := x.server.shared.find(x.Scope + "\n" + x.visitedHost() + " " + x.Language + x.URL.Path) // links depend on the host
	k.mu.Lock()
	unlock := sync.OnceFunc(k.mu.Unlock)
	defer unlock() // also after a panic
	if time.Since(k.at) > sharedLife {
		r := &answerRecorder{sharedAnswer: sharedAnswer{status: http.StatusOK, header: http.Header{}}}
		w := x.Answer
		x.Answer = r
		err := x.route.Handle(x)
		x.Answer = w
		if err != nil {
			return err
		}
		sum := sha256.Sum256(r.body.Bytes())
		if tag := `W/"` + hex.EncodeToString(sum[:12]) + `"`; tag != k.tag {
			k.tag, k.plain, k.zipped = tag, r.body.Bytes(), nil
		}
		k.at, k.status, k.header = time.Now(), r.status, r.header
	}
	zips := x.takesGzip()
	if zips && k.zipped == nil {
		k.zipped = Gzip(k.plain)
	}
	status, header, tag, body := k.status, k.header, k.tag, k.plain
	if zips {
		body = k.zipped
	}
	unlock() // so that a slow reader does not block others
	h := x.Answer.Header()
	maps.Copy(h, header)
	x.SetCacheControl("no-cache") // browsers may keep it, but must ask whether it changed
	h.Set("Vary", "Accept-Encoding")
	h.Set("ETag", tag)
	if status == http.StatusOK && strings.Contains(x.Request.Header.Get("If-None-Match"), tag) {
		x.Answer.WriteHeader(http.StatusNotModified)
		return nil
	}
	if zips {
		h.Set("Content-Encoding", "gzip")
	}
	x.Answer.WriteHeader(status)
	_, _ = x.Answer.Write(body) // the client may be gone
	return nil
}
