package registry_test

import (
	"encoding/csv"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestRemind: those who can vote and have not are reminded, each in his language and without a code; and a list that says
// the languages only later registers nobody twice.
func TestRemind(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	d := ballottest.Roof()
	d.Proxies = 1
	d.Title, d.Language, d.Closes, d.Zone = "Dach <neu>", "de", "2030-01-02 20:00", "Europe/Berlin"
	r, ballot := registryOf(t, n, d)
	r.Page = "https://vote.example.org/"
	const list = "name;email;address;card;language\nAna Núñez;ana@example.org;Rua 1;card;ar\nBéla;;Rua 2;card;\nCem;;;town hall;tr\nDan;dan@example.org;;town hall;\n"
	dir := filepath.Join(t.TempDir(), "cards")
	for _, list := range []string{strings.NewReplacer(";language", "", ";ar", "", ";tr", "", ";\n", "\n").Replace(list), list} {
		if got, found, err := enter(t, r, ballot, dir, list); err != nil || got.New+got.Held != 4 || (got.Held != 0 && got.New != 0) || found != "" {
			t.Fatalf("%+v %s: %v", got, found, err)
		}
	}
	if _, err := r.Remind(t.Context(), ballot, nil); err == nil || explain.Error(err).Reason != "not-open" {
		t.Errorf("before the opening: %v", err)
	}
	if got, _, err := enter(t, r, ballot, dir, "name;email;card;language;proxy\nEva;eva@example.org;card;Arabic;\nFay;;card;;Eva\n"); err != nil || got.New != 2 {
		t.Fatalf("%+v: %v", got, err)
	}
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionServe, Ballot: ballot})
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	voters, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot, Desk: "Town hall"}, nil)
	nodetest.Must(t, err)
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: voters[1].VoterID}) // Dan's, which is blank

	got, err := r.Remind(t.Context(), ballot, nil)
	if err != nil || got.Voters != 5 || got.Email != 3 || got.Unknown != 0 {
		t.Fatalf("%+v: %v", got, err)
	}
	raw, err := got.Table()
	nodetest.Must(t, err)
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(string(raw), "\ufeff"))).ReadAll()
	nodetest.Must(t, err)
	for i, want := range [][]string{{"Name", "Text"}, {"Ana Núñez", "endet am 2. Januar 2030, 20:00 Europe/Berlin", "https://vote.example.org/de und"}, {"Béla", "Guten Tag Béla,"}, {"Cem", "Wahllokal ab: Town hall"},
		{"Eva", "مرحبًا Eva", "https://vote.example.org/ar"}, {"Eva", "eva@example.org", "وكيل عن Fay"}} {
		line := strings.Join(rows[i], "\t")
		for _, part := range want {
			if !strings.Contains(line, part) {
				t.Errorf("line %d lacks %q: %s", i, part, line)
			}
		}
		if strings.Contains(line, "\n") || strings.Contains(line, "card/1") {
			t.Errorf("line %d has several lines, or a code: %s", i, line)
		}
	}
	letters, err := got.Letters()
	nodetest.Must(t, err)
	if text := string(letters); strings.Count(text, "<section") != 2 || strings.Contains(text, "Ana Núñez") || !strings.Contains(text, "Dach &lt;neu&gt;") {
		t.Errorf("the letters are %s", letters)
	}
	nodetest.Must(t, got.Write(filepath.Join(t.TempDir(), "new", "reminders")))
}
