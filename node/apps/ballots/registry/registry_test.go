package registry_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// registryOf returns the office of a node, with an empty vault, and a ballot that is defined.
func registryOf(t testing.TB, n *nodetest.Party, d *ballots.BallotDraft) (*registry.Registry, string) {
	t.Helper()
	key, err := vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), n.Dir)
	nodetest.Must(t, err)
	nodetest.Must(t, registry.CreateVault(t.Context(), n.Dir, key))
	v, err := registry.OpenVault(t.Context(), n.Dir, key)
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, v.Close()) })
	r := &registry.Registry{Elections: ballottest.Elections(n), Genesis: n.Genesis(), Vault: v, Names: map[ledger.Origin]string{n.Own: "Town hall"}}
	return r, ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
}

// enter enters a list with a yes to all that it asks, and returns what became of it with its findings as text.
func enter(t testing.TB, r *registry.Registry, ballot, dir, list string) (*registry.Entered, string, error) {
	t.Helper()
	ask := registry.EnterRoll{Ballot: ballot, Cards: dir, DryRun: true}
	if shown, _ := r.EnterRoll(t.Context(), strings.NewReader(list), ask, nil); shown != nil {
		ask.Agreed = shown.Agree
	}
	ask.DryRun = false
	e, err := r.EnterRoll(t.Context(), strings.NewReader(list), ask, nil)
	var found []string
	if e != nil {
		for _, f := range e.Findings {
			found = append(found, fmt.Sprintf("%d %s %v", f.Line, f.Reason, f.Wrong))
		}
	}
	return e, strings.Join(found, "; "), err
}

// cardsHold checks that every voter with a card of the office has it in the file, and returns the
// number of voters.
func cardsHold(t *testing.T, r *registry.Registry, ballot, dir string) int {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, "cards.csv"))
	nodetest.Must(t, err)
	held, err := cards.Read(raw)
	nodetest.Must(t, err)
	codes := map[string]election.Code{}
	for _, h := range held {
		codes[h.VoterID] = h.Code
	}
	voters, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	seen := map[string]bool{}
	for _, v := range voters {
		if v.Person == nil || seen[v.Commit] {
			t.Errorf("voter %s is nobody, or somebody who is registered twice", v.VoterID)
		}
		seen[v.Commit] = true
		b, err := r.Elections.Status(t.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
		nodetest.Must(t, err)
		code, ok := codes[v.VoterID]
		if !ok || (v.Card != nil && !code.IsZero() && election.CardKeyOf(code.CardKey(r.Genesis.Network(), b.ID)) != *v.Card) {
			t.Errorf("the card of voter %s is lost", v.VoterID)
		}
	}
	return len(voters)
}

