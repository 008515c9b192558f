package replicate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/legacy/client"
	"pyvnode/legacy/dataroot"
)

// Source is the ledger interface that replication uses.
type Source interface {
	// Kinds returns the kinds that have records.
	Kinds(ctx context.Context) ([]string, error)
	// Revision returns a text that changes whenever records of a kind are inserted or removed
	// anywhere but at the end.
	Revision(ctx context.Context, kind string) (string, error)
	Count(ctx context.Context, kind string) (uint64, error)
	At(ctx context.Context, kind string, position uint64) (legacy.Record, error)
	// Watch returns a channel that is signalled after each ledger change, until stop is called.
	Watch() (changed <-chan struct{}, stop func())
	// Put behaves as in [legacy.Ledger].
	Put(ctx context.Context, kind string, packed []byte, hops uint32) error
}

// Options configure [Start].
type Options struct {
	// Dir is the data root, which stores each host's progress.
	Dir string
	// Hosts returns the "host:port" addresses to replicate to. It is polled regularly.
	Hosts func() []string
	// User and Password are the credentials for those hosts. The original's replicator uses admin
	// and 1234.
	User, Password string
	// MaxHops is the hop limit. Only records that arrived with fewer hops are forwarded.
	MaxHops uint32
	// Dial opens connections. If nil, TCP is used.
	Dial   func(ctx context.Context, network, addr string) (net.Conn, error)
	Logger *slog.Logger
}

// Replication sends each record of a ledger once to each of a set of original servers
// (docs/design/original-protocol.md §8). A record that a server already has counts as sent, and a host
// that is down catches up when it returns. Refused records are retried with exponential backoff for
// four days.
//
// Replication also fetches the records that the ledger lacks, because the original's replicator
// soon gives up on an offline node. Each host's progress survives restarts; at most the last second
// is repeated.
type Replication struct {
	o      Options
	source Source
	log    *slog.Logger
	ctx    context.Context
	stop   context.CancelFunc
	done   sync.WaitGroup

	mu      sync.Mutex
	hosts   map[string]*target
	changed bool // the state has unsaved changes
}

// target is a replication host.
type target struct {
	stop context.CancelFunc // nil until its sender is started
	wake chan struct{}

	mu sync.Mutex
	hostState
}

// hostState is the persistent state of a host.
type hostState struct {
	Next      map[string]uint64    `json:"next"`                // by kind, the next local position to send
	Fetched   map[string]uint64    `json:"fetched"`             // by kind, the next remote position to fetch
	Last      map[string]uuid.UUID `json:"last,omitempty"`      // by kind, the header of the record before Next
	Revisions map[string]string    `json:"revisions,omitempty"` // by kind, the revision that Next refers to
	Refused   []refusedRecord      `json:"refused,omitempty"`
	Counts
	State        HostState `json:"state"`
	Why          string    `json:"why,omitempty"`
	FailingSince time.Time `json:"failing_since,omitzero"`
}

// Counts tallies the records sent to and fetched from a host since it was added.
type Counts struct {
	Sent     uint64 `json:"sent"`
	Held     uint64 `json:"held"`     // already on the host
	NotSent  uint64 `json:"not_sent"` // skipped because of the hop limit
	GivenUp  uint64 `json:"given_up"`
	Taken    uint64 `json:"taken"`     // fetched and newly stored
	NotTaken uint64 `json:"not_taken"` // unreadable on the host, or rejected by the ledger
}

// refusedRecord is a record that a host refused and that will be retried.
type refusedRecord struct {
	Kind     string    `json:"kind"`
	Position uint64    `json:"position"`
	Since    time.Time `json:"since"`
	Again    time.Time `json:"again"`
	Why      string    `json:"why"`
}

// HostState is the health of a replication host.
type HostState string

// The states of a host.
const (
	HostOff         HostState = "off"         // replication is disabled
	HostNew         HostState = "new"         // nothing has been sent yet
	HostGood        HostState = "good"        // the last exchange succeeded
	HostUnreachable HostState = "unreachable" // the connection fails or is interrupted
	HostLogin       HostState = "login"       // the host rejects the login
	HostProduction  HostState = "production"  // the host requires a second factor, which replicators lack
)

