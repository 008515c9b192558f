package records

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Earlier is the final ledger of a network that a successor has replaced. Every reader of records,
// ballots and books reaches earlier ledgers through [Reader.History].
type Earlier struct {
	*Reader
	Data string // its data directory
	// Terms are those of the handover that ended the network, or nil if its successor is uncertified.
	Terms *handover.Terms

	// The ledger never changes, so all readers share one count of it.
	Counted *livecount.Ledger
	shared  sync.Map // see [Shared]

	dropped droppedCache
}

// newEarlier marks r as the final ledger of its network.
func newEarlier(r *Reader, data string, terms *handover.Terms) *Earlier {
	own, _ := r.Own()
	counted := livecount.New(r.s, own)
	if terms != nil {
		counted.Finalize()
	}
	r.ended = r.Genesis().Network()
	r.VouchedBy(onDemand(counted))
	return &Earlier{Reader: r, Data: data, Terms: terms, Counted: counted}
}

// Shared returns the one value of type T that belongs to e, and builds it on first use. Applications
// keep their counts of the ledger there.
func Shared[T any](e *Earlier, build func() *T) *T {
	get, _ := e.shared.LoadOrStore(reflect.TypeFor[T](), sync.OnceValue(build))
	return get.(func() *T)()
}

// Certified reports whether a quorum of the network's parties signed its successor.
func (e *Earlier) Certified() bool { return e.Terms != nil }

// replacedKeys returns the new key of each key that a certified successor has replaced.
func (e *Earlier) replacedKeys() map[ledger.Origin]ledger.Origin {
	if e.Terms == nil {
		return nil
	}
	return e.Terms.Keys
}

// EarlierCache is the database cache size for each earlier ledger, in bytes. It is small because a
// chain can be long.
const EarlierCache = 4 << 20

// Source provides the earlier networks of a data directory or an entry file.
type Source interface {
	// Chain returns the handovers that lead to the reader's network.
	Chain() (*handover.Chain, error)
	// Open opens an earlier ledger that passes [CheckFinal], and returns it with its data directory.
	// The ledger must stay open as long as the reader is used.
	Open(context.Context, *ledger.Predecessor) (s *store.Store, data string, err error)
}

// MissingError reports that the ledger of an earlier network is not available. The ledgers before it
// are then not read either.
type MissingError struct {
	ledger.Predecessor
	Certified bool // its parties signed its successor
	Cause     error
}

func (e *MissingError) Error() string {
	return fmt.Sprintf("the ledger of the earlier network %s is not available: %v", e.Network.Short(), e.Cause)
}

// past holds the ledgers before a reader's own. They are opened on first use, because many commands
// never need them.
type past struct {
	source Source
	once   sync.Once

	before  *Earlier        // nil if it is missing
	ledgers []*Reader       // oldest first, ending with the reader itself
	stores  []store.Earlier // oldest first, without the reader's own
	missing *MissingError
	names   *PartyNames // nil if a ledger is missing
}

// Link extends r to the earlier networks in source. Call it before r or its store is used.
func (r *Reader) Link(source Source) {
	if r.Genesis().Predecessor == nil {
		return
	}
	r.past = &past{source: source}
	store.SetEarlier(r.s, func(ctx context.Context) []store.Earlier { return r.loadPast(ctx).stores })
}

func (r *Reader) loadPast(ctx context.Context) *past {
	p := r.past
	if p == nil {
		return &past{ledgers: []*Reader{r}}
	}

	p.once.Do(func() {
		ctx := context.WithoutCancel(ctx) // the result is shared with other callers
		p.before, p.missing = r.openPredecessor(ctx)
		if p.before != nil {
			older := p.before.loadPast(ctx)
			own, _ := p.before.Own()
			p.ledgers = slices.Clone(older.ledgers)
			p.stores = append(slices.Clone(older.stores), store.Earlier{Store: p.before.s, Own: own})
			p.missing = older.missing
			p.names = p.before.PartyNames(ctx).After(r.Genesis(), p.before.replacedKeys())
		}
		p.ledgers = append(p.ledgers, r)
	})
	return p
}

// openPredecessor opens the ledger before r, and checks it against r's genesis document.
func (r *Reader) openPredecessor(ctx context.Context) (*Earlier, *MissingError) {
	g := r.Genesis()
	chain, err := r.past.source.Chain()
	certified := err == nil && chain.Certifies(g.Network())
	missing := func(cause error) *MissingError {
		return &MissingError{Predecessor: *g.Predecessor, Certified: certified, Cause: cause}
	}
	if err != nil {
		return nil, missing(err)
	}

	s, data, err := r.past.source.Open(ctx, g.Predecessor)
	if err != nil {
		return nil, missing(err)
	}

	before := NewReader(s, r.own)
	var terms *handover.Terms
	if certified {
		if terms, err = livehandover.TermsInForce(ctx, s, g); err != nil {
			return nil, missing(err)
		}
		for old, next := range terms.Keys {
			if r.own != nil && next == *r.own {
				before.own = &old
			}
		}
	}

	before.party = earlierKey(r.party, s.Genesis(), g, terms)

	before.Link(r.past.source)
	e := newEarlier(before, data, terms)
	if r.counting != nil {
		e.ShowCounting(*r.counting)
	}
	return e, nil
}

// PartyKey returns the key with which this node's party wrote in r's network. Unlike [Reader.Own], it
// goes by the party's name where a successor is uncertified. A name proves nothing, so the result
// must not grant rights.
func (r *Reader) PartyKey() ledger.Origin { return r.party }

