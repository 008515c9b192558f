package localapi

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	ds "github.com/ipfs/go-datastore"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/legacy/replicate"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/inflight"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/p2p/netstatus"
)

// Limits of the API. Records and files are limited by [records.Lines] and package ledger.
const (
	maxHeader  = 32 << 10
	maxBody    = 64 << 10 // non-streaming requests
	maxStreams = 64       // concurrent streams, including open snapshots
	maxKeys    = 256      // per request
	maxPage    = 1 << 20  // bytes of pairs per response

	// timeout is the time limit of a non-streaming request.
	timeout = 30 * time.Second
	// streamTimeout ends a stream whose client has stopped reading.
	streamTimeout = time.Minute
	// grace is the time that requests in flight get to finish at shutdown.
	grace = 10 * time.Second
)

// moreHeader is set on a response if more pairs follow.
const moreHeader = "Pyvnode-More"

// importLine reports the progress or the end of an import.
type importLine struct {
	Progress intake.ImportProgress `json:"progress"`
	Summary  intake.EntrySummary   `json:"summary"` // set only in the last line
	Error    *wireError            `json:"error,omitempty"`
	End      bool                  `json:"end,omitempty"`
}

type snapshotLine struct {
	ID string `json:"id"`
}

// Options provide the services that a server exposes.
type Options struct {
	Version     string         // the program's version
	Writer      *intake.Writer // writes as the operator, the only user who can reach the server
	Importer    *intake.Importer
	Vouching    records.Vouching
	Services    []Service          // those whose operations are served
	Files       *files.Service     // for streaming their content; nil if not offered
	Ledger      *ledgerapi.Service // nil if not offered
	Snapshot    func() (store.Snapshot, error)
	Status      func() health.Status
	Peers       func() []health.Peer
	Holdings    func(context.Context, *health.Status) *health.Holdings
	Links       func() []netstatus.LinkInfo
	Replication func(context.Context) ([]replicate.HostInfo, error)
	Levels      *settings.Levels
	// WebLogin creates a one-time login code for the console. It is nil if there is no console.
	WebLogin func(ctx context.Context, user string) (*health.WebLogin, error)
	// Welcome returns the setup link for the first administrator, or "" if there already is one.
	Welcome func() string
	// Stopping, if not nil, reports whether the node has begun to shut down.
	Stopping func() bool
	// Receipts returns the receipts of a network of the chain. The zero ID means the current one.
	Receipts func(network ledger.Hash) records.Receipts
	// EarliestReceipts is like Receipts, with the cosignatures that prove the earliest time.
	EarliestReceipts func(network ledger.Hash) records.Receipts
	Data             string // the data directory, which has the journal
	// Budget bounds the memory of large requests. If it is nil, the server has one of its own.
	Budget *inflight.Budget
	// Count, if not nil, is called after each request, for metrics.
	Count func(route string, status int)
	Log   *slog.Logger
	// ConfirmOnlyCopy ends the wait for peers after a start.
	ConfirmOnlyCopy func(ctx context.Context, observersAsked bool) error
	SyncState       func(ctx context.Context, began time.Time) (health.SyncState, error)
	Connect         func([]peer.AddrInfo) // dials peers in the background
	Stop            func()                // asks the node to shut down, without waiting
}

// Server serves the local API.
type Server struct {
	o       Options
	log     *slog.Logger
	server  *http.Server
	answers *inflight.Queue
	streams chan struct{} // semaphore for streams
	active  atomic.Int64  // requests in flight

	stopping context.Context // cancelled at shutdown, to end streams
	stop     context.CancelFunc

	mu        sync.Mutex
	snapshots map[string]*heldSnapshot
}

// NewServer returns a server that does not listen yet.
func NewServer(o Options) *Server {
	if o.Budget == nil {
		o.Budget = inflight.NewBudget()
	}
	s := &Server{
		o: o, log: o.Log,
		answers:   o.Budget.NewQueue(),
		streams:   make(chan struct{}, maxStreams),
		snapshots: map[string]*heldSnapshot{},
	}
	s.stopping, s.stop = context.WithCancel(context.Background())
	s.server = &http.Server{
		Handler:           s.routes(),
		ReadHeaderTimeout: timeout,
		ReadTimeout:       timeout,
		WriteTimeout:      timeout,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    maxHeader,
		ErrorLog:          problem.HTTPErrorLog(s.log),
	}
	return s
}

