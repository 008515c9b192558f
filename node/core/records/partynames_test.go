package records_test

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/nodetest"
)

func TestPartyNamesArePermanent(t *testing.T) {
	t.Parallel()
	key := ledgertest.Origin
	network := func(names map[string]string) *ledger.Genesis {
		doc := ledgertest.Doc()
		doc.Parties = ledger.Parties{}
		for holder, name := range names {
			doc.Members = append(doc.Members, key(holder))
			if name != "" {
				doc.Parties[key(holder)] = name
			}
		}
		return ledgertest.Genesis(t, doc)
	}
	first := network(map[string]string{"alice": "Buyer", "bob": "Haulier", "carol": ""})
	names := nodetest.Opened(t, first, store.Options{}).Reader.PartyNames(t.Context())

	for _, step := range []struct {
		name          string
		parties, want map[string]string
		replaced      map[ledger.Origin]ledger.Origin
	}{
		{
			name:     "a new key, a first name, and a party that leaves",
			parties:  map[string]string{"alice2": "Buyer Ltd", "carol": "Supplier"},
			replaced: map[ledger.Origin]ledger.Origin{key("alice"): key("alice2")},
			want:     map[string]string{"alice2": "Buyer", "carol": key("carol").String(), "alice": "", "bob": ""},
		},
		{
			name:    "a namesake, and a retired key that returns",
			parties: map[string]string{"alice2": "Buyer Ltd", "dave": "Haulier", "alice": "Buyer"},
			want:    map[string]string{"alice2": "Buyer", "dave": "Haulier#2", "alice": "Buyer#2"},
		},
		{
			name:    "a party that returns, and a new key without a certificate",
			parties: map[string]string{"bob": "Lorries", "dave2": "Haulier"},
			want:    map[string]string{"bob": "Haulier", "dave2": "Haulier#3"},
		},
	} {
		names = names.After(network(step.parties), step.replaced)
		for holder, want := range step.want {
			if got := names.Of(key(holder)); got != want {
				t.Errorf("after %s, %s is %q, want %q", step.name, holder, got, want)
			}
		}
	}
}
