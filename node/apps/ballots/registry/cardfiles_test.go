package registry_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestCardFiles: the cards of a ballot are there until they are removed, and nothing else can be read by
// way of them.
func TestCardFiles(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	r, ballot := registryOf(t, n, ballottest.Roof())
	id, err := record.ParseContentID(ballot)
	nodetest.Must(t, err)
	files := registry.CardFilesOf(n.Dir, id)
	if names, err := files.List(); err != nil || names != nil {
		t.Errorf("before there are any: %v, %v", names, err)
	}
	_, err = r.EnterRoll(t.Context(), strings.NewReader("name;card\nAna;card\nBen;Town hall\n"), registry.EnterRoll{Ballot: ballot, Cards: files.Dir}, nil)
	nodetest.Must(t, err)
	names, err := files.List()
	nodetest.Must(t, err)
	if !slices.Equal(names, []string{"cards.csv", "sheets-001.html"}) {
		t.Errorf("%v", names)
	}
	sheet, err := files.Read("sheets-001.html")
	nodetest.Must(t, err)
	if !strings.Contains(string(sheet), "<bdi>Ana</bdi>") {
		t.Error("the sheet is not Ana's")
	}
	for _, name := range []string{"", ".", "..", "LOCK", "../../identity.pem", "sheets-002.html"} {
		if raw, err := files.Read(name); err == nil || explain.Error(err).Class != problem.ClassNotFound {
			t.Errorf("%q: %d bytes, %v", name, len(raw), err)
		}
	}
	found, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot, Find: "ben"}, nil)
	nodetest.Must(t, err)
	if len(found) != 1 || found[0].Person.Name != "Ben" || found[0].By != "Town hall" {
		t.Errorf("found %+v", found)
	}
	nodetest.Must(t, files.Remove())
	if names, err := files.List(); err != nil || names != nil {
		t.Errorf("after they were removed: %v, %v", names, err)
	}
}