// Serve serves requests until Shutdown is called, and then returns nil.
func (s *Server) Serve(l net.Listener) error {
	if err := s.server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("local API: %w", err)
	}
	return nil
}

// Shutdown stops accepting requests and drains those in flight. Record streams receive the outcomes
// of the records already sent, imports stop after their current batches, and snapshots are
// released.
func (s *Server) Shutdown() error {
	s.stop()
	ctx, cancel := context.WithTimeout(context.Background(), grace)
	defer cancel()
	err := s.server.Shutdown(ctx)
	if err != nil && s.active.Load() == 0 {
		err = s.server.Close() // only idle connections remain
	} else if err != nil {
		err = errors.Join(fmt.Errorf("local API: requests in flight were aborted: %w", err), s.server.Close())
	}
	for range cap(s.streams) { // acquiring every slot waits until no stream uses the ledger
		s.streams <- struct{}{}
	}
	return err
}

func (s *Server) routes() http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		_, route, _ := strings.Cut(pattern, " ")
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			s.active.Add(1)
			defer s.active.Add(-1)
			w.Header().Set(versionHeader, s.o.Version)
			answer := &statusWriter{ResponseWriter: w, status: http.StatusOK}
			if err := h(answer, r); err != nil {
				s.log.Debug("request failed", "route", route, "error", err)
				answer.fail(statusOf(err), err)
			}
			if s.o.Count != nil {
				s.o.Count(route, answer.status)
			}
		})
	}
	get := func(route string, value func() any) {
		handle("GET "+route, func(w http.ResponseWriter, _ *http.Request) error { return reply(w, value()) })
	}
	get("/v1/status", func() any { return s.o.Status() })
	get("/v1/holdings", func() any { return s.o.Holdings(context.Background(), new(s.o.Status())) })
	get("/v1/peers", func() any { return append([]health.Peer{}, s.o.Peers()...) })
	get("/v1/links", func() any { return append([]netstatus.LinkInfo{}, s.o.Links()...) })
	get("/v1/levels", func() any { return s.o.Levels.Levels() })
	handle("GET /v1/replication", func(w http.ResponseWriter, r *http.Request) error {
		hosts, err := s.o.Replication(r.Context())
		if err != nil {
			return err
		}
		return reply(w, hosts)
	})
	handle("PUT /v1/levels", s.setLevels)
	handle("POST "+onlyCopyPath, s.confirmOnlyCopy)
	handle("POST "+stopPath, s.stopNode)
	handle("POST "+connectPath, s.connect)
	get(outOfTouchPath, func() any { return s.o.Ledger.OutOfTouch() })
	handle("GET "+syncPath, s.syncState)
	handle("GET /v1/web/welcome", s.welcome)
	handle("POST /v1/web/login", s.webLogin)
	handle("POST "+recordsPath, s.putRecords)
	handle("POST "+conditionalPath, s.putRecords)
	handle("POST "+privatePath, s.putPrivate)
	handle("POST /v1/standings", s.standings)
	handle("POST /v1/await", s.await)
	handle("POST /v1/receipts", s.receipt)
	handle("POST /v1/entries", s.importEntries)
	handle("POST /v1/snapshots", s.holdSnapshot)
	handle("GET /v1/snapshots/{id}/value", s.value)
	handle("POST /v1/snapshots/{id}/values", s.values)
	handle("GET /v1/snapshots/{id}/pairs", s.pairs)
	if s.o.Files != nil {
		handle("POST "+uploadPath, s.uploadFile)
		handle("POST "+importPath, s.importFile)
		handle("GET "+downloadPath, s.downloadFile)
	}
	for _, service := range s.o.Services {
		for _, op := range service.operations {
			if op.Socket != "" {
				handle("POST "+op.Socket, s.rpcHandler(service, op))
			}
		}
	}
	return mux
}

