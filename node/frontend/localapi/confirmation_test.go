package localapi

import (
	"context"
	"path/filepath"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/ledgerapi"
)

// confirmedOnHint is a network that confirms an entry only after it has been hurried.
type confirmedOnHint struct {
	records.Vouching
	hurried store.Ref
}

func (c *confirmedOnHint) Wait(_ context.Context, at records.Place, _ records.State) (records.Standing, error) {
	if c.hurried != (store.Ref{Origin: at.Origin, Seq: at.Seq}) {
		return records.Standing{State: records.Recorded}, nil
	}
	return records.Standing{State: records.Confirmed}, nil
}

func TestWaitingCommandHurriesTheCosigners(t *testing.T) {
	t.Parallel()
	network := new(confirmedOnHint)
	dir := filepath.Join(shortTemp(t), "node")
	servingIn(t, dir, ledgertest.Genesis(t, ledgertest.Doc("alice")), func(o *Options) {
		o.Vouching = network
		o.Ledger = &ledgerapi.Service{Writer: o.Writer, HurryCosigners: func(at store.Ref) { network.hurried = at }}
	})

	at := records.Place{Origin: ledgertest.Origin("alice"), Seq: 7}
	standing, err := dial(t, dir).Wait(t.Context(), at, records.Confirmed)
	must(t, err)
	if standing.State != records.Confirmed {
		t.Errorf("the entry is %s, so the wait hurried nobody", standing.State)
	}
}

// fixedState is a network in which every entry has the same state.
type fixedState struct {
	records.Vouching
	state records.State
}

func (f fixedState) Standings(context.Context, []records.Place) ([]records.Standing, error) {
	return []records.Standing{{State: f.state}}, nil
}

// Looking up a duplicate can use up the whole timeout before the wait begins.
func TestExpiredWaitFailsOnlyForAnUnconfirmedEntry(t *testing.T) {
	t.Parallel()
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()

	for _, state := range []records.State{records.Confirmed, records.Backed} {
		dir := filepath.Join(shortTemp(t), "node")
		servingIn(t, dir, ledgertest.Genesis(t, ledgertest.Doc("alice")), func(o *Options) { o.Vouching = fixedState{state: state} })

		standing, err := dial(t, dir).Wait(expired, records.Place{Origin: ledgertest.Origin("alice")}, records.Confirmed)
		if standing.State != state || (err == nil) != (state == records.Confirmed) {
			t.Errorf("for a %s entry: state %q, error %v", state, standing.State, err)
		}
	}
}