// HostInfo is the replication status of a host.
type HostInfo struct {
	Host    string    `json:"host"`
	State   HostState `json:"state"`
	Why     string    `json:"why,omitempty"`
	Behind  uint64    `json:"behind"`  // records not yet offered to the host
	Refused int       `json:"refused"` // refused records awaiting a retry
	Counts
	FailingSince time.Time `json:"failing_since,omitzero"`
}

const (
	replicationFile = "replication.json"
	// maxReplicationFile is the maximum size of that file in bytes. maxRefused is the maximum
	// number of refused records per host; at that limit the host is sent no new records.
	maxReplicationFile = 64 << 20
	maxRefused         = 10_000
	// giveUpAfter is how long a refused record is retried.
	giveUpAfter = 4 * 24 * time.Hour
	// retryFirst and retryLongest bound the backoff for hosts and refused records.
	retryFirst, retryLongest = 2 * time.Second, time.Hour
	// replicationIdle is how long an idle connection is kept open. The original closes it after 20
	// s.
	replicationIdle = 5 * time.Second
	// saveEvery is the interval for saving changed state.
	saveEvery = time.Second
	// hostsEvery is the interval for checking the host list for changes.
	hostsEvery = time.Second
	// pushTimeout is the time limit for one exchange. A host may delay its greeting by 3 s.
	pushTimeout = 20 * time.Second
)

// Start starts replication, which runs until Close is called.
func Start(o Options, source Source) (*Replication, error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	r := &Replication{o: o, source: source, log: o.Logger, hosts: map[string]*target{}}
	states, err := readReplication(o.Dir)
	if err != nil {
		return nil, err
	}
	for host, state := range states {
		r.hosts[host] = &target{wake: make(chan struct{}, 1), hostState: *state}
	}
	r.ctx, r.stop = context.WithCancel(context.Background())
	r.followHosts()
	r.done.Go(r.run)
	return r, nil
}

func readReplication(dir string) (map[string]*hostState, error) {
	file := filepath.Join(dir, replicationFile)
	var states map[string]*hostState
	_, err := jsonfile.Read(file, maxReplicationFile, &states)
	if err == nil {
		err = prepareStates(file, states)
	}
	if err != nil {
		// The cause is not wrapped, because its hint would be to restore the file.
		return nil, fmt.Errorf("replication state: %v; it is safe to delete the file, and all records are then offered again", err)
	}
	return states, nil
}

// prepareStates validates the states that were read from a file, and creates their missing maps.
func prepareStates(file string, states map[string]*hostState) error {
	for host, state := range states {
		if !dataroot.IsHost(host) || state == nil || len(state.Refused) > maxRefused {
			return fmt.Errorf("%s: entry %q is damaged", file, host)
		}
		if state.Next == nil {
			state.Next = map[string]uint64{}
		}
		if state.Fetched == nil {
			state.Fetched = map[string]uint64{}
		}
	}
	return nil
}

// Close stops replication, waits for its goroutines and saves the state.
func (r *Replication) Close() error {
	r.stop()
	r.done.Wait()
	return r.save()
}

// Hosts returns the status of each host, sorted by host.
func (r *Replication) Hosts(ctx context.Context) ([]HostInfo, error) {
	r.mu.Lock()
	hosts := make(map[string]*target, len(r.hosts))
	maps.Copy(hosts, r.hosts)
	r.mu.Unlock()

	kinds, err := r.source.Kinds(ctx)
	if err != nil {
		return nil, err
	}
	all := []HostInfo{}
	for host, t := range hosts {
		t.mu.Lock()
		s := HostInfo{Host: host, State: t.State, Why: t.Why, Refused: len(t.Refused), Counts: t.Counts, FailingSince: t.FailingSince}
		next := maps.Clone(t.Next)
		t.mu.Unlock()
		for _, kind := range kinds {
			count, err := r.source.Count(ctx, kind)
			if errors.As(err, new(*legacy.RefusedError)) { // the host's state has the reason
				break
			}
			if err != nil {
				return nil, err
			}
			s.Behind += count - min(count, next[kind])
		}
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b HostInfo) int { return strings.Compare(a.Host, b.Host) })
	return all, nil
}