// statusWriter records a response's status and whether it has started.
type statusWriter struct {
	http.ResponseWriter
	status int
	begun  bool
}

func (w *statusWriter) WriteHeader(status int) {
	w.status, w.begun = status, true
	w.ResponseWriter.WriteHeader(status)
}

func (w *statusWriter) Write(b []byte) (int, error) {
	w.begun = true
	return w.ResponseWriter.Write(b)
}

// Unwrap is for [http.ResponseController].
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *statusWriter) fail(status int, err error) {
	if w.begun {
		return // the client sees a truncated stream
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(carry(err)) // fails only if the client has disconnected
}

func statusOf(err error) int {
	switch {
	case errors.Is(err, problem.ErrBusy), errors.Is(err, problem.ErrStopping):
		return http.StatusServiceUnavailable
	case errors.Is(err, store.ErrNotFound):
		return http.StatusNotFound
	case errors.As(err, new(*settings.LevelError)), errors.As(err, new(*requestError)):
		return http.StatusBadRequest
	}
	return http.StatusInternalServerError
}

// requestError marks a malformed request.
type requestError struct{ error }

func reply(w http.ResponseWriter, value any) error {
	w.Header().Set("Content-Type", "application/json")
	return newEncoder(w).Encode(value)
}

// newEncoder returns a JSON encoder that keeps the bytes of applications' documents.
func newEncoder(w io.Writer) *json.Encoder {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder
}

func (s *Server) setLevels(w http.ResponseWriter, r *http.Request) error {
	var texts []string
	if err := readJSON(w, r, maxBody, &texts); err != nil {
		return &requestError{err}
	}
	if err := operations.SetLogLevels.Do(r.Context(), s.caller(r), s.o.Levels, texts); err != nil {
		return err
	}
	s.log.Info("log levels set", "levels", texts)
	return reply(w, s.o.Levels.Levels())
}

// welcome tells a command where to open the console. The socket outlives the console during a shutdown,
// so it refuses then: the command would otherwise report success for a console that is gone.
func (s *Server) welcome(w http.ResponseWriter, _ *http.Request) error {
	if s.o.Stopping != nil && s.o.Stopping() {
		return problem.ErrStopping
	}
	return reply(w, s.o.Welcome())
}

func (s *Server) webLogin(w http.ResponseWriter, r *http.Request) error {
	var user string
	if err := readJSON(w, r, maxBody, &user); err != nil {
		return &requestError{err}
	}
	if s.o.WebLogin == nil {
		return problem.ErrNoConsole
	}
	login, err := operations.MakeLoginCode.Run(r.Context(), s.caller(r), s.o.WebLogin, user)
	if err != nil {
		return err
	}
	return reply(w, login)
}

// stream is a long-lived, full-duplex request with a response in JSON lines.
type stream struct {
	ctx  context.Context // cancelled when the client disconnects or the node stops
	rc   *http.ResponseController
	enc  *json.Encoder
	body io.Reader
}

// stream starts a streaming response. The caller must call end.
func (s *Server) stream(w http.ResponseWriter, r *http.Request) (out *stream, end func(), err error) {
	select {
	case s.streams <- struct{}{}:
	default:
		return nil, nil, problem.ErrBusy
	}
	ctx, cancel := context.WithCancelCause(r.Context())
	unlink := context.AfterFunc(s.stopping, func() { cancel(problem.ErrStopping) })
	out = &stream{ctx: ctx, rc: http.NewResponseController(w), enc: newEncoder(w), body: r.Body}
	end = func() {
		// Drain the request briefly, so that the client reads the last line instead of a connection
		// reset.
		_ = out.rc.SetReadDeadline(time.Now().Add(time.Second))
		_, _ = io.Copy(io.Discard, r.Body)
		unlink()
		cancel(nil)
		<-s.streams
	}
	_ = out.rc.EnableFullDuplex() // not needed for HTTP/2
	err = errors.Join(out.rc.SetReadDeadline(time.Time{}), out.rc.SetWriteDeadline(time.Now().Add(streamTimeout)))
	if err == nil {
		w.Header().Set("Content-Type", "application/x-ndjson")
		w.WriteHeader(http.StatusOK)
		err = out.rc.Flush()
	}
	if err != nil {
		end()
		return nil, nil, err
	}
	return out, end, nil
}

// send writes and flushes one JSON line.
func (s *stream) send(line any) error {
	if err := s.rc.SetWriteDeadline(time.Now().Add(streamTimeout)); err != nil {
		return err
	}
	if err := s.enc.Encode(line); err != nil {
		return err
	}
	return s.rc.Flush()
}

func (s *Server) importEntries(w http.ResponseWriter, r *http.Request) error {
	out, end, err := s.stream(w, r)
	if err != nil {
		return err
	}
	defer end()
	const often = 100 * time.Millisecond
	last := time.Now()
	sum, err := s.o.Importer.ImportEntries(out.ctx, out.body, func(p intake.ImportProgress) {
		if now := time.Now(); now.Sub(last) >= often {
			last = now
			_ = out.send(importLine{Progress: p}) // a disconnected client is detected at the end
		}
	})
	return errors.Join(err, out.send(importLine{End: true, Summary: sum, Error: carry(err)}))
}

// heldSnapshot is a snapshot kept open for a client.
type heldSnapshot struct {
	store.Snapshot
	reading sync.RWMutex // read-locked while in use, write-locked to close
	closed  bool
}

func (s *Server) holdSnapshot(w http.ResponseWriter, r *http.Request) (err error) {
	snapshot, err := s.o.Snapshot()
	if err != nil {
		return err
	}
	out, end, err := s.stream(w, r)
	if err != nil {
		return errors.Join(err, snapshot.Close())
	}
	defer end()
	held, id := &heldSnapshot{Snapshot: snapshot}, rand.Text()
	s.mu.Lock()
	s.snapshots[id] = held
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		delete(s.snapshots, id)
		s.mu.Unlock()
		held.reading.Lock()
		defer held.reading.Unlock()
		held.closed = true
		err = errors.Join(err, held.Close())
	}()
	if err := out.send(snapshotLine{ID: id}); err != nil {
		return err
	}
	<-out.ctx.Done()
	return nil
}

