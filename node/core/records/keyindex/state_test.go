package keyindex

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
)

// The keys are in order. Some are prefixes of others.
var stateKeys = []string{"A", "A/1", "A1", "é"}

// randomUpdate returns a record that deletes or changes a key, and that usually replaces some of its records.
func randomUpdate(t *testing.T, g *ledger.Genesis, r *rand.Rand, before []*ledger.Entry) *ledger.Draft {
	key := stateKeys[r.IntN(len(stateKeys))]
	var replaces []record.ContentID
	for _, e := range before[max(0, len(before)-12):] {
		if KeyOf(e.Header.Kind, e.Header.RecordUUID) == NewKey("order", key) && r.IntN(4) > 0 {
			replaces = append(replaces, contentOf(t, e).ID)
		}
	}
	update, err := document.NewUpdate(key, replaces)
	must(t, err)

	wrap := update.Payload
	if r.IntN(5) == 0 {
		wrap = document.Payload
	}
	payload, err := wrap("order", []byte([]string{"null", "1", "2", "3"}[r.IntN(4)]))
	must(t, err)
	header, err := document.Header("order", key, ledgertest.Start.Add(time.Duration(len(before))*time.Second))
	must(t, err)
	d, err := livecount.DraftAs(t.Context(), g, header, "order", payload, nil, 1)
	must(t, err)
	return d
}

func contentOf(t *testing.T, e *ledger.Entry) document.Content {
	c, err := document.Parse(e.Header.Kind, e.Record)
	must(t, err)
	return c
}

// stateByTheRule applies the documented rule to the whole ledger.
func stateByTheRule(t *testing.T, r *records.Reader, f Filter) (rows []string) {
	c, err := store.CatalogOf(t.Context(), r.Store())
	must(t, err)
	type version struct {
		party string
		document.Content
	}
	current, published := map[Key][]version{}, map[string]bool{}

	for e, err := range c.Chain(t.Context()) {
		must(t, err)
		standings, err := r.Standings(t.Context(), []records.Place{records.PlaceOf(e)})
		must(t, err)
		mayBeConfirmed := !c.IsDisputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})
		counts := standings[0].State == records.Confirmed || (f.Unconfirmed && mayBeConfirmed)
		v := version{e.Header.Origin.String(), contentOf(t, e)}
		if !counts || (f.Party != "" && f.Party != v.party) {
			continue
		}

		key := KeyOf(e.Header.Kind, e.Header.RecordUUID)
		isReplaced := func(old version) bool { return old.party == v.party || slices.Contains(v.Replaces(), old.ID.String()) }
		current[key] = append(slices.DeleteFunc(current[key], isReplaced), v)
		published[v.Key()] = true
	}

	for _, key := range stateKeys {
		versions := current[NewKey("order", key)]
		if !published[key] || (len(versions) == 1 && string(versions[0].JSON) == "null") {
			continue
		}
		row := key
		for _, v := range versions {
			row += " " + v.ID.String()[:8]
		}
		rows = append(rows, row)
	}
	return rows
}

// listState returns all keys, which it reads in pages of two.
func listState(t *testing.T, x *Index, f Filter) (rows []string) {
	for q := (StateQuery{Filter: f, Kind: "order", Limit: 2}); ; {
		page, err := x.State(t.Context(), q)
		must(t, err)
		for _, k := range page.Keys {
			row := k.Key
			for _, v := range k.Current {
				row += " " + v.ID.String()[:8]
			}
			rows = append(rows, row)
		}
		if q.After = page.Last; q.After == "" {
			return rows
		}
	}
}

// The histories have partitions and forks, and their entries arrive in a random order. The rule reads only the
// ledger, so nodes that follow it agree.
func TestStateFollowsTheRule(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	doc.Members = ledgertest.Doc("alice", "bob", "mallory", "trudy").Members
	g := ledgertest.Genesis(t, doc)
	filters := []Filter{{}, {Unconfirmed: true}, {Party: ledgertest.Origin("mallory").String()}}

	conflicts := 0
	for seed := range ledgertest.Number(t, "PYVNODE_HISTORIES", 10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 165))
			entries := ledgertest.ForksOf(t, g, r, 80, func(_ string, before []*ledger.Entry) *ledger.Draft {
				return randomUpdate(t, g, r, before)
			})
			s := openStore(t, g, store.Options{})
			indexes := []*Index{openIndex(t, s, t.TempDir()), openIndex(t, s, "")}

			for arrival, more := storetest.NewArrival(s, r, entries), true; more; {
				if more = arrival.Step(t); more && r.IntN(20) > 0 {
					continue
				}
				for _, f := range filters {
					want := stateByTheRule(t, indexes[0].reader, f)
					for i, x := range indexes {
						if got := listState(t, x, f); !slices.Equal(got, want) {
							t.Fatalf("index %d with %+v: got %q, want %q", i, f, got, want)
						}
					}
					if f == (Filter{}) && slices.ContainsFunc(want, func(row string) bool { return strings.Count(row, " ") > 1 }) {
						conflicts++
					}
				}
			}
		})
	}
	if conflicts == 0 {
		t.Error("no history has a confirmed conflict")
	}
}

func TestHistoryOfALongKeyIsPaged(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	checkIndexed(t, openIndex(t, openStore(t, g, store.Options{}, fill(t, g, 0, 300)...), t.TempDir()))
}
