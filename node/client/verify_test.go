package client_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/node/client"
	"pyvnode/node/nodetest"
)

// receiptIn returns the receipt of a party's first entry in a chain's last network, without cosignatures.
func receiptIn(t *testing.T, chain *handover.Chain, party string) *client.Receipt {
	t.Helper()
	e := ledgertest.NewNetwork(t, chain.Last()).Put(party)
	c, err := proof.SignCheckpoint(chain.Last(), ledgertest.Key(party), proof.Checkpoint{Origin: e.Header.Origin, Size: 1, Root: e.Hash})
	nodetest.Must(t, err)
	r := proof.Receipt{Entry: e, Checkpoint: c.Note}
	return &client.Receipt{Text: string(r.Append(nil)), Handovers: chain.Bytes()}
}

func TestReceiptsDoNotTrustTheNode(t *testing.T) {
	t.Parallel()
	first := handover.NewChain(ledgertest.Genesis(t, ledgertest.Doc("alice")))
	next := func(doc ledger.GenesisDoc, signer string) *client.Receipt {
		return receiptIn(t, handovertest.Extend(t, first, doc, ledger.Hash{1}, signer), "bob")
	}
	bobs := ledgertest.Doc("bob")
	genuine := next(bobs, "alice")
	place := ledgertest.Origin("bob").String() + "/0"

	for name, test := range map[string]struct {
		sent     *client.Receipt
		ref, why string
	}{
		"genuine":             {genuine, place, ""},
		"another entry":       {genuine, place + "1", "instead of"},
		"another record":      {genuine, ledger.Hash{1}.String(), "instead of"},
		"same place, earlier": {genuine, first.First.Network().Short() + "/" + place, "instead of"},
		"self-made successor": {next(bobs, "bob"), place, "(network)"},
		"another network":     {receiptIn(t, handover.NewChain(ledgertest.Genesis(t, bobs)), "bob"), place, "(network)"},
		"no quorum":           {next(ledgertest.Cosigned(ledgertest.Doc("alice", "bob")), "alice"), place, "(quorum)"},
		"nothing":             {nil, place, "(form)"},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_ = json.NewEncoder(w).Encode(test.sent)
			}))
			defer server.Close()
			c, err := client.New(server.URL, "", first.First.Network().String())
			nodetest.Must(t, err)

			_, err = c.Receipt(t.Context(), test.ref)
			if (err == nil) != (test.why == "") || (err != nil && !strings.Contains(err.Error(), test.why)) {
				t.Errorf("got %v, want %q", err, test.why)
			}
		})
	}
}

func TestSeenReceiptDoesNotTrustTheNode(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	g := ledgertest.Genesis(t, doc)
	network := g.Network().String()
	n := ledgertest.NewNetwork(t, g)
	e := n.Put("alice")
	sighting := proof.Sighting{Citing: n.Put("bob", "alice")}

	yearLater := ledgertest.Start.AddDate(1, 0, 0)
	c, err := proof.SignCheckpoint(g, ledgertest.Key("alice"), proof.Checkpoint{Origin: e.Header.Origin, Size: 1, Root: e.Hash})
	nodetest.Must(t, err)
	for _, party := range []string{"alice", "bob"} {
		c, err = c.Cosign(g, ledgertest.Origin(party), ledgertest.Key(party), yearLater)
		nodetest.Must(t, err)
	}
	text := string((&proof.Receipt{Entry: e, Checkpoint: c.Note}).Append(nil))

	// fetch asks a node that answers with the given sightings.
	fetch := func(seen []proof.Sighting) (*client.Receipt, error) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			answer := map[string]any{"receipt": text, "handovers": json.RawMessage(handover.NewChain(g).Bytes())}
			if seen != nil && r.URL.Query().Get("seen") == "true" {
				answer["seen"] = seen
			}
			_ = json.NewEncoder(w).Encode(answer)
		}))
		defer server.Close()
		c, err := client.New(server.URL, "", network)
		nodetest.Must(t, err)
		return c.SeenReceipt(t.Context(), e.Header.RecordUUID.String())
	}

	for stored, seen := range map[time.Time][]proof.Sighting{ledgertest.Start: {sighting}, yearLater: {}} {
		r, err := fetch(seen)
		nodetest.Must(t, err)
		got, err := client.ExistedBy(r, network)
		nodetest.Must(t, err)
		if want := stored.Add(time.Second); !got.By.Equal(want) || len(got.Parties) != 2 {
			t.Errorf("with %d sightings: got %+v, want %v and both parties", len(seen), got, want)
		}
	}
	for why, seen := range map[string][]proof.Sighting{"(seen)": {sighting, sighting}, "no sightings": nil} {
		if _, err := fetch(seen); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("got %v, want %q", err, why)
		}
	}
}