// TestEnterRoll: a list that is given again, longer, or corrected, registers nobody twice.
func TestEnterRoll(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	d := ballottest.Roof()
	d.Weights = true
	r, ballot := registryOf(t, n, d)
	dir := filepath.Join(t.TempDir(), "cards")
	key := election.CardKeyOf(election.NewCode().CardKey(n.Genesis().Network(), [32]byte{1}))
	const heading = "name;dob;number;address;weight;card;key;voter id\n"
	list := heading + "Ana Núñez;1980-02-29;1;Old Road 1;3;card;;\n" + // 2
		"Ben;;;;1;card;;\nBen;;;;1;card;;\n" + // 3, 4: two of whom nothing else is known
		"Cem;1990-01-01;2;;1;town hall;;10231\n" + // 5
		"Dan;1991-01-01;3;;1;;" + key.String() + ";\n" // 6
	got, found, err := enter(t, r, ballot, dir, list)
	if err != nil || got.New != 5 || found != "1 published false; 4 same-name false" || len(got.Places) != 3 || got.Last == nil || len(got.Sheets) != 1 {
		t.Fatalf("%+v %s: %v", got, found, err)
	}
	if n := cardsHold(t, r, ballot, dir); n != 5 {
		t.Errorf("%d voters", n)
	}
	before, err := os.ReadFile(got.Cards)
	nodetest.Must(t, err)
	named, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	var table bytes.Buffer
	nodetest.Must(t, registry.WriteVoters(&table, named))
	for what, raw := range map[string][]byte{"the file of cards": before, "the list of voters": table.Bytes()} {
		next, err := roll.Read(bytes.NewReader(raw), roll.Options{Desks: []string{"Town hall"}, Weighing: roll.ByWeight})
		if err != nil || len(next.Rows) != 5 || next.Asked != 1 { // the two of whom nothing else is known
			t.Fatalf("%s is no roll for the next ballot: %+v, %v", what, next, err)
		}
		for _, row := range next.Rows {
			if row.Person.Voter != "" || (row.Person.Name == "Ana Núñez" && (row.Weight != 3 || row.Person.Number != "1")) || (row.Person.Name == "Cem") != (row.Desk != "") {
				t.Errorf("%s: %+v", what, row)
			}
		}
	}
	entries := n.S.Held().Entries
	for what, list := range map[string]string{
		"the same": list,
		"moved":    strings.Replace(list, "Old Road 1", "New Street 9", 1),
		"a part":   heading + "Cem;1990-01-01;2;;1;town hall;;10231\n",
	} {
		got, found, err := enter(t, r, ballot, dir, list)
		after, _ := os.ReadFile(filepath.Join(dir, "cards.csv"))
		if err != nil || got.New != 0 || n.S.Held().Entries != entries || len(after) != len(before) {
			t.Errorf("%s: %+v %s: %v; %d bytes, before %d", what, got, found, err, len(after), len(before))
		}
		if (what == "moved") != strings.Contains(found, "2 same-person false") {
			t.Errorf("%s: %s", what, found)
		}
	}
	got, found, err = enter(t, r, ballot, dir, list+"Eve;1992-01-01;4;;1;card;;\n")
	if err != nil || got.New != 1 || got.Held != 5 {
		t.Errorf("one more: %+v %s: %v", got, found, err)
	}
	if n := cardsHold(t, r, ballot, dir); n != 6 {
		t.Errorf("%d voters", n)
	}
	for row, want := range map[string]string{
		"Ana Núñez;1980-02-29;1;Old Road 1;1;card;;\n": "2 bad-weight true",
		"ben;1970-01-01;;;1;card;;\n":                  "2 same-name true",
		"Fay;;9;;1;card;;10231\n":                      "1 published false; 2 same-voter true",
		"Fay;;9;;1;Town hall;" + key.String() + ";\n":  "2 bad-key true",
		"Fay;;9;;1;card;12;\n":                         "2 bad-key true",
	} {
		_, found, err := enter(t, r, ballot, dir, heading+row)
		if err == nil || explain.Error(err).Reason != "bad-roll" || found != want {
			t.Errorf("%s: %q, %v; want %s", row, found, err, want)
		}
	}

	moved := registry.EnterRoll{Ballot: ballot, Cards: dir}
	if got, err := r.EnterRoll(t.Context(), strings.NewReader(heading+"Ana Núñez;1980-02-29;1;Old Road 1;3;Town hall;;\n"), moved, nil); err == nil || explain.Error(err).Reason != "not-agreed" || got.Asked != 1 {
		t.Errorf("a voter who votes elsewhere by the list: %+v, %v", got, err)
	}

	// Whoever was taken off the roll can be readmitted, with another voter ID and card.
	voters, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot, Desk: "card"}, nil)
	nodetest.Must(t, err)
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionWithdraw, Ballot: ballot, Voter: voters[0].VoterID})
	again := registry.EnterRoll{Ballot: ballot, Cards: dir, Readmit: []string{voters[0].VoterID}}
	got, err = r.EnterRoll(t.Context(), strings.NewReader(heading+"Ana Núñez;1980-02-29;1;Old Road 1;1;card;;\n"), again, nil)
	if err != nil || got.New != 1 {
		t.Errorf("again: %+v: %v", got, err)
	}
	if n := cardsHold(t, r, ballot, dir); n != 6 {
		t.Errorf("%d voters", n)
	}
	// Of somebody whom the vault does not know nobody can say whether he is on the list.
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: &ballots.Registering{VoterID: "stranger", Commit: ballottest.Commitment, Desk: "this"}})
	if _, _, err := enter(t, r, ballot, dir, heading+"Gus;1992-01-01;7;;1;card;;\n"); err == nil || explain.Error(err).Reason != "unknown-voters" {
		t.Errorf("beside a stranger: %v", err)
	}
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionWithdraw, Ballot: ballot, Voter: "stranger"})
	got, _, err = enter(t, r, ballot, t.TempDir(), strings.Replace(list, ";3;card", ";1;card", 1))
	if err != nil || got.New != 0 || got.Missing != 3 {
		t.Errorf("with the cards elsewhere: %+v, %v", got, err)
	}
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	if _, _, err := enter(t, r, ballot, dir, heading+"Gus;1992-01-01;7;;1;card;;\n"); err == nil || explain.Error(err).Reason != "late" {
		t.Errorf("after the opening: %v", err)
	}
	if found, more, err := r.Vault.Search("Gus", "", 1); err != nil || len(found)+more > 0 {
		t.Errorf("somebody who was refused is in the vault: %v", err)
	}
	nodetest.Must(t, balanced(r, t, ballot))
}