// run wakes the senders when the ledger changes, and saves the state periodically.
func (r *Replication) run() {
	changed, unwatch := r.source.Watch()
	defer unwatch()
	save, look := time.NewTicker(saveEvery), time.NewTicker(hostsEvery)
	defer save.Stop()
	defer look.Stop()
	for {
		select {
		case <-changed:
			r.mu.Lock()
			for _, t := range r.hosts {
				t.kick()
			}
			r.mu.Unlock()
		case <-look.C:
			r.followHosts()
		case <-save.C:
			if err := r.save(); err != nil {
				r.log.Error("cannot save the replication state; after a restart some records will be offered again", "error", err)
			}
		case <-r.ctx.Done():
			return
		}
	}
}

func (t *target) kick() {
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

// followHosts starts senders for added hosts and stops those of removed hosts.
func (r *Replication) followHosts() {
	wanted := r.o.Hosts()
	r.mu.Lock()
	defer r.mu.Unlock()
	for host, t := range r.hosts {
		if !slices.Contains(wanted, host) {
			if t.stop != nil {
				t.stop()
			}
			delete(r.hosts, host)
			r.changed = true
		}
	}
	for _, host := range wanted {
		t := r.hosts[host]
		if t == nil {
			t = &target{wake: make(chan struct{}, 1), hostState: hostState{State: HostNew, Next: map[string]uint64{}, Fetched: map[string]uint64{}}}
			r.hosts[host] = t
			r.changed = true
		}
		if t.stop == nil {
			var ctx context.Context
			ctx, t.stop = context.WithCancel(r.ctx)
			s := &sender{r: r, t: t, host: host, log: r.log.With("host", host)}
			r.done.Go(func() { s.run(ctx) })
		}
	}
}

func (r *Replication) save() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.changed {
		return nil
	}
	states := map[string]*hostState{}
	for host, t := range r.hosts {
		t.mu.Lock()
		state := t.hostState
		state.Refused = slices.Clone(state.Refused)
		state.Next, state.Fetched = maps.Clone(state.Next), maps.Clone(state.Fetched)
		state.Last = maps.Clone(state.Last)
		state.Revisions = maps.Clone(state.Revisions)
		t.mu.Unlock()
		states[host] = &state
	}
	err := jsonfile.Write(filepath.Join(r.o.Dir, replicationFile), states, 0o600)
	if err == nil {
		r.changed = false
	}
	return err
}

// change updates a host's state under its lock and marks the state as unsaved.
func (r *Replication) change(t *target, how func()) {
	t.mu.Lock()
	how()
	t.mu.Unlock()
	r.mu.Lock()
	r.changed = true
	r.mu.Unlock()
}

// sender sends to and fetches from one host. Its fields are owned by its goroutine.
type sender struct {
	r     *Replication
	t     *target
	host  string
	log   *slog.Logger
	conn  *client.Conn
	fetch time.Time // time of the next poll
}

