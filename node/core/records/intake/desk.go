package intake

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
)

// Desk tracks the ballots that a node serves, according to the serve records in its own log. It
// also tracks the entries in which named registrars opened their ballots, which the node's vote
// entries must cite.
type Desk struct {
	s     *store.Store
	own   ledger.Origin
	rules Rules

	// order is locked while a serve or open record or a risky withdrawal is stored. It is read-locked
	// from the last check of any other unsigned vote until it is queued. See [Writer.enqueue].
	order sync.RWMutex

	mu      sync.Mutex
	done    uint64 // ballot records processed, in arrival order
	ballots map[record.ContentID]bool
	uuids   map[string]record.ContentID    // served ballots by UUID
	opened  map[record.ContentID]store.Ref // by ballot, the newest opening in its registrar's log
	tallies Count                          // nil until it is shared or needed
}

// NewDesk returns the desk for a node. Without rules, it returns nil, which serves nothing.
func NewDesk(s *store.Store, own ledger.Origin, rules Rules) *Desk {
	if rules == nil {
		return nil
	}
	return &Desk{
		s:       s,
		own:     own,
		rules:   rules,
		ballots: map[record.ContentID]bool{},
		uuids:   map[string]record.ContentID{},
		opened:  map[record.ContentID]store.Ref{},
	}
}

// ShareCount gives the desk of w the count of a running node, so that it need not keep its own.
func (w *Writer) ShareCount(c Count) {
	w.desk.mu.Lock()
	defer w.desk.mu.Unlock()
	w.desk.tallies = c
}

// Serves reports whether the node serves the ballot of a vote with these values in its fields ballot
// and buuid. It fails closed: if the ledger cannot be read, it returns true. A nil Desk serves nothing.
func (d *Desk) Serves(ballot, buuid string) bool {
	if d == nil {
		return false
	}
	payload := new(record.Dict).Set(record.Text("ballot"), record.Text(ballot)).Set(record.Text("buuid"), record.Text(buuid))
	vote := d.rules.Event(authority.KindVote, payload)
	_, served, err := d.ballotOf(context.Background(), &vote)
	return served || err != nil
}

// ballotOf returns the ballot in which a count would consider a vote, and whether the node serves it.
// The original's programs refer to a ballot by UUID, which can be resolved only for served ballots.
func (d *Desk) ballotOf(ctx context.Context, vote *authority.Event) (ballot record.ContentID, served bool, err error) {
	if d == nil {
		return ballot, false, nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.readBallots(ctx); err != nil {
		return ballot, false, fmt.Errorf("read the ballots that this node serves: %w", err)
	}

	if vote.NamesBallot {
		return vote.Ballot, d.ballots[vote.Ballot], nil
	}
	ballot, served = d.uuids[vote.BUUID]
	return ballot, served, nil
}

// cites returns the citation that a vote's entry needs, whoever submits it: the opening of its
// ballot, without which the vote does not count. It returns nil for other records and if there is
// nothing to cite.
func (d *Desk) cites(ctx context.Context, vote *authority.Claims) map[ledger.Origin]uint64 {
	if d == nil || vote.Kind != authority.KindVote {
		return nil
	}
	ballot, _, err := d.ballotOf(ctx, &vote.Event)
	if err != nil {
		return nil
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	at, ok := d.opened[ballot]
	if !ok || at.Origin == d.own || d.s.Disputed(at) {
		return nil
	}
	return map[ledger.Origin]uint64{at.Origin: at.Seq}
}

// editsRoll reports whether a count would take a vote as a withdrawal by this node as the ballot's
// registrar, and not as the voter's desk. That depends on which open and serve records are valid, so
// it asks the count.
func (d *Desk) editsRoll(ctx context.Context, vote *authority.Event) (bool, error) {
	if vote.Step != authority.StepWithdraw || vote.Registration == nil {
		return false, nil
	}
	definition, err := d.event(ctx, authority.KindBallot, vote.Ballot)
	if err != nil || definition.Definition == nil || definition.Definition.Registrar != d.own {
		return false, err
	}
	voter, err := d.event(ctx, authority.KindVote, *vote.Registration)
	if err != nil || voter.Desk == nil || *voter.Desk != d.own {
		return true, err
	}

	asDesk, err := d.count().RegistrarIsDesk(ctx, vote.Ballot)
	return !asDesk, err
}

func (d *Desk) count() Count {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tallies == nil {
		d.tallies = d.rules.NewCount(d.s, d.own)
	}
	return d.tallies
}

// readBallots processes the ballot records that arrived since the last call.
func (d *Desk) readBallots(ctx context.Context) error {
	const atOnce = 1024
	for now := d.s.Count(authority.KindBallot); d.done < now; {
		to := min(now, d.done+atOnce)
		refs, err := d.s.Arrivals(ctx, authority.KindBallot, d.done, to)
		if err != nil {
			return err
		}
		for _, ref := range refs {
			if ref.Origin != d.own && !d.s.Genesis().Names(ref.Origin) {
				continue // unnamed origins cannot open ballots, and their number is unbounded
			}
			if err := d.learn(ctx, ref); err != nil {
				return err
			}
		}
		d.done = to
	}
	return nil
}

// learn processes a record that opens a ballot, or one with which this node serves a ballot. It does
// not check whether the record is valid. At worst, the node then requires a role or a citation that
// was not needed.
func (d *Desk) learn(ctx context.Context, ref store.Ref) error {
	entry, err := d.s.Get(ctx, ref)
	if err != nil {
		return err
	}
	e, err := d.decode(authority.KindBallot, entry.Record)
	if err != nil || !e.NamesBallot {
		return err
	}
	serves := e.Step == authority.StepServe && ref.Origin == d.own
	opens := e.Step == authority.StepOpen
	if !serves && !opens {
		return nil
	}
	if serves {
		d.ballots[e.Ballot] = true
	}

	defined, err := store.Copies(ctx, d.s, authority.KindBallot, e.Ballot)
	if err != nil || len(defined) == 0 {
		return err
	}
	if opens {
		if slices.ContainsFunc(defined, func(at *store.Stored) bool { return at.Header.Origin == ref.Origin }) {
			d.opened[e.Ballot] = ref
		}
		return nil
	}

	// Other nodes may count a definition whose rules are too new for this one, so take only its UUID.
	definition, _, err := records.ContentOf(defined[0])
	if err != nil {
		return err
	}
	uuid := records.TextField(definition, "uuid")
	if _, taken := d.uuids[uuid]; uuid != "" && !taken {
		d.uuids[uuid] = e.Ballot
	}
	return nil
}

// event decodes the record with a kind and content ID. It returns the zero event if there is none.
func (d *Desk) event(ctx context.Context, kind string, id record.ContentID) (authority.Event, error) {
	copies, err := store.Copies(ctx, d.s, kind, id)
	if err != nil || len(copies) == 0 {
		return authority.Event{}, err
	}
	return d.decode(kind, copies[0].Record)
}

func (d *Desk) decode(kind string, packed []byte) (authority.Event, error) {
	_, payload, err := new(record.Checker).Content(packed)
	if err != nil {
		return authority.Event{}, err
	}
	return d.rules.Event(kind, payload), nil
}
