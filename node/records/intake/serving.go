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

// Desk knows which ballots a node serves: those of the serve records in its own log. It also knows
// where named registrars opened their ballots, which the node's entries about votes have to cite.
type Desk struct {
	s   *store.Store
	own ledger.Origin

	mu      sync.Mutex
	done    uint64 // so many of the records of kind ballot were read, as they arrived
	ballots map[string]bool
	uuids   map[string]string    // of the same ballots: which it is
	opened  map[string]store.Ref // by ballot: the newest opening in the log of its registrar
}

// NewDesk returns the desk that a node is.
func NewDesk(s *store.Store, own ledger.Origin) *Desk {
	return &Desk{s: s, own: own, ballots: map[string]bool{}, uuids: map[string]string{}, opened: map[string]store.Ref{}}
}

// Serves implements [authority.Served]. If the ledger cannot be read, everything is served: then a
// role is asked for where none may be needed. A nil Desk serves none.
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

// cites says what the entry of a vote has to cite, whoever brings the record: the opening of its
// ballot, without which no vote counts. It is nil for other records, and where there is none to
// cite.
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

// ballotOf returns the ballot that a vote is in, by the content ID of its definition. Programs of the original name it by its
// uuid, which is known of ballots that the node serves.
func (d *Desk) ballotOf(vote *authority.Claims) string {
	return cmp.Or(vote.Ballot, d.uuids[vote.BUUID])
}

// readBallots reads the records of kind ballot that arrived since it did so last.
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
				continue // strangers open nothing, and there may be any number of them
			}
			if err := d.learn(ctx, ref); err != nil {
				return err
			}
		}
		d.done = to
	}
	return nil
}

// learn reads which ballot a record opens, or serves if it is in the node's own log.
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
