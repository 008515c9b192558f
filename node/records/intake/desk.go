package intake

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/access/authority"
	"pyvnode/node/records"
)

// Desk tracks the ballots that a node serves, according to the serve records in its own log. It
// also tracks the entries in which named registrars opened their ballots, which the node's vote
// entries must cite.
type Desk struct {
	s   *store.Store
	own ledger.Origin

	mu      sync.Mutex
	done    uint64 // ballot records processed, in arrival order
	ballots map[string]bool
	uuids   map[string]string    // maps the UUID of a served ballot to its content ID
	opened  map[string]store.Ref // by ballot, the newest opening in its registrar's log
}

// NewDesk returns the desk for a node.
func NewDesk(s *store.Store, own ledger.Origin) *Desk {
	return &Desk{s: s, own: own, ballots: map[string]bool{}, uuids: map[string]string{}, opened: map[string]store.Ref{}}
}

// Serves implements [authority.Served]. It fails closed: if the ledger cannot be read, it returns
// true, so that a role is required even where none may be needed. A nil Desk serves nothing.
func (d *Desk) Serves(ballot, buuid string) bool {
	if d == nil {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.readBallots(context.Background()); err != nil {
		return true
	}
	if ballot != "" {
		return d.ballots[ballot]
	}
	return d.uuids[buuid] != ""
}

// cites returns the citation that a vote's entry needs, whoever submits it: the opening of its
// ballot, without which the vote does not count. It returns nil for other records and if there is
// nothing to cite.
func (d *Desk) cites(ctx context.Context, kind string, vote *authority.Claims) map[ledger.Origin]uint64 {
	if d == nil || kind != election.KindVote {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.readBallots(ctx); err != nil {
		return nil
	}
	at, ok := d.opened[d.ballotOf(vote)]
	if !ok || at.Origin == d.own || d.s.Disputed(at) {
		return nil
	}
	return map[ledger.Origin]uint64{at.Origin: at.Seq}
}

// editsRoll reports whether a vote is a withdrawal by this node as the ballot's registrar: one before
// the opening, or of a voter who is not its desk's. It returns true if the ledger cannot be read.
func (d *Desk) editsRoll(ctx context.Context, vote *authority.Claims) bool {
	if d == nil || vote.Registration == "" || vote.Signed || !vote.Withdraws() {
		return false
	}
	id, err := record.ParseContentID(vote.Registration)
	if err != nil {
		return false // every count rejects it
	}
	refs, err := d.s.ByContent(ctx, election.KindVote, id)
	if err != nil {
		return true
	}
	i := slices.IndexFunc(refs, func(at store.Ref) bool { return at.Origin == d.own })
	if i < 0 {
		return false
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	registration, err := d.read(ctx, refs[i])
	if err != nil || d.readBallots(ctx) != nil {
		return true
	}
	_, opened := d.opened[d.ballotOf(vote)]
	return !opened || records.TextField(registration, "desk") != d.own.String()
}

// ballotOf returns the content ID of a vote's ballot. The original's programs refer to a ballot by
// UUID, which can be resolved only for ballots that this node serves.
func (d *Desk) ballotOf(vote *authority.Claims) string {
	return cmp.Or(vote.Ballot, d.uuids[vote.BUUID])
}

// readBallots processes the ballot records that arrived since the last call.
func (d *Desk) readBallots(ctx context.Context) error {
	const atOnce = 1024
	for now := d.s.Count(election.KindBallot); d.done < now; {
		to := min(now, d.done+atOnce)
		refs, err := d.s.Arrivals(ctx, election.KindBallot, d.done, to)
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

// learn processes an open record, or a serve record in the node's own log.
func (d *Desk) learn(ctx context.Context, ref store.Ref) error {
	r, err := d.read(ctx, ref)
	if err != nil {
		return err
	}
	action, ballot := records.TextField(r, "Action"), records.TextField(r, "ballot")
	serves := action == "serve" && ref.Origin == d.own
	if serves {
		d.ballots[ballot] = true
	}
	id, err := record.ParseContentID(ballot)
	if err != nil || !serves && action != "open" {
		return nil
	}
	defined, err := d.s.ByContent(ctx, election.KindBallot, id)
	if err != nil || len(defined) == 0 {
		return err
	}
	if action == "open" {
		if slices.ContainsFunc(defined, func(at store.Ref) bool { return at.Origin == ref.Origin }) {
			d.opened[ballot] = ref
		}
		return nil
	}
	if r, err = d.read(ctx, defined[0]); err != nil {
		return err
	}
	if uuid := records.TextField(r, "uuid"); uuid != "" && d.uuids[uuid] == "" {
		d.uuids[uuid] = ballot
	}
	return nil
}

func (d *Desk) read(ctx context.Context, ref store.Ref) (*record.Record, error) {
	e, err := d.s.Get(ctx, ref)
	if err != nil {
		return nil, err
	}
	r, _, err := records.ContentOf(e)
	return r, err
}
