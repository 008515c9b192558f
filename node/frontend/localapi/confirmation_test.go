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