// TestAgree: what a list asks is shown by a dry run alone, and the yes to it fits no other questions. What nobody
// agreed to is not published.
func TestAgree(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	r, ballot := registryOf(t, n, ballottest.Roof())
	entries := n.S.Held().Entries
	try := func(list string, ask registry.EnterRoll) (*registry.Entered, string) {
		t.Helper()
		ask.Ballot, ask.Cards, ask.Read.Otherwise = ballot, filepath.Join(t.TempDir(), "cards"), "card"
		e, err := r.EnterRoll(t.Context(), strings.NewReader(list), ask, nil)
		if err != nil {
			return e, explain.Error(err).Reason
		}
		return e, ""
	}
	const list = "name;voter id;shares\nAna;a.nunez;20\nBen;b.okoro;1\n"
	shown, reason := try(list, registry.EnterRoll{DryRun: true})
	if reason != "" || shown.Asked != 1 || shown.Agree == "" || shown.Findings[0].Examples[0] != "a.nunez" {
		t.Fatalf("%+v %s", shown, reason)
	}
	for what, agreed := range map[string]string{"nothing": "", "another yes": "yes"} {
		if e, reason := try(list, registry.EnterRoll{Agreed: agreed}); reason != "not-agreed" || e.Agree != "" || strings.Contains(fmt.Sprint(e.Findings), "a.nunez") {
			t.Errorf("%s: %+v %s", what, e, reason)
		}
	}
	if _, reason := try(strings.Replace(list, "a.nunez", "1961-05-03", 1), registry.EnterRoll{Agreed: shown.Agree}); reason != "not-agreed" {
		t.Errorf("a list that was changed: %s", reason)
	}
	if n.S.Held().Entries != entries {
		t.Error("something was written")
	}
	if _, reason := try(list, registry.EnterRoll{Agreed: shown.Agree}); reason != "" {
		t.Errorf("agreed: %s", reason)
	}
	if _, reason := try("name;voter id\nCem;c.ozil\n", registry.EnterRoll{Read: roll.Options{Columns: map[string]roll.Column{"voter id": roll.Voter}}}); reason != "" {
		t.Errorf("a column that is named: %s", reason)
	}
	voters, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	var got []string
	for _, v := range voters {
		got = append(got, fmt.Sprint(v.VoterID, " ", v.Weight))
	}
	if want := "a.nunez 1, b.okoro 1, c.ozil 1"; strings.Join(got, ", ") != want {
		t.Errorf("in the ledger: %s; want %s", got, want)
	}
}

// balanced checks that the count refuses nothing of the roll.
func balanced(r *registry.Registry, t *testing.T, ballot string) error {
	tally, err := r.Elections.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil)
	if err == nil && len(tally.Document.Counts[election.Refused]) > 0 {
		err = fmt.Errorf("the count refuses %v", tally.Document.Counts[election.Refused])
	}
	return err
}

// TestReissue: a lost card is replaced, the new one is written down before, and the list of those who
// have not voted knows whose vote stands.
func TestReissue(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	r, ballot := registryOf(t, n, ballottest.Roof())
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionServe, Ballot: ballot})
	_, _, err := enter(t, r, ballot, filepath.Join(t.TempDir(), "cards"), "name;card\nAna;card\nBen;Town hall\nCem;town hall\n")
	nodetest.Must(t, err)
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	voters, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	ana, ben := voters[0], voters[1]
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: ben.VoterID, Chosen: []string{"yes"}})

	var kept *cards.Voter
	keep := func(_ *cards.About, card *cards.Voter) error { kept = card; return nil }
	broken := errors.New("broken")
	before := n.S.Held().Entries
	if _, err := r.Reissue(t.Context(), registry.Reissue{Ballot: ballot, Voter: ana.Entry.String()}, nil, func(*cards.About, *cards.Voter) error { return broken }); !errors.Is(err, broken) || n.S.Held().Entries != before {
		t.Errorf("a card that cannot be kept: %v", err)
	}
	if _, err := r.Reissue(t.Context(), registry.Reissue{Ballot: ballot, Voter: ana.VoterID, DryRun: true}, nil, keep); err != nil || kept != nil || n.S.Held().Entries != before {
		t.Errorf("a dry run: %v", err)
	}
	done, err := r.Reissue(t.Context(), registry.Reissue{Ballot: ballot, Voter: ana.Entry.String()}, nil, keep)
	if err != nil || kept.Person.Name != "Ana" || kept.Code.Print() != done.Code || done.Voter != ana.VoterID {
		t.Errorf("%+v, %v", done, err)
	}
	own := election.CardKeyOf(election.NewCode().CardKey(n.Genesis().Network(), [32]byte{1}))
	if _, err := r.Reissue(t.Context(), registry.Reissue{Ballot: ballot, Voter: ana.VoterID, Key: own.String()}, nil, keep); err != nil || !kept.Code.IsZero() {
		t.Errorf("a key of her own: %v", err)
	}
	for name, reason := range map[string]string{"nobody": "not-registered", "": "not-registered"} {
		if _, err := r.Reissue(t.Context(), registry.Reissue{Ballot: ballot, Voter: name}, nil, keep); err == nil || explain.Error(err).Reason != reason {
			t.Errorf("%q: %v", name, err)
		}
	}
	left, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot, NotVoted: true}, nil)
	if err != nil || len(left) != 2 || left[1].Person.Name != "Cem" || left[0].Person.Name != "Ana" || *left[0].Card != own {
		t.Errorf("not voted: %+v, %v", left, err)
	}
	nodetest.Must(t, balanced(r, t, ballot))
}

