package intake_test

import (
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/apps/admission"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
)

func TestOnlyUsersWithoutARoleAreSlowed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		doc := ledgertest.Doc("alice")
		doc.Strength = 0
		doc.KindStrength = map[string]int{"costly": 1}
		g := ledgertest.Genesis(t, doc)
		s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{Key: ledgertest.Key("alice")})
		nodetest.Must(t, err)
		defer s.Close()
		w := admission.NewWriter(g, intake.SubmitTo(s.Submit), authority.Operator()).Throttling(1)

		for _, c := range []struct {
			name string
			user authority.Author
			kind string
			want time.Duration
		}{
			{"after a burst of ten", authority.Author{Who: "first"}, "note", 5 * time.Second},
			{"with the burst used up", authority.Author{Who: "first"}, "note", 15 * time.Second},
			{"with proof of work", authority.Author{Who: "first"}, "costly", 0},
			{"another user", authority.Author{Who: "second"}, "note", 5 * time.Second},
			{"with a role", authority.Author{Who: "second", Roles: users.Desk}, "note", 0},
		} {
			began := time.Now()
			for range 15 {
				_, err := w.ByUser(c.user).Put(t.Context(), intake.PutRequest{Kind: c.kind, Payload: []byte(`{"a":"b"}`)})
				nodetest.Must(t, err)
			}
			if took := time.Since(began); took != c.want {
				t.Errorf("%s: 15 records took %v of fake time, want %v", c.name, took, c.want)
			}
		}
	})
}
