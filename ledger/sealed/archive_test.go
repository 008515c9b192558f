package sealed

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/needtest"
)

// tampering are ways to change an archive so that all its hashes are right.
var tampering = map[string]func(a *Archive){
	"a wrong proof": func(a *Archive) {
		v := &a.Voters[a.voted(0)]
		v.Vote = slices.Clone(v.Vote)
		v.Vote[len(v.Vote)-proofSize-1-32] ^= 1 // in the last response but that of the signature
	},
	"two votes in each other's name": func(a *Archive) {
		i, j := a.voted(0), a.voted(1)
		a.Voters[i].Vote, a.Voters[j].Vote = a.Voters[j].Vote, a.Voters[i].Vote
	},
	"a vote left out":  func(a *Archive) { a.Voters[a.voted(0)].Vote = nil },
	"a weight changed": func(a *Archive) { a.Weights = true; a.Voters[a.voted(0)].Weight++ },
	"a share changed": func(a *Archive) { // its first two points swap places
		share := a.Shares[0].Share
		a.Shares[0].Share = slices.Concat(share[32:64], share[:32], share[64:])
	},
	"another sum": func(a *Archive) {
		sum := a.Election.NewSum()
		for _, v := range a.Voters {
			if v.Vote != nil {
				_ = sum.Add(v.Vote, v.Weight+1)
			}
		}
		a.Sum = sum.Document()
	},
	"other totals": func(a *Archive) { a.Totals[0] = slices.Clone(a.Totals[0]); a.Totals[0][0]++ },
}

// voted returns the place of the n-th voter who voted.
func (a *Archive) voted(n int) int {
	for i := range a.Voters {
		if a.Voters[i].Vote != nil {
			if n == 0 {
				return i
			}
			n--
		}
	}
	panic("too few votes")
}

// tampered returns a copy of an archive after one of them.
func (a *Archive) tampered(how string) *Archive {
	c := *a
	c.Voters, c.Shares, c.Totals = slices.Clone(a.Voters), slices.Clone(a.Shares), slices.Clone(a.Totals)
	tampering[how](&c)
	return &c
}

func (a *Archive) bytes(t testing.TB) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := a.Write(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestArchive(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		w := newWorld(t, seed, 2+int(seed), 2+int(seed)/2, question(2, 0, 1), question(4, 2, 3))
		a := w.hold(t, 7, 5, seed > 0)
		raw := a.bytes(t)
		read, err := ReadArchive(bytes.NewReader(raw))
		if err != nil {
			t.Fatal(err)
		}
		if err := read.Verify(onBothCores); err != nil {
			t.Fatal(err)
		}
		read.Shares = append(read.Shares, Share{Trustee: 2, Share: []byte("unchecked")})
		if read.Verify(ledgertest.InTurn) == nil {
			t.Error("a share passes that nobody needs")
		}
		if seed == 0 { // without weights nothing says that one was changed
			continue
		}
		for how := range tampering {
			read, err := ReadArchive(bytes.NewReader(a.tampered(how).bytes(t)))
			if err != nil {
				t.Fatalf("%s: %v", how, err)
			}
			err = read.Verify(ledgertest.InTurn)
			if err == nil {
				t.Errorf("%s passes", how)
			}
			t.Log(how+":", err)
		}
		for range 5 { // any change at all, and any end
			at := w.below(len(raw))
			changed := slices.Clone(raw)
			changed[at] ^= 1 << w.below(8)
			if _, err := ReadArchive(bytes.NewReader(changed)); err == nil {
				t.Errorf("taken with another byte %d", at)
			}
			if _, err := ReadArchive(bytes.NewReader(raw[:at])); err == nil {
				t.Errorf("taken with %d of %d bytes", at, len(raw))
			}
		}
	}
}

// TestBeleniosTool has belenios-tool check an archive of a fresh election, and others that were
// tampered with: scripts/belenios runs it.
func TestBeleniosTool(t *testing.T) {
	tool := os.Getenv("BELENIOS_TOOL")
	if tool == "" {
		needtest.Skip(t, "belenios-tool (scripts/belenios installs it and runs them)")
	}
	var fresh [8]byte
	_, _ = rand.Read(fresh[:4])
	seed := binary.LittleEndian.Uint64(fresh[:])
	t.Logf("seed %d", seed)
	odd := Question{Text: "\x00\x1f\x7f\u2028 \"\\/ <>& \t\r\n é ☃ 𝄞 \ufeff", Options: []string{"", "x"}, Max: 2}
	w := newWorld(t, seed, 4, 3, odd, question(5, 1, 3))
	if problem := beleniosTool(t, tool, w.hold(t, 3, 0, false)); problem != "" {
		t.Errorf("belenios-tool refuses an archive without votes: %s", problem)
	}
	a := w.hold(t, 12, 10, true)
	start := time.Now()
	if problem := beleniosTool(t, tool, a); problem != "" {
		t.Fatalf("belenios-tool refuses the archive: %s", problem)
	}
	t.Logf("belenios-tool takes the archive, in %s", time.Since(start).Round(time.Millisecond))
	beleniosVote(t, tool, w)
	beleniosRefuses(t, tool, a)
}