// TestRegistryRefuses: what cannot be on a card or in a file is refused before anything is written.
func TestRegistryRefuses(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	r, ballot := registryOf(t, n, ballottest.Roof())
	dir := t.TempDir()
	before := n.S.Held().Entries
	for reason, in := range map[string]registry.EnterRoll{
		"no-such-ballot": {Ballot: "none"}, "no-cards": {Ballot: ballot}, "bad-roll": {Ballot: ballot, Read: roll.Options{Encoding: "none"}},
	} {
		if _, err := r.EnterRoll(t.Context(), strings.NewReader("name;card\nAna;card\n"), in, nil); err == nil || explain.Error(err).Reason != reason {
			t.Errorf("%v, want %s", err, reason)
		}
	}
	unlock, err := durable.LockDir(dir, false)
	nodetest.Must(t, err)
	if _, _, err := enter(t, r, ballot, dir, "name;card\nAna;card\n"); err == nil || explain.Error(err).Reason != "locked" {
		t.Errorf("while somebody else enters a list: %v", err)
	}
	nodetest.Must(t, unlock())
	nodetest.Must(t, os.WriteFile(filepath.Join(dir, "cards.csv"), []byte("name;code\nZephyrine;x\n"), 0o600))
	if _, _, err := enter(t, r, ballot, dir, "name;card\nAna;card\n"); err == nil || explain.Error(err).Reason != "bad-cards" || strings.Contains(err.Error(), "Zephyrine") {
		t.Errorf("a file that is no file of cards: %v", err)
	}
	if n.S.Held().Entries != before {
		t.Error("something was written")
	}
	for _, bad := range []registry.Registry{{Nodes: []string{"/ip4/127.0.0.1/tcp/1"}}, {Page: "vote.example.org"}, {Page: "https://vote.example.org/#x"}} {
		if bad.Check() == nil {
			t.Errorf("%v %q can be on a card", bad.Nodes, bad.Page)
		}
	}
	id := n.Own.String()
	if names, err := registry.NameOrigins([]string{"A=B=" + id}); err != nil || names[n.Own] != "A=B" {
		t.Errorf("%v, %v", names, err)
	}
	for _, bad := range []string{"", "=", "A", "A=", "=" + id, "A=x"} {
		if _, err := registry.NameOrigins([]string{bad}); err == nil {
			t.Errorf("%q names somebody", bad)
		}
	}
}

// TestEnroll: who is registered so already is left alone, and nobody gets a second registration.
func TestEnroll(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	e := ballottest.Elections(n)
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	one := func(voter, commit string) ballots.Registering {
		return ballots.Registering{VoterID: voter, Commit: strings.Repeat(commit, 64), Desk: "this"}
	}
	enroll := func(voters ...ballots.Registering) (*ballots.Enrolled, error) {
		return e.Enroll(t.Context(), ballots.Enrolling{Ballot: ballot, Voters: voters}, nil)
	}
	if got, err := enroll(one("a", "1"), one("b", "2")); err != nil || got.New != 2 || got.Held != 0 {
		t.Fatalf("%+v, %v", got, err)
	}
	if got, err := enroll(one("b", "2"), one("c", "3"), one("a", "1")); err != nil || got.New != 1 || got.Held != 2 {
		t.Errorf("%+v, %v", got, err)
	}
	before := n.S.Held().Entries
	for what, voters := range map[string][]ballots.Registering{
		"another person": {one("d", "4"), one("a", "5")}, "another voter ID": {one("d", "4"), one("e", "1")}, "twice": {one("d", "4"), one("d", "5")},
		"no voter ID": {one("d", "4"), one("", "5")}, "too many": make([]ballots.Registering, ballots.MaxEnrolled+1),
	} {
		if _, err := enroll(voters...); err == nil || n.S.Held().Entries != before {
			t.Errorf("%s: %v", what, err)
		}
	}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	if _, err := enroll(one("a", "1")); err != nil {
		t.Errorf("after the opening nothing new: %v", err)
	}
	if _, err := enroll(one("d", "4")); err == nil || explain.Error(err).Reason != "late" {
		t.Errorf("late: %v", err)
	}
}