// withSnapshot calls do with the snapshot named in the request, keeping it open for the duration.
func (s *Server) withSnapshot(r *http.Request, do func(store.Reader) error) error {
	s.mu.Lock()
	held := s.snapshots[r.PathValue("id")]
	s.mu.Unlock()
	if held == nil {
		return fmt.Errorf("snapshot: %w", store.ErrNotFound)
	}
	held.reading.RLock()
	defer held.reading.RUnlock()
	if held.closed {
		return fmt.Errorf("snapshot: %w", store.ErrNotFound)
	}
	return do(held)
}

func (s *Server) value(w http.ResponseWriter, r *http.Request) error {
	text, err := queryKey(r, "key")
	if err != nil {
		return err
	}
	key, err := datastoreKey(text)
	if err != nil {
		return err
	}
	return s.withSnapshot(r, func(held store.Reader) error {
		value, err := held.Get(r.Context(), key)
		if errors.Is(err, ds.ErrNotFound) {
			w.WriteHeader(http.StatusNoContent)
			return nil
		}
		if err != nil {
			return err
		}
		_, err = w.Write(value)
		return err
	})
}

func (s *Server) values(w http.ResponseWriter, r *http.Request) error {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
	if err != nil {
		return &requestError{err}
	}
	var keys []ds.Key
	for len(body) > 0 && len(keys) <= maxKeys {
		var text []byte
		if text, body, err = cutText(body); err != nil {
			return &requestError{err}
		}
		key, err := datastoreKey(string(text))
		if err != nil {
			return err
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 || len(keys) > maxKeys {
		return &requestError{fmt.Errorf("want 1 to %d keys", maxKeys)}
	}
	return s.withSnapshot(r, func(held store.Reader) error {
		var page []byte
		for _, key := range keys {
			value, err := held.Get(r.Context(), key)
			if err != nil && !errors.Is(err, ds.ErrNotFound) {
				return err
			}
			if page = appendValue(page, value, err == nil); len(page) >= maxPage {
				break
			}
		}
		_, err := w.Write(page)
		return err
	})
}

// pageBuffers keeps an export or an audit from making the node collect garbage all the time.
var pageBuffers = sync.Pool{New: func() any { return new([]byte) }}

func (s *Server) pairs(w http.ResponseWriter, r *http.Request) error {
	lower, err := queryKey(r, "lower")
	if err != nil {
		return err
	}
	upper, err := queryKey(r, "upper")
	if err != nil {
		return err
	}
	limit, err := strconv.Atoi(r.URL.Query().Get("bytes"))
	if err != nil || limit < 1 || limit > maxPage {
		return &requestError{fmt.Errorf("bytes is not a number from 1 to %d", maxPage)}
	}
	return s.withSnapshot(r, func(held store.Reader) error {
		buffer := pageBuffers.Get().(*[]byte)
		defer pageBuffers.Put(buffer)
		page := (*buffer)[:0]
		for pair, err := range held.Scan(r.Context(), lower, upper) {
			if err != nil {
				return err
			}
			if len(page) >= limit {
				w.Header().Set(moreHeader, "true")
				break
			}
			page = appendPair(page, pair)
		}
		*buffer = page
		w.Header().Set("Content-Length", strconv.Itoa(len(page)))
		_, err := w.Write(page)
		return err
	})
}

// datastoreKey validates a key, since go-datastore panics on invalid ones.
func datastoreKey(text string) (ds.Key, error) {
	hasTrailingSlash := text != "/" && strings.HasSuffix(text, "/")
	if !strings.HasPrefix(text, "/") || hasTrailingSlash {
		return ds.Key{}, &requestError{fmt.Errorf("%q is not a key", record.Shorten(text))}
	}
	return ds.RawKey(text), nil
}

// queryKey decodes a hex-encoded key or range bound from a query parameter.
func queryKey(r *http.Request, name string) (string, error) {
	key, err := hex.DecodeString(r.URL.Query().Get(name))
	if err == nil && len(key) == 0 {
		err = errors.New("empty")
	}
	if err != nil {
		return "", &requestError{fmt.Errorf("%s: %w", name, err)}
	}
	return string(key), nil
}

// appendText appends text, prefixed with its length as a uvarint.
func appendText(dst, text []byte) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(text))), text...)
}