// TestBeleniosArchive has belenios-tool check the archive of an election that was held, and refuse it after each kind of
// tampering: scripts/belenios FILE runs it.
func TestBeleniosArchive(t *testing.T) {
	tool, file := os.Getenv("BELENIOS_TOOL"), os.Getenv("BELENIOS_ARCHIVE")
	if tool == "" || file == "" {
		needtest.Skip(t, "belenios-tool and an archive (make belenios provides both)")
	}
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	a, err := ReadArchive(bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(a.bytes(t), raw) {
		t.Error("the archive is written otherwise when it was read")
	}
	if problem := beleniosTool(t, tool, a); problem != "" {
		t.Fatalf("belenios-tool refuses the archive: %s", problem)
	}
	t.Logf("belenios-tool takes the archive of %q, with %d voters", a.Election.Title, len(a.Voters))
	beleniosRefuses(t, tool, a)
}

// beleniosRefuses has belenios-tool refuse an archive after each kind of tampering.
func beleniosRefuses(t *testing.T, tool string, a *Archive) {
	t.Helper()
	for how := range tampering {
		problem := beleniosTool(t, tool, a.tampered(how))
		if problem == "" {
			t.Errorf("belenios-tool takes an archive with %s", how)
		}
		t.Logf("%s: %s", how, problem)
	}
}

// beleniosVote has belenios-tool make a vote, which has to be valid here. Its voters have secrets of
// another kind than cards (§4.8), but the votes are of one kind.
func beleniosVote(t *testing.T, tool string, w *world) {
	t.Helper()
	const secret = "abcde-fghijk-mnopq-rstuvw"
	var wide []byte
	for _, i := range "01" {
		half := sha256.Sum256([]byte("derive_credential|" + w.election.UUID() + "|" + string(i) + "|" + secret))
		wide = append(wide, half[:]...)
	}
	slices.Reverse(wide)
	card := encodePoint(new(point).ScalarBaseMult(reduce(wide)))
	a := w.hold(t, 1, 1, false)
	a.Voters = append(a.Voters, Voter{Card: card, Weight: 1})
	dir := t.TempDir()
	for name, content := range map[string][]byte{a.Election.UUID() + ".bel": a.bytes(t), "secret": []byte(secret), "choice": []byte("[[0,1,1],[1,0,0,0,0,0]]")} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c := exec.CommandContext(t.Context(), tool, "election", "generate-ballot", "--privcred", "secret", "--choice", "choice")
	c.Dir = dir
	var stderr bytes.Buffer
	c.Stderr = &stderr
	ballot, err := c.Output()
	if err != nil {
		t.Fatalf("belenios-tool makes no vote: %v, %s", err, &stderr)
	}
	voter, sealed, err := w.election.ParseBallot(bytes.TrimSpace(ballot))
	if err != nil || voter != card {
		t.Fatalf("the vote of %s, and not %s: %v", voter, card, err)
	}
	if err := w.election.CheckVote(card, sealed); err != nil {
		t.Errorf("a vote of belenios-tool: %v", err)
	}
}

// beleniosTool runs the commands that together check all of an archive, and returns what they find.
func beleniosTool(t *testing.T, tool string, a *Archive) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, a.Election.UUID()+".bel"), a.bytes(t), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(command string) (stdout []byte, problem string) {
		c := exec.CommandContext(t.Context(), tool, "election", command)
		c.Dir = dir
		// Without this it checks votes in processes of their own, and forgets what they say.
		c.Env = append(os.Environ(), "LWT_ASYNC_METHOD=none")
		var stderr bytes.Buffer
		c.Stderr = &stderr
		stdout, err := c.Output()
		if err != nil {
			return nil, fmt.Sprintf("%s: %v, %q", command, err, stderr.String())
		}
		return stdout, ""
	}
	if _, problem := run("verify"); problem != "" {
		return problem
	}
	tally, problem := run("compute-encrypted-tally")
	if problem != "" {
		return problem
	}
	checksums, problem := run("compute-checksums")
	if problem != "" {
		return problem
	}
	var named struct {
		Tally string `json:"encrypted_tally"`
	}
	if err := json.Unmarshal(checksums, &named); err != nil {
		t.Fatal(err)
	}
	tally, _, _ = bytes.Cut(tally, []byte("\n"))
	if hash := sha256.Sum256(tally); hex.EncodeToString(hash[:]) != named.Tally {
		return "the votes have another sum than the archive names"
	}
	return ""
}
