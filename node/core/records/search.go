package records

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// MaxHits is the maximum number of search results.
const MaxHits = 1000

// Search is the state of a case-insensitive background search through all records. It scans one
// kind after another, newest first.
type Search struct {
	Text  string    `json:"text"`
	Kind  string    `json:"kind,omitempty"` // empty for all
	Begun time.Time `json:"begun"`
	Done  uint64    `json:"done"` // entries scanned
	Total uint64    `json:"total"`
	// Private counts the private records among those scanned. Their documents are not searched, because every user
	// sees the results.
	Private uint64   `json:"private,omitempty"`
	Under   bool     `json:"under_way"`
	Full    bool     `json:"full,omitempty"` // stopped at MaxHits results; there may be more
	Error   string   `json:"error,omitempty"`
	Hits    []Listed `json:"hits"`
}

// Searches runs a node's searches, one at a time. It is safe for concurrent use.
type Searches struct {
	r *Reader

	mu   sync.Mutex
	is   *Search // the running or most recent search
	stop context.CancelFunc
	done chan struct{}
}

// NewSearches returns a Searches that reads from r.
func NewSearches(r *Reader) *Searches { return &Searches{r: r} }

// ErrSearching indicates that a search is already running.
var ErrSearching = problem.New(problem.ClassFailure, "searching", "a search is under way already", "wait until it has ended, or stop it")

// Begin starts a search, which stops if ctx is cancelled. The error is [ErrSearching], a
// [*problem.Problem], or comes from the store.
func (s *Searches) Begin(ctx context.Context, text, kind string) error {
	const longest = 256 // bytes
	text = strings.TrimSpace(text)
	if text == "" || len(text) > longest {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "the search text is empty or longer than 256 bytes", Hint: ""}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.is != nil && s.is.Under {
		return ErrSearching
	}
	l := Listing{Kind: kind, Order: ByArrival, Reverse: true}
	is := &Search{Text: text, Kind: kind, Begun: time.Now().UTC(), Under: true, Hits: []Listed{}}
	kinds, err := l.kinds(ctx, s.r)
	if err != nil {
		return err
	}
	if is.Total, err = Count(ctx, s.r, kinds...); err != nil {
		return err
	}

	ctx, s.stop = context.WithCancel(ctx)
	s.is, s.done = is, make(chan struct{})
	go s.run(ctx, is, l, s.done)
	return nil
}

func (s *Searches) run(ctx context.Context, is *Search, l Listing, done chan struct{}) {
	defer close(done)
	text := strings.ToLower(is.Text)
	var failed error
	for e, err := range s.r.list(ctx, l) {
		if err != nil {
			failed = err
			break
		}
		var hits []Listed
		if r, err := record.Parse(e.Record); err == nil && mentions(r.Payload(), text) {
			hits = []Listed{s.r.listed(ctx, e)}
			if failed = s.r.addRoutes(ctx, hits); failed != nil {
				break
			}
		}
		isPrivate := s.r.RecipientsOf(ctx, e) != nil
		s.mu.Lock()
		is.Done++
		if isPrivate {
			is.Private++
		}
		is.Hits = append(is.Hits, hits...)
		is.Full = len(is.Hits) == MaxHits
		s.mu.Unlock()
		if is.Full {
			break
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	is.Under = false
	if failed != nil && !errors.Is(failed, context.Canceled) {
		is.Error = problem.MessageOf(failed)
	}
}

// mentions reports whether v or any nested value contains text, which must be in lower case.
func mentions(v record.Value, text string) bool {
	switch v := v.(type) {
	case record.Text:
		return strings.Contains(strings.ToLower(string(v)), text)
	case record.Bytes:
		return strings.Contains(strings.ToLower(string(v)), text)
	case record.List:
		return slices.ContainsFunc(v, func(in record.Value) bool { return mentions(in, text) })
	case record.Tuple:
		return mentions(record.List(v), text)
	case *record.Dict:
		for key, in := range v.All() {
			if mentions(key, text) || mentions(in, text) {
				return true
			}
		}
	}
	return false
}

// Newest returns the running or most recent search. ok is false if there has been none.
func (s *Searches) Newest() (is Search, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.is == nil {
		return is, false
	}
	is = *s.is
	is.Hits = slices.Clone(is.Hits)
	return is, true
}

// Stop cancels any running search and waits for it to finish.
func (s *Searches) Stop() {
	s.mu.Lock()
	stop, done := s.stop, s.done
	s.mu.Unlock()
	if stop != nil {
		stop()
		<-done
	}
}
