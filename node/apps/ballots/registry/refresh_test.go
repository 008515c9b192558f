package registry_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestRefresh checks that all stored letters follow an amendment without the vault, and keep their
// codes. A file without its source data is reported and left alone.
func TestRefresh(t *testing.T) {
	t.Parallel()
	d := ballottest.Roof()
	r, ballot := registryOf(t, nodetest.NewNode(t), d)
	files := registry.CardFiles{Dir: filepath.Join(t.TempDir(), "cards")}
	_, _, err := enter(t, r, ballot, files.Dir, "name;card;language\nAna;card;tr\nBen;Town hall;\nCem;card;\n")
	nodetest.Must(t, err)
	cem, err := r.FindVoter(t.Context(), ballot, "Cem", nil)
	nodetest.Must(t, err)
	_, err = r.Reissue(t.Context(), registry.Reissue{Ballot: ballot, Voter: cem.VoterID}, nil, func(a *cards.About, v *cards.Voter) error {
		return ballottest.WriteCardFile(files.Dir, a, v)
	})
	nodetest.Must(t, err)
	read := func(name string) string {
		raw, err := files.Read(name)
		nodetest.Must(t, err)
		return string(raw)
	}
	names, err := files.List()
	nodetest.Must(t, err)
	// What identifies voters: names, codes and QR codes in letters, and card texts in the table.
	personal := regexp.MustCompile(`<bdi>(Ana|Ben|Cem)</bdi>|class="code">.*|<img src="[^"]+"|pyvnode:card[^,]+`)
	before := map[string][]string{}
	for _, name := range names {
		before[name] = personal.FindAllString(read(name), -1)
	}
	old := regexp.MustCompile(` data-(about|voter)="[^"]*"`).ReplaceAllString(read("sheets-001.html"), "")
	nodetest.Must(t, os.WriteFile(filepath.Join(files.Dir, "old.html"), []byte(old), 0o600))

	d.Title, d.Language = "Dach", "de"
	ballottest.Act(t, r.Elections, ballots.Act{Action: ballots.ActionAmend, Ballot: ballot, Draft: d})
	status, err := r.Elections.Status(t.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	done, err := files.Refresh(status)
	if err != nil || len(names) != 3 || !slices.Equal(done.Updated, names) || !slices.Equal(done.Outdated, []string{"old.html"}) || read("old.html") != old {
		t.Fatalf("files %q: got %+v, %v", names, done, err)
	}
	for _, name := range names {
		text := read(name)
		if !strings.Contains(text, "Dach") || strings.Contains(text, ">Roof<") || strings.Contains(text, ",Roof,") {
			t.Errorf("%s has the old title", name)
		}
		if after := personal.FindAllString(text, -1); len(after) == 0 || !slices.Equal(after, before[name]) {
			t.Errorf("%s: voters or codes changed", name)
		}
	}
	if text := read("sheets-001.html"); strings.Count(text, `lang="de"`) != 2 || strings.Count(text, `lang="tr"`) != 1 {
		t.Error("letters are not in the voter's own language, or else the ballot's new one")
	}
	if again, err := files.Refresh(status); err != nil || again.Updated != nil {
		t.Errorf("second time: %+v, %v", again, err)
	}
}
