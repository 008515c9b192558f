package registry_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestMembersAreReused checks that a list uploaded once serves later ballots under fresh IDs, and
// that editing it registers nobody twice.
func TestMembersAreReused(t *testing.T) {
	t.Parallel()
	ctx, n := t.Context(), nodetest.NewNode(t)
	r, first := registryOf(t, n, ballottest.Roof())
	ask := registry.EnterRoll{Ballot: first, Cards: t.TempDir(), KeepMembers: true}
	ask.Read.Otherwise = "card"
	_, err := r.EnterRoll(ctx, strings.NewReader("name\nAda Lovelase\nBen Okri\nCy Young\n"), ask, nil)
	nodetest.Must(t, err)

	list, err := members.List(r.Vault)
	nodetest.Must(t, err)
	list[0].Person.Name = "Augusta King"
	for _, m := range []members.Member{list[0], {Person: vault.Person{Name: "Dee Dee"}}} {
		_, err := members.Save(ctx, r.Vault, m)
		nodetest.Must(t, err)
	}
	_, err = r.Vault.Forget(ctx, list[2].ID)
	nodetest.Must(t, err)
	e, err := r.EnterMembers(ctx, ask, nil)
	nodetest.Must(t, err)
	if e.New != 1 || e.Held != 2 || e.Unlisted != 1 || cardsHold(t, r, first, ask.Cards) != 4 {
		t.Errorf("after the edits: %+v", e)
	}

	d := ballottest.Roof()
	d.Title, d.Weights = "Next year", true
	ask.Ballot, ask.Cards = ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String(), t.TempDir()
	if _, err := r.EnterMembers(ctx, ask, nil); err == nil {
		t.Error("members without a weight were registered without a question")
	}
	ask.DryRun = true
	e, err = r.EnterMembers(ctx, ask, nil)
	nodetest.Must(t, err)
	ask.DryRun, ask.Agreed = false, e.Agree
	_, err = r.EnterMembers(ctx, ask, nil)
	nodetest.Must(t, err)

	seen := map[string]bool{}
	for _, ballot := range []string{first, ask.Ballot} {
		voters, err := r.Voters(ctx, registry.OfVoters{Ballot: ballot}, nil)
		nodetest.Must(t, err)
		for _, v := range voters {
			seen[v.VoterID], seen[v.Commit], seen[v.Card.String()] = true, true, true
		}
	}
	if len(seen) != 3*(4+3) {
		t.Errorf("the two ballots have %d distinct IDs, commitments and keys, want 21", len(seen))
	}
}

func TestMemberWhoIsListedTwiceIsReported(t *testing.T) {
	t.Parallel()
	r, ballot := registryOf(t, nodetest.NewNode(t), ballottest.Roof())
	for _, p := range []vault.Person{
		{Name: "Ann Reed", Number: "098", Email: "ann@example.org"},
		{Name: "Ann Reed", Number: "98", Email: "ann@example.org"},
		{Name: "Bob Reed", Number: "99", Email: "ann@example.org"},
		{Name: "Di Wu", Number: "1", Address: "3 Mill Lane"},
		{Name: "Di Wu", Number: "2", Address: "3 mill lane"},
		{Name: "Di Wu", Number: "3", Address: "5 High St"},
		{Name: "Cy Tan", Born: "1950-01-02", Email: "tan@example.org"},
		{Name: "Cy Tan", Born: "1980-01-02", Email: "tan@example.org"},
	} {
		_, err := members.Save(t.Context(), r.Vault, members.Member{Person: p})
		nodetest.Must(t, err)
	}

	ask := registry.EnterRoll{Ballot: ballot, Cards: t.TempDir()}
	ask.Read.Otherwise = "card"
	entered, err := r.EnterMembers(t.Context(), ask, nil)
	nodetest.Must(t, err)
	if entered.Doubtful != 2 || entered.Findings[0].Line != 2 {
		t.Errorf("the roll reports %v", entered.Findings)
	}

	check, err := registry.CheckBallot(t.Context(), r.Elections, ballots.BallotQuestion{Ballot: ballot}, r.Vault, nil)
	nodetest.Must(t, err)
	if len(check.Findings) != 2 || check.Findings[0].What != registry.SamePerson {
		t.Errorf("the check reports %+v", check.Findings)
	}
}