// errTruncated indicates a truncated value in a request or response.
var errTruncated = errors.New("local API: truncated message")

// cutText reads what appendText wrote.
func cutText(from []byte) (text, rest []byte, err error) {
	n, size := binary.Uvarint(from)
	if size <= 0 || n > uint64(len(from)-size) {
		return nil, nil, errTruncated
	}
	return from[size : size+int(n) : size+int(n)], from[size+int(n):], nil
}

// appendPair appends a length-prefixed key and value.
func appendPair(dst []byte, p store.Pair) []byte {
	return appendText(appendText(dst, p.Key), p.Value)
}

// cutPair reads what appendPair wrote.
func cutPair(page []byte) (p store.Pair, rest []byte, err error) {
	if p.Key, rest, err = cutText(page); err == nil {
		p.Value, rest, err = cutText(rest)
	}
	return p, rest, err
}

// appendValue appends 1 and the length-prefixed value, or 0 if it was not found.
func appendValue(dst, value []byte, found bool) []byte {
	if !found {
		return append(dst, 0)
	}
	return appendText(append(dst, 1), value)
}

// cutValue reads what appendValue wrote. value is nil if it was not found.
func cutValue(page []byte) (value, rest []byte, err error) {
	switch {
	case len(page) > 0 && page[0] == 0:
		return nil, page[1:], nil
	case len(page) > 0 && page[0] == 1:
		return cutText(page[1:])
	}
	return nil, nil, errTruncated
}
