//go:build linux

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/cards"
)

// TestRollLeaksNothing enters planted people into a roll, through a node that runs, and looks for them
// and for their codes in all that is said, in the ledger, its exports, the journal, logs, and every
// file that nobody asked for.
func TestRollLeaksNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	work, private := t.TempDir(), t.TempDir()
	s := &vaultSite{t: t, work: work, bin: binary(t)}
	s.env = []string{"HOME=" + work, "TMPDIR=" + work, "GORACE=atexit_sleep_ms=0"}
	input := func(name, text string) string {
		path := filepath.Join(private, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const heading = "Name;Date of birth;Number;E-mail;Phone;Address;Card\n"
	const person = "Zephyrine Plantagenet;1931-07-19;PLANT-7731;zephyrine@planted.example;+49 171 5550199264;7 Hidden Lane;card\n"
	list := input("list.csv", heading+person+"Plantagenet, Ben;;;;;Hidden Lane 9;\n")
	changed := input("changed.csv", heading+strings.Replace(person, "7 Hidden", "8 Hidden", 1))
	key, dir := filepath.Join(private, "key"), filepath.Join(private, "cards")

	s.run(false, 0, "", "init", "--public", "--strength", "1")
	running := nodeOf(s)
	node, err := launch(running)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = running.Process.Kill() }() // fails when it has stopped
	if _, err := node.ready(); err != nil {
		t.Fatal(err)
	}
	s.run(false, 0, "", "vault", "init", "--key-file", key)
	s.run(false, 0, "", "election", "define", "--recorded", "--title", "Roof", "--option", "Yes", "--option", "No", "--voters", "both", "--desk", "this")
	roll := func(list string, more ...string) []string {
		return append([]string{"election", "roll", list, "--ballot", "Roof", "--key-file", key, "--cards", dir}, more...)
	}
	if shown := s.run(true, 0, "", roll(list, "--otherwise", "card", "--dry-run")...); len(leaks([]byte(shown))) < 4 {
		t.Fatalf("what is shown is not found, so nothing would be: %s", shown)
	}
	for _, bad := range []string{
		heading + person + person, heading + strings.Replace(person, "1931-07-19", "Plantagenet", 1), heading + strings.Replace(person, ";card", ";Plantagenet", 1), "Plantagenet;Zephyrine\n",
		heading + `"` + person, strings.Replace(heading, "Number", "Plantagenet", 1) + strings.Replace(person, "Zephyrine", "Zephyrine\x07", 1), "{\"name\":\"Plantagenet\"}", heading + person + "Pl\xe4ntagenet\xc3\xa4\xc3\xa4;;",
	} {
		s.run(false, 4, bad, roll("-")...)
	}
	enter := s.command(roll(list, "--otherwise", "card")...)
	enter.Stdout, enter.Stderr = &s.said, &s.said
	if err := enter.Start(); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"cmdline", "environ", "comm"} {
		raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", enter.Process.Pid, name))
		if found := leaks(raw); err != nil || len(found) > 0 {
			t.Errorf("%q in %s of the process, %v", found, name, err)
		}
	}
	if err := enter.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, s.said.String())
	}
	s.run(false, 0, "", roll(changed)...)
	raw, err := os.ReadFile(filepath.Join(dir, "cards.csv"))
	if err != nil {
		t.Fatal(err)
	}
	held, err := cards.Read(raw)
	if err != nil || len(held) != 2 {
		t.Fatalf("%d cards, %v", len(held), err)
	}
	s.run(true, 0, "", "election", "voters", "Roof", "--key-file", key)
	s.run(false, 0, "", "election", "voters", "Roof", "--ids")
	s.run(false, 0, "", "election", "reissue", "Roof", held[0].Entry.String(), "--key-file", key, "--output", filepath.Join(private, "new.html"))
	s.run(false, 3, "", "election", "reissue", "Roof", "nobody", "--key-file", key, "--output", filepath.Join(private, "other.html"))
	s.run(false, 0, "", "election", "open", "Roof")
	s.run(false, 0, "", "election", "status", "Roof")
	s.run(false, 0, "", "election", "events", "Roof")
	s.run(false, 0, "", "journal")
	s.run(false, 0, "", "export", "--output", filepath.Join(work, "readable"))
	s.run(false, 0, "", "export", "--raw", "--output", filepath.Join(work, "raw"))
	if err := node.stop(); err != nil {
		t.Error(err)
	}

	secrets := slices.Clone(planted)
	for _, h := range held {
		secrets = append(secrets, h.Code.Print(), h.Code.Canonical())
	}
	s.look(secrets...)
}