// TestUpdatedMembersAreAddedOnce updates the member list after it was added to a vote, and adds it again.
func TestUpdatedMembersAreAddedOnce(t *testing.T) {
	t.Parallel()
	const heading = "number,name,email\n"
	const ann = "1,Ann Abel,ann@example.org\n"
	for _, c := range []struct {
		name, file      string
		added, unlisted int
		named           string
	}{
		{"a leaver's number is reused", ann + "2,Pia Pine,pia@example.org\n", 1, 1, "Uma Ulm (2) → Pia Pine (2)"},
		{"a new name and address", ann + "2,Uma Oak,oak@example.org\n", 0, 0, "Uma Ulm (2) → Uma Oak (2)"},
		{"an entirely new name", ann + "2,U. Oak,uma@example.org\n", 0, 0, "Uma Ulm (2) → U. Oak (2)"},
		{"a new number and name", "1,Uma Oak,uma@example.org\n2,Ann Abel,ann@example.org\n", 0, 0, "Uma Ulm (2) → Uma Oak (1)"},
		{"an unused number and a new address", ann + "7,Uma Ulm,new@example.org\n", 1, 1, "Uma Ulm (2) → Uma Ulm (7)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r, ballot := registryOf(t, nodetest.NewNode(t), ballottest.Roof())
			update := func(file string) {
				u, err := members.Compare(r.Vault, strings.NewReader(heading+file), roll.Options{})
				nodetest.Must(t, err)
				nodetest.Must(t, u.Apply(t.Context(), r.Vault, u.Token, members.Remove))
			}
			ask := registry.EnterRoll{Ballot: ballot, Cards: t.TempDir()}
			ask.Read.Otherwise = "card"

			update(ann + "2,Uma Ulm,uma@example.org\n")
			_, err := r.EnterMembers(t.Context(), ask, nil)
			nodetest.Must(t, err)

			update(c.file)
			ask.DryRun = true
			e, err := r.EnterMembers(t.Context(), ask, nil)
			nodetest.Must(t, err)
			if e.New != c.added || e.Unlisted != c.unlisted || len(e.Findings) != 1 {
				t.Fatalf("got %+v", e)
			}
			if f := e.Findings[0]; f.Reason != roll.UnsureMatch || f.Cell != c.named {
				t.Errorf("got the finding %v", f)
			}
		})
	}
}

// TestRenumberedList covers a file whose first column counts its rows, so that a new row renumbers it.
func TestRenumberedList(t *testing.T) {
	t.Parallel()
	const (
		before   = "1,Bea Cole,bea@example.org\n2,Cal Dunn,cal@example.org\n3,Grace Ford,fords@example.org\n"
		newFirst = "1,Abe Bell,abe@example.org\n2,Bea Cole,bea@example.org\n3,Cal Dunn,cal@example.org\n"
		gemma    = ",Gemma Ford,fords@example.org\n"
	)
	t.Run("a new email address raises no doubt", func(t *testing.T) {
		t.Parallel()
		v := newListedVote(t, before)
		u := v.update(newFirst + "4,Grace Ford,grace@example.org\n")
		if e := v.addList(); len(u.IdentityDoubts) != 1 || e.New != 1 || len(e.Findings) != 0 {
			t.Errorf("got the doubts %v, and then %+v", u.IdentityDoubts, e)
		}
	})

	t.Run("the hint works before the opening", func(t *testing.T) {
		t.Parallel()
		v := newListedVote(t, before)
		v.update(newFirst + "4" + gemma)
		v.wantHint("remove the earlier voter from this vote, and add the list again")

		grace, err := v.FindVoter(t.Context(), v.ballot, "Grace", nil)
		nodetest.Must(t, err)
		ballottest.Act(t, v.Elections, ballots.Act{Action: election.ActionWithdraw, Ballot: v.ballot, Voter: grace.VoterID})
		if e := v.addList(); e.New != 1 || len(e.Findings) != 0 {
			t.Errorf("got %+v", e)
		}
	})

	t.Run("the hint works after the opening", func(t *testing.T) {
		t.Parallel()
		v := newListedVote(t, before)
		ballottest.Act(t, v.Elections, ballots.Act{Action: election.ActionOpen, Ballot: v.ballot})
		v.update(newFirst + "4" + gemma)
		v.wantHint("a file that lists only them")

		if e := v.addFile("99" + gemma); e.New != 1 {
			t.Errorf("got %+v", e)
		}
		if u := v.update(newFirst + "4" + gemma); !u.Empty() {
			t.Errorf("the file has changed the member list: %s", u.Summary())
		}
		if e := v.addList(); e.New != 0 {
			t.Errorf("the list adds somebody twice: %+v", e)
		}
	})

	t.Run("the namesake of a voter joins the list", func(t *testing.T) {
		t.Parallel()
		v := newListedVote(t, before)
		v.addFile("99,Grace Ford,fords@example.org\n")
		if all, err := members.List(v.Vault); err != nil || len(all) != 4 {
			t.Errorf("got %+v, %v", all, err)
		}
	})
}