func (s *sender) run(ctx context.Context) {
	defer s.hangUp()
	pause := retryFirst
	for {
		err := s.sendAll(ctx)
		if err == nil && !time.Now().Before(s.fetch) {
			err = s.fetchSome(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		var again <-chan time.Time
		if err != nil {
			s.hangUp()
			s.failed(err)
			s.fetch = time.Time{}
			// Add jitter so that hosts waiting for each other do not synchronise.
			again = time.After(pause/2 + rand.N(pause))
			pause = min(2*pause, retryLongest)
			select {
			case <-again:
			case <-ctx.Done():
				return
			}
			continue
		}
		pause = retryFirst
		next := s.fetch
		if refused, ok := s.nextRefused(); ok && refused.Before(next) {
			next = refused
		}
		again = time.After(max(time.Until(next), 0))
		var idle <-chan time.Time
		if s.conn != nil {
			idle = time.After(replicationIdle)
		}
		select {
		case <-s.t.wake:
		case <-again:
		case <-idle:
			s.hangUp()
		case <-ctx.Done():
			return
		}
	}
}

func (s *sender) hangUp() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
}

// hostError is a replication failure that implies a host state.
type hostError struct {
	state HostState
	err   error
}

func (e *hostError) Error() string { return e.err.Error() }
func (e *hostError) Unwrap() error { return e.err }

// failed records a replication failure and logs it if the host's state changed.
func (s *sender) failed(err error) {
	state := HostUnreachable
	if e := (*hostError)(nil); errors.As(err, &e) {
		state = e.state
	}
	s.r.change(s.t, func() {
		if s.t.State != state {
			s.log.Warn("cannot send records to an original server", "state", string(state), "error", err)
		}
		if s.t.FailingSince.IsZero() {
			s.t.FailingSince = time.Now()
		}
		s.t.State, s.t.Why = state, err.Error()
	})
}

// connect opens a session and logs in.
func (s *sender) connect(ctx context.Context) error {
	if s.conn != nil {
		return nil
	}
	c, err := client.Dial(ctx, s.host, client.Options{Timeout: pushTimeout, Dial: s.r.o.Dial})
	if err != nil {
		return err
	}
	s.conn = c
	if err := c.StartSession(ctx); err != nil {
		return err
	}
	mode, err := c.Do(ctx, "dmode")
	if err != nil {
		return err
	}
	if items := client.Items(mode); len(items) == 2 && items[1] == record.Value(record.Text("0")) {
		return &hostError{HostProduction, errors.New("the server is in production mode and requires a second factor, which a replicator cannot provide. Run it in development mode, or send to a node")}
	}
	if err := c.Login(ctx, s.r.o.User, s.r.o.Password); err != nil {
		if refused := (*client.RefusedError)(nil); errors.As(err, &refused) {
			return &hostError{HostLogin, fmt.Errorf("login as %s: %w", s.r.o.User, err)}
		}
		return err
	}
	s.r.change(s.t, func() {
		if s.t.State != HostGood {
			s.log.Info("sending records to an original server")
		}
		s.t.State, s.t.Why, s.t.FailingSince = HostGood, "", time.Time{}
	})
	return nil
}

// sendAll sends all due retries and new records.
func (s *sender) sendAll(ctx context.Context) error {
	kinds, err := s.r.source.Kinds(ctx)
	if err != nil {
		return err
	}
	if err := s.checkRevisions(ctx, kinds); err != nil {
		return err
	}
	if err := s.checkPositions(ctx); err != nil {
		return err
	}
	if err := s.sendRefused(ctx); err != nil {
		return err
	}
	for _, kind := range kinds {
		count, err := s.r.source.Count(ctx, kind)
		if err != nil {
			return err
		}
		for s.t.Next[kind] < count { // only this goroutine writes it
			if len(s.t.Refused) >= maxRefused {
				return fmt.Errorf("the host has refused %d records; the last: %s", len(s.t.Refused), s.t.Refused[len(s.t.Refused)-1].Why)
			}
			position := s.t.Next[kind]
			rec, err := s.r.source.At(ctx, kind, position)
			if err != nil {
				return err
			}
			outcome, why, err := s.send(ctx, kind, rec)
			if err != nil {
				return err
			}
			s.r.change(s.t, func() {
				s.t.Next[kind] = position + 1
				if s.t.Last == nil {
					s.t.Last = map[string]uuid.UUID{}
				}
				s.t.Last[kind] = rec.Header
				if !s.t.count(outcome) {
					now := time.Now()
					s.t.Refused = append(s.t.Refused, refusedRecord{kind, position, now, now.Add(retryFirst), why})
				}
			})
		}
	}
	return nil
}

// checkPositions starts a kind afresh if its records have moved, so that none is skipped. They move
// when a backup is restored, or when some came too late for a change of parties.
func (s *sender) checkPositions(ctx context.Context) error {
	for kind, header := range s.t.Last { // only this goroutine writes it
		rec, err := s.r.source.At(ctx, kind, s.t.Next[kind]-1)
		if err != nil && !errors.Is(err, legacy.ErrNotFound) {
			return err
		}
		if rec.Header != header {
			s.restart(kind)
		}
	}
	return nil
}

// checkRevisions starts a kind afresh if a fork has changed its records. checkPositions would miss a
// confirmed record that takes the position of one from the losing branch.
func (s *sender) checkRevisions(ctx context.Context, kinds []string) error {
	for _, kind := range kinds {
		revision, err := s.r.source.Revision(ctx, kind)
		if err != nil {
			return err
		}
		if revision == s.t.Revisions[kind] { // only this goroutine writes it
			continue
		}

		s.restart(kind)
		s.r.change(s.t, func() {
			if s.t.Revisions == nil {
				s.t.Revisions = map[string]string{}
			}
			s.t.Revisions[kind] = revision
		})
	}
	return nil
}

// restart forgets which records of a kind were offered to the host.
func (s *sender) restart(kind string) {
	s.log.Info("records have moved; offering them all again", "kind", kind)
	s.r.change(s.t, func() {
		delete(s.t.Next, kind)
		delete(s.t.Last, kind)
		s.t.Refused = slices.DeleteFunc(s.t.Refused, func(r refusedRecord) bool { return r.Kind == kind })
	})
}

// sendRefused retries the refused records that are due.
func (s *sender) sendRefused(ctx context.Context) error {
	for i := 0; i < len(s.t.Refused); {
		rec := s.t.Refused[i]
		if time.Now().Before(rec.Again) {
			i++
			continue
		}
		stored, err := s.r.source.At(ctx, rec.Kind, rec.Position)
		if err != nil {
			return err
		}
		outcome, why, err := s.send(ctx, rec.Kind, stored)
		if err != nil {
			return err
		}
		now := time.Now()
		age := now.Sub(rec.Since)
		s.r.change(s.t, func() {
			switch {
			case s.t.count(outcome):
				s.t.Refused = slices.Delete(s.t.Refused, i, i+1)
			case age >= giveUpAfter:
				s.t.GivenUp++
				s.t.Refused = slices.Delete(s.t.Refused, i, i+1)
				s.log.Error("giving up on a record that the server has refused for four days", "kind", rec.Kind, "position", rec.Position, "reply", why)
			default:
				// Each delay equals the sum of all previous ones.
				s.t.Refused[i].Again = now.Add(max(retryFirst, min(age, retryLongest)))
				s.t.Refused[i].Why = why
				i++
			}
		})
	}
	return nil
}

func (s *sender) nextRefused() (next time.Time, ok bool) {
	for _, rec := range s.t.Refused {
		if !ok || rec.Again.Before(next) {
			next, ok = rec.Again, true
		}
	}
	return next, ok
}

// sendOutcome is the result of offering a record to a host.
type sendOutcome int

const (
	sentNow sendOutcome = iota
	sentBefore
	sentNever // hop limit reached
	sentRefused
)

// count tallies an outcome and reports whether it is final. The caller holds mu.
func (t *target) count(outcome sendOutcome) bool {
	switch outcome {
	case sentNow:
		t.Sent++
	case sentBefore:
		t.Held++
	case sentNever:
		t.NotSent++
	default:
		return false
	}
	return true
}

// send offers a record to the host.
func (s *sender) send(ctx context.Context, kind string, rec legacy.Record) (outcome sendOutcome, why string, err error) {
	if rec.Hops >= s.r.o.MaxHops {
		return sentNever, "", nil
	}
	if err := s.connect(ctx); err != nil {
		return 0, "", err
	}
	rec.Hops++
	fields, err := legacy.ClientFields(rec)
	if err != nil {
		return 0, "", err
	}

	err = Put(ctx, s.conn, kind, fields)
	refused := refusal(err)
	if refused == nil {
		return sentNow, "", err
	}
	if items := client.Items(refused.Reply); len(items) > 1 {
		if said, _ := items[1].(record.Text); strings.HasPrefix(string(said), "Duplicate") {
			return sentBefore, "", nil
		}
	}
	return sentRefused, refused.Error(), nil
}
