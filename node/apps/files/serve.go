package files

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/p2p/net/gostream"

	"pyvnode/ledger"
	"pyvnode/p2p"
)

const (
	maxHTTPHeader = 4 << 10
	idleTimeout   = 10 * time.Second
	// rangeTimeout limits the request for one range, on both sides.
	rangeTimeout = time.Minute
	// checkedFor is how long an object is served to new transfers without being hashed again. The node
	// remembers that for up to maxChecked objects.
	checkedFor = time.Minute
	maxChecked = 1024
)

// serve answers other parties' requests for objects until ctx is done.
func (a *App) serve(ctx context.Context) {
	listener, err := gostream.Listen(a.host.Streams, p2p.FileProtocolID)
	if err != nil {
		a.host.Log.Error("cannot serve files", "error", err)
		return
	}

	var serving sync.RWMutex // read-locked by each request, because the ledger closes after Run returns
	mux := http.NewServeMux()
	for pattern, handle := range map[string]http.HandlerFunc{"GET /{id}": a.serveObject, "POST " + objectsPath: a.serveDocuments} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			serving.RLock()
			defer serving.RUnlock()
			if ctx.Err() != nil {
				panic(http.ErrAbortHandler)
			}
			handle(w, r)
		})
	}
	server := &http.Server{
		Handler:        mux,
		ReadTimeout:    idleTimeout,
		WriteTimeout:   rangeTimeout,
		MaxHeaderBytes: maxHTTPHeader,
		ErrorLog:       slog.NewLogLogger(a.host.Log.Handler(), slog.LevelDebug),
	}

	context.AfterFunc(ctx, func() { _ = server.Close() })
	if err := server.Serve(listener); ctx.Err() == nil {
		a.host.Log.Error("cannot serve files", "error", err)
	}

	<-ctx.Done()
	serving.Lock()
	defer serving.Unlock()
}

// serveObject sends a range of an object to its owner or a recipient. Everybody else gets the same
// answer as for a file that does not exist.
func (a *App) serveObject(w http.ResponseWriter, r *http.Request) {
	it, allowed := a.authorise(r)
	if !allowed {
		http.NotFound(w, r)
		return
	}
	if !a.upToDate() {
		http.Error(w, "this node is paused or behind", http.StatusServiceUnavailable)
		return
	}

	f, err := a.openToServe(r, it)
	if err != nil {
		a.host.Log.Warn("cannot serve a file", "file", it.id, "error", err)
		http.NotFound(w, r)
		return
	}
	defer func() { _ = f.Close() }()

	w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeContent(w, r, "", time.Time{}, f)
}

// openToServe opens an object, and checks it if a transfer begins. Otherwise a recipient would download
// a damaged copy again and again, and its holder would never learn of the damage.
func (a *App) openToServe(r *http.Request, it item) (*object, error) {
	begins := strings.HasPrefix(r.Header.Get("Range"), "bytes=0-")
	if at, _ := a.checked.Get(it.id); !begins || time.Since(at) < checkedFor {
		return a.disk.open(it.id, it.holding)
	}

	f, _, err := a.disk.openVerified(r.Context(), it)
	if err != nil {
		_, lookupErr := a.refresh(r.Context(), it.id)
		return nil, errors.Join(err, lookupErr)
	}
	a.checked.Add(it.id, time.Now())
	return f, nil
}

// authorise returns the requested file, if the node has it and the peer may have it too.
func (a *App) authorise(r *http.Request) (item, bool) {
	peer, allowed := a.peerOf(r)
	id, err := ledger.ParseHash(r.PathValue("id"))
	if !allowed || err != nil {
		return item{}, false
	}
	it, err := a.item(r.Context(), id)
	return it, err == nil && it.mayBeSentTo(peer) && !it.isDocument()
}

// peerOf returns the sender of a request, whose peer ID libp2p has authenticated. It reports whether that may fetch
// files from this node.
func (a *App) peerOf(r *http.Request) (ledger.Origin, bool) {
	peer, err := ledger.ParseOrigin(r.RemoteAddr)
	return peer, err == nil && a.mayReceive(r.Context(), peer)
}

// mayBeSentTo reports whether this node has an object, and may send it to a peer.
func (it item) mayBeSentTo(peer ledger.Origin) bool {
	return it.isTransferable() && it.isIntact() && slices.Contains(it.sources(peer), it.own)
}
