//go:build unix

package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
)

// office is a data directory with a vault, in which rolls are entered.
type office struct {
	t         *testing.T
	bin, work string
}

func (o *office) command(args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(o.bin, "pyvnode"), append([]string{"--data", "data", "--format", "json"}, args...)...)
	cmd.Dir, cmd.Env = o.work, []string{"HOME=" + o.work, "GORACE=atexit_sleep_ms=0"}
	return cmd
}

// run runs a command that must not fail, and returns the lines that it prints.
func (o *office) run(args ...string) [][]byte {
	o.t.Helper()
	var out, said bytes.Buffer
	cmd := o.command(args...)
	cmd.Stdout, cmd.Stderr = &out, &said
	if err := cmd.Run(); err != nil {
		o.t.Fatalf("%q: %v\n%s", args, err, said.String())
	}
	return bytes.Split(bytes.TrimSpace(out.Bytes()), []byte("\n"))
}

// list writes a list of voters: some are alike, and some vote at a desk.
func (o *office) list(voters int) {
	text := "name;number;card\n"
	for i := range voters {
		by := "card"
		if i%5 == 0 {
			by = "hall"
		}
		number := fmt.Sprint(i)
		if i%9 < 2 {
			number = ""
		}
		text += fmt.Sprintf("Voter %d;%s;%s\n", i/9, number, by)
	}
	if err := os.WriteFile(filepath.Join(o.work, "list.csv"), []byte(text), 0o600); err != nil {
		o.t.Fatal(err)
	}
}

// TestRollKilled kills the import of a voter list at many moments. Each registered voter must then
// have a card in the file, and nobody may be registered twice. Repeating the command must complete
// the list.
func TestRollKilled(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	o := &office{t: t, bin: binary(t), work: t.TempDir()}
	o.run("init", "--public", "--strength", "2", "--name", "town")
	o.run("vault", "init", "--key-file", "key")
	const voters = 250
	o.list(voters)
	var origin struct{ Origin string }
	if err := json.Unmarshal(o.run("identity")[0], &origin); err != nil {
		t.Fatal(err)
	}
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 0))
	took, killed, whole := 600*time.Millisecond, 0, 0
	for tries := 0; killed < 12; tries++ {
		if tries > 40 {
			t.Fatalf("seed %d: only %d of so many runs were killed", seed, killed)
		}
		var defined ballots.Acted
		if err := json.Unmarshal(o.run("election", "define", "--recorded", "--title", fmt.Sprint("Ballot ", tries), "--option", "Yes", "--option", "No", "--desk", "this")[0], &defined); err != nil {
			t.Fatal(err)
		}
		ballot, dir := defined.Ballot.ID.String(), fmt.Sprint("cards", tries)
		roll := []string{"election", "roll", "list.csv", "--ballot", ballot, "--cards", dir, "--key-file", "key", "--name", "hall=" + origin.Origin}
		var asked registry.Entered // some are alike, which has to be agreed to
		if err := json.Unmarshal(o.run(append(roll, "--dry-run")...)[0], &asked); err != nil {
			t.Fatal(err)
		}
		for done := false; !done; {
			cmd := o.command(append(roll, "--agree", asked.Agree)...)
			var said bytes.Buffer
			cmd.Stderr = &said
			began := time.Now()
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			moment := time.Duration(r.Int64N(int64(took))) // is what is tried out
			kill := time.AfterFunc(moment, func() { _ = cmd.Process.Kill() })
			err := cmd.Wait()
			kill.Stop()
			switch {
			case err == nil:
				done, took = true, max(took/2, time.Since(began))
			case cmd.ProcessState.ExitCode() >= 0:
				t.Fatalf("seed %d: %v\n%s", seed, err, said.String())
			default:
				killed++
				took += took / 8
			}
			n := o.check(ballot, dir, done)
			if !done && n == voters {
				whole++
			}
			if done && n != voters {
				t.Errorf("seed %d: %d voters are registered, want %d", seed, n, voters)
			}
		}
	}
	t.Logf("seed %d: killed %d times, %d of them after the last registration", seed, killed, whole)
}

// check checks the roll of a ballot against the file of cards, and returns how many voters there are.
func (o *office) check(ballot, dir string, done bool) int {
	o.t.Helper()
	codes := map[string]election.Code{}
	raw, err := os.ReadFile(filepath.Join(o.work, dir, "cards.csv"))
	if err == nil {
		held, err := cards.Read(raw)
		if err != nil {
			o.t.Fatal(err)
		}
		for _, h := range held {
			codes[h.VoterID] = h.Code
		}
	} else if done {
		o.t.Fatal(err)
	}
	var genesis struct{ Network string }
	if err := json.Unmarshal(o.run("network", "show")[0], &genesis); err != nil {
		o.t.Fatal(err)
	}
	card := election.Card{}
	if c, err := election.ParseCard("pyvnode:card/1?network=" + genesis.Network + "&ballot=" + ballot); err == nil {
		card = *c
	} else {
		o.t.Fatal(err)
	}
	people, n := map[string]bool{}, 0
	for _, line := range o.run("election", "voters", ballot, "--key-file", "key") {
		if len(line) == 0 {
			continue
		}
		var v registry.NamedVoter
		if err := json.Unmarshal(line, &v); err != nil {
			o.t.Fatalf("%v: %s", err, line)
		}
		n++
		if v.Entry == nil || people[v.Entry.String()] {
			o.t.Errorf("voter %s is nobody, or registered twice", v.VoterID)
			continue
		}
		people[v.Entry.String()] = true
		code, there := codes[v.VoterID]
		if !there || (v.Card != nil && election.CardKeyOf(code.CardKey(card.Network, card.Ballot)) != *v.Card) {
			o.t.Errorf("the card of voter %s is lost", v.VoterID)
		}
	}
	if sheets, _ := filepath.Glob(filepath.Join(o.work, dir, "sheets-*.html")); done && len(sheets) != 1 {
		o.t.Errorf("sheets: %s", strings.Join(sheets, " "))
	}
	return n
}
