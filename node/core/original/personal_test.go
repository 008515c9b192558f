package original

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/legacy"
)

func TestPersonalPolicyAppliesToEverySender(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from legacy.Requester
		hops uint32
	}{
		"client":     {},
		"fetched":    {from: legacy.Requester{Server: true}},
		"forwarded":  {hops: 1},
		"replicator": {from: legacy.Requester{User: legacy.User{Flags: legacy.Replicator}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newParty(t, 1).ledger()
			put := func(vote []byte) error { return l.Put(legacy.WithRequester(t.Context(), c.from), "vote", vote, c.hops) }
			personal := func() []byte { return ledgertest.Fresh(t, ledgertest.Texts("vprim", "Yes", "ndob", "1970/01/02")) }

			if err := put(personal()); err == nil {
				t.Errorf("by default: got %v", err)
			}

			must(t, SetPersonalPolicy(l.data, PersonalAllowed))
			early := personal()
			must(t, put(early))

			must(t, SetPersonalPolicy(l.data, PersonalRefused))
			must(t, put(ledgertest.Fresh(t, ledgertest.Texts("vprim", "No"))))
			if err := put(personal()); err == nil || !strings.Contains(err.Error(), "birth date") {
				t.Errorf("after a no: got %v", err)
			}
			if err := put(early); !errors.Is(err, legacy.ErrDuplicate) {
				t.Errorf("the echo of a stored vote: got %v", err)
			}

			must(t, SetPersonalPolicy(l.data, PersonalAllowed))
			must(t, os.Truncate(filepath.Join(l.data, PersonalFile), 3))
			if err := put(personal()); err == nil {
				t.Errorf("with a damaged policy: got %v", err)
			}
		})
	}
}

func TestPrivateNetworkAcceptsPersonalVotesOnlyFromClients(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("alice")
	doc.Strength = 1
	doc.Private = true
	l := newPartyOf(t, doc).ledger()
	put := func(from legacy.Requester) error {
		vote := ledgertest.Fresh(t, ledgertest.Texts("vprim", "Yes", "ndob", "1970/01/02"))
		return l.Put(legacy.WithRequester(t.Context(), from), "vote", vote, 0)
	}

	must(t, put(legacy.Requester{}))
	if err := put(legacy.Requester{Server: true}); err == nil || !strings.Contains(err.Error(), "birth date") {
		t.Errorf("from a server: got %v", err)
	}
}