// TestFileOnlyAddsMembers adds a file to an open vote and to the member list, which was renumbered
// after the opening.
func TestFileOnlyAddsMembers(t *testing.T) {
	t.Parallel()
	const (
		registered = "101,Bea Cole,bea@example.org\n102,Fatima Khan,fatima@example.org\n"
		renumbered = "101,Abe Bell,abe@example.org\n102,Bea Cole,bea@example.org\n103,Fatima Khan,fatima@example.org\n"
		noNumber   = "without a number"
		leftOut    = "not added to the member list"
	)
	for _, c := range []struct {
		name, file string
		added      string // the number and name of the new member
		said       string
	}{
		{"a member's number", "103,Yara Fresh,\n", ",Yara Fresh", noNumber},
		{"a relative's number", "103,Yara Khan,\n", ",Yara Khan", noNumber},
		{"the registered numbers", registered + "104,Yara Fresh,\n", "104,Yara Fresh", ""},
		{"a member who cannot vote yet", "103,Abe Bell,abe@example.org\n", "", ""},
		{"a member with another address", "104,Abe Bell,new@example.org\n", "", leftOut},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			v := newListedVote(t, registered)
			ballottest.Act(t, v.Elections, ballots.Act{Action: election.ActionOpen, Ballot: v.ballot})
			v.update(renumbered)
			before, err := members.List(v.Vault)
			nodetest.Must(t, err)

			e := v.addFile(c.file)
			said := ""
			for _, f := range e.Findings {
				said += f.Message
			}
			if e.New != 1 || !strings.Contains(said, c.said) || (c.said == "" && said != "") {
				t.Errorf("got %d new voters and the findings %q", e.New, said)
			}
			v.addFile(c.file) // repeating the file must add nobody

			after, err := members.List(v.Vault)
			nodetest.Must(t, err)
			var added []string
			for _, m := range after {
				if !slices.Contains(before, m) {
					added = append(added, m.Person.Number+","+m.Person.Name)
				}
			}
			if strings.Join(added, " ") != c.added || len(after) != len(before)+len(added) {
				t.Errorf("got the members %+v, want the earlier ones and %q", after, c.added)
			}
		})
	}
}

// listedVote is a vote that takes its voters from the member list, also after the opening.
type listedVote struct {
	*registry.Registry
	t      *testing.T
	ballot string
}

func newListedVote(t *testing.T, rows string) *listedVote {
	draft := ballottest.Roof()
	draft.Late = new(true)
	v := &listedVote{t: t}
	v.Registry, v.ballot = registryOf(t, nodetest.NewNode(t), draft)
	v.update(rows)
	v.addList()
	return v
}

func (v *listedVote) update(rows string) *members.Update {
	u, err := members.Compare(v.Vault, strings.NewReader("number,name,email\n"+rows), roll.Options{})
	nodetest.Must(v.t, err)
	nodetest.Must(v.t, u.Apply(v.t.Context(), v.Vault, u.Token, members.Remove))
	return u
}

func (v *listedVote) addList() *registry.Entered {
	ask := registry.EnterRoll{Ballot: v.ballot, Cards: v.t.TempDir()}
	ask.Read.Otherwise = "card"
	e, err := v.EnterMembers(v.t.Context(), ask, nil)
	nodetest.Must(v.t, err)
	return e
}

// addFile adds the people of a file to the vote, and to the member list.
func (v *listedVote) addFile(rows string) *registry.Entered {
	ask := registry.EnterRoll{Ballot: v.ballot, Cards: v.t.TempDir(), KeepMembers: true}
	ask.Read.Otherwise = "card"
	enter := func(ask registry.EnterRoll) *registry.Entered {
		e, err := v.EnterRoll(v.t.Context(), strings.NewReader("number,name,email\n"+rows), ask, nil)
		nodetest.Must(v.t, err)
		return e
	}
	dryRun := ask
	dryRun.DryRun = true
	ask.Agreed = enter(dryRun).Agree
	return enter(ask)
}

// wantHint adds the member list, which must leave one member out with the given hint.
func (v *listedVote) wantHint(hint string) {
	v.t.Helper()
	if e := v.addList(); len(e.Findings) != 1 || !strings.Contains(e.Findings[0].Hint, hint) {
		v.t.Fatalf("got %+v, want the hint %q", e, hint)
	}
}

func TestChangedNumbersRegisterNobodyTwice(t *testing.T) {
	t.Parallel()
	r, ballot := registryOf(t, nodetest.NewNode(t), ballottest.Roof())
	dir := t.TempDir()
	_, _, err := enter(t, r, ballot, dir, "number,name,card,email\n01,Ann,card,\n02,Bob,card,bob@example.org\n")
	nodetest.Must(t, err)

	got, found, err := enter(t, r, ballot, dir, "number,name,card\n1,Ann,card\n2,Bob,card\n")
	if err != nil || got.New != 0 {
		t.Errorf("without leading zeros: %+v, %s, %v", got, found, err)
	}

	got, _, err = enter(t, r, ballot, dir, "number,name,card,email\n1,Ann,card,\n20,Bob,card,bob@example.org\n")
	if err != nil || got.Asked != 1 {
		t.Errorf("a corrected number raises no question: %+v, %v", got, err)
	}

	_, found, err = enter(t, r, ballot, dir, "number,name,card\n01,Al,card\n02,Ann,card\n03,Bob,card\n")
	if err == nil || !strings.Contains(found, "3 same-number true") {
		t.Errorf("renumbered: %s, %v", found, err)
	}
}