// earlierKey maps a party's key in the network next to its key in the preceding network, before.
// terms is nil if next is uncertified.
func earlierKey(key ledger.Origin, before, next *ledger.Genesis, terms *handover.Terms) ledger.Origin {
	replaced := KeysByName(before, next)
	if terms != nil {
		replaced = terms.Keys
	}
	for from, to := range replaced {
		if to == key {
			return from
		}
	}
	return key
}

// KeysByName maps each key that next has dropped to the new key with the same party name.
func KeysByName(before, next *ledger.Genesis) map[ledger.Origin]ledger.Origin {
	keys := map[ledger.Origin]ledger.Origin{}
	for from, name := range before.Parties {
		if to, err := next.Parties.Parse(name); err == nil && !next.Names(from) && !before.Names(to) {
			keys[from] = to
		}
	}
	return keys
}

// CheckFinal returns an error unless s is the ledger that a successor network names.
func CheckFinal(s *store.Store, want *ledger.Predecessor) error {
	if digest := s.Held().Digest; s.Genesis().Network() != want.Network || digest != want.Digest {
		return problem.Refuse(problem.ClassBad, "wrong-digest", "get the final ledger from one of the parties",
			"this copy of network %s has the digest %s, but its successor names %s",
			want.Network.Short(), digest.Beside(want.Digest), want.Digest.Beside(digest))
	}
	return nil
}

// Fingerprint returns the ID that people compare and give to verifiers. It is that of the earliest network
// from which only certified handovers lead to r's, and so survives approved changes of parties.
func (r *Reader) Fingerprint() ledger.Hash {
	own := r.Genesis().Network()
	chain, err := r.Chain()
	if err != nil || chain.Index(own) < 0 { // audits report a damaged chain
		return own
	}
	return chain.Root(chain.Index(own)).Network()
}

// Chain returns the handovers that lead to r's network.
func (r *Reader) Chain() (*handover.Chain, error) {
	if r.past == nil {
		return handover.NewChain(r.Genesis()), nil
	}
	return r.past.source.Chain()
}

// Ledgers returns a reader for each available network, oldest first and ending with r. The caller
// must not modify the slice.
func (r *Reader) Ledgers(ctx context.Context) []*Reader { return r.loadPast(ctx).ledgers }

// Missing describes the newest earlier ledger that r lacks. It returns nil if r has them all.
func (r *Reader) Missing(ctx context.Context) *MissingError { return r.loadPast(ctx).missing }

// History yields the ledgers before r, newest first. It stops at one that this node lacks.
func (r *Reader) History(ctx context.Context) iter.Seq[*Earlier] {
	return func(yield func(*Earlier) bool) {
		for e := r.loadPast(ctx).before; e != nil; e = e.loadPast(ctx).before {
			if !yield(e) {
				return
			}
		}
	}
}

// Locate looks something up in the chain. It calls find with nil for r's own network, and then with
// each earlier ledger, newest first, until find returns anything but a [problem.ClassNotFound] refusal.
// If no network has it, Locate returns the first refusal, with a hint if a ledger is missing.
func Locate[T any](ctx context.Context, r *Reader, find func(*Earlier) (T, error)) (T, error) {
	result, err := find(nil)
	first := notFound(err)
	if first == nil {
		return result, err
	}
	for e := range r.History(ctx) {
		if found, err := find(e); notFound(err) == nil {
			return found, err
		}
	}

	if missing := r.Missing(ctx); missing != nil {
		explained := *first
		explained.Hint = "it may be in the earlier network " + missing.Network.Short() + ", whose ledger this copy lacks"
		err = &explained
	}
	return result, err
}

func notFound(err error) *problem.RefusedError {
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Class == problem.ClassNotFound {
		return refused
	}
	return nil
}

// Ended returns the ID of r's network if r is an earlier ledger, and zero otherwise.
func (r *Reader) Ended() ledger.Hash { return r.ended }

// InNetwork returns the reader of the earlier network with the given ID, or r if there is none.
func (r *Reader) InNetwork(ctx context.Context, network ledger.Hash) *Reader {
	if !network.IsZero() && network != r.Genesis().Network() {
		for e := range r.History(ctx) {
			if e.Genesis().Network() == network {
				return e.Reader
			}
		}
	}
	return r
}

// FindNetwork returns the reader of the network with an ID, or a prefix of at least 12 digits.
func (r *Reader) FindNetwork(ctx context.Context, id string) (*Reader, error) {
	for _, l := range r.Ledgers(ctx) {
		if isNetworkID(id) && strings.HasPrefix(l.Genesis().Network().String(), strings.ToLower(id)) {
			return l, nil
		}
	}
	return nil, problem.Refuse(problem.ClassNotFound, "not-found", "give a network's ID, or at least its first 12 digits",
		"there is no ledger of network %q here", record.Shorten(id))
}

var isNetworkID = regexp.MustCompile(`^[0-9a-fA-F]{12,64}$`).MatchString

// Alone returns a reader for r's network that ignores the earlier ones.
func Alone(r *Reader) *Reader {
	alone := *r
	alone.past = nil
	return &alone
}

// holder returns the reader of the network in which an entry was written.
func (r *Reader) holder(ctx context.Context, e *ledger.Entry) *Reader {
	return r.InNetwork(ctx, e.Header.Network)
}
