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

func TestPersonalPolicyAppliesToServersOnly(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from   legacy.Requester
		hops   uint32
		server bool
	}{
		"client":     {},
		"fetched":    {from: legacy.Requester{Server: true}, server: true},
		"forwarded":  {hops: 1, server: true},
		"replicator": {from: legacy.Requester{User: legacy.User{Flags: legacy.Replicator}}, server: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newParty(t, 1).ledger()
			put := func(vote []byte) error { return l.Put(legacy.WithRequester(t.Context(), c.from), "vote", vote, c.hops) }
			personal := func() []byte { return ledgertest.Fresh(t, ledgertest.Texts("vprim", "Yes", "ndob", "1970/01/02")) }

			if err := put(personal()); (err != nil) != c.server {
				t.Errorf("by default: got %v", err)
			}

			must(t, SetPersonalPolicy(l.data, PersonalAllowed))
			early := personal()
			must(t, put(early))

			must(t, SetPersonalPolicy(l.data, PersonalRefused))
			must(t, put(ledgertest.Fresh(t, ledgertest.Texts("vprim", "No"))))
			if err := put(personal()); (err != nil) != c.server || (c.server && !strings.Contains(err.Error(), "birth date")) {
				t.Errorf("after a no: got %v", err)
			}
			if err := put(early); !errors.Is(err, legacy.ErrDuplicate) {
				t.Errorf("the echo of a stored vote: got %v", err)
			}

			must(t, SetPersonalPolicy(l.data, PersonalAllowed))
			must(t, os.Truncate(filepath.Join(l.data, PersonalFile), 3))
			if err := put(personal()); (err != nil) != c.server {
				t.Errorf("with a damaged policy: got %v", err)
			}
		})
	}
}
