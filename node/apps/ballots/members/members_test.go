package members_test

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// listOf returns a vault whose member list was imported from a file.
func listOf(t *testing.T, file string) *vault.Vault {
	t.Helper()
	dir := t.TempDir()
	key := must(vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), dir))
	if err := vault.Create(t.Context(), dir, ledger.Hash{1}, key); err != nil {
		t.Fatal(err)
	}
	v := must(vault.Open(t.Context(), dir, ledger.Hash{1}, key))
	t.Cleanup(func() { _ = v.Close() })
	u := compare(v, file)
	if err := u.Apply(t.Context(), v, u.Token, members.Keep); err != nil {
		t.Fatal(err)
	}
	return v
}

func compare(v *vault.Vault, file string) *members.Update {
	return must(members.Compare(v, strings.NewReader(file), roll.Options{}))
}

func describe(u *members.Update) string {
	var out []string
	for _, m := range u.Added {
		out = append(out, "+"+m.Person.Name)
	}
	for _, c := range u.Changed {
		for _, f := range c.Fields {
			out = append(out, fmt.Sprintf("%s:%s>%s", f.Field, f.From, f.To))
		}
	}
	for _, m := range u.Missing {
		out = append(out, "-"+m.Person.Name)
	}
	return strings.Join(out, " ")
}

func TestCompare(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, list, file, want string }{
		{"same people in another order", "name\nAda\nBen\n", "name\nBen\nAda\n", ""},
		{"joined and left", "name\nAda\nBen\n", "name\nAda\nCy\n", "+Cy -Ben"},
		{"new name under one number", "name,number\nAda Old,7\n", "name,number\nAda New,7\n", "name:Ada Old>Ada New"},
		{"one name under two numbers", "name,number\nAda,7\n", "name,number\nAda,8\n", "+Ada -Ada"},
		{"new address", "name,email\nAda,a@example.org\n", "name,email\nAda,b@example.org\n", "email:a@example.org>b@example.org"},
		{"new name at one address", "name,email\nAda Old,a@example.org\n", "name,email\nAda New,A@example.org\n", "email:a@example.org>A@example.org name:Ada Old>Ada New"},
		{"a shared address pairs nobody", "name,email\nAda,f@example.org\nBen,f@example.org\n", "name,email\nCy,f@example.org\n", "+Cy -Ada -Ben"},
		{"namesakes with other birth dates", "name,dob\nAda,1950-01-02\n", "name,dob\nAda,1980-01-02\n", "+Ada -Ada"},
		{"a missing column erases nothing", "name,phone,weight\nAda,0123456,3\n", "name,email\nAda,a@example.org\n", "email:>a@example.org"},
		{"an empty cell erases", "name,phone\nAda,0123456\n", "name,phone\nAda,\n", "phone:0123456>"},
		{"weights", "name,weight\nAda,3\nBen,\n", "name,weight\nAda,4\nBen,\n", "weight:3>4"},
		{"voter IDs and desks are not kept", "name\nAda\n", "name,uuid,card\nAda,a-1,Town hall\n", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			v := listOf(t, c.list)
			u := compare(v, c.file)
			if got := describe(u); got != c.want || u.Wrong > 0 {
				t.Fatalf("differences are %q, want %q; findings: %v", got, c.want, u.Findings)
			}
			if err := u.Apply(t.Context(), v, u.Token, members.Remove); err != nil {
				t.Fatal(err)
			}
			if again := compare(v, c.file); !again.Empty() {
				t.Errorf("after applying them, %q remain", describe(again))
			}
		})
	}
}

// TestNumbersThatChange checks that a member's ID, by which ballots find the address for a card, never
// passes to another person.
func TestNumbersThatChange(t *testing.T) {
	t.Parallel()
	const list = "number,name,email\n01,Ann,ann@example.org\n02,Bob,bob@example.org\n"
	const both = "Ann=Ann,ann@example.org Bob=Bob,bob@example.org"
	for _, c := range []struct {
		name, file string
		doubts     int
		want       string // each earlier member's name, and the details now stored under their ID
		members    int
	}{
		{"a row is inserted", "number,name,email\n01,Al,al@example.org\n02,Ann,ann@example.org\n03,Bob,bob@example.org\n", 1, both, 3},
		{"a row is inserted, without addresses", "number,name\n01,Al\n02,Ann\n03,Bob\n", 1, both, 3},
		{"a row is deleted", "number,name,email\n01,Bob,bob@example.org\n", 2, both, 2},
		{"two rows are swapped", "number,name\n1,Bob\n2,Ann\n", 1, both, 2},
		{"a relative replaces a member", "number,name,email\n01,Bob,bob@example.org\n02,Annie,ann@example.org\n", 2, "Bob=Bob,bob@example.org", 2},
		{"a number and an address change", "number,name,email\n01,Bob,bob@example.org\n02,Ann,new@example.org\n", 1,
			"Ann=Ann,new@example.org Bob=Bob,bob@example.org", 2},
		{"a number is reused", "number,name,email\n02,Cy,cy@example.org\n", 1, "Ann=Ann,ann@example.org", 2},
		{"leading zeros are lost", "number,name,email\n1,Ann,ann@example.org\n2,Bob,bob@example.org\n", 0, both, 2},
		{"a member gets an unused number", "number,name,email\n07,Ann,ann@example.org\n", 1, both, 3},
		{"a name or an address changes", "number,name,email\n01,Anna,ann@example.org\n02,Bob,new@example.org\n", 0,
			"Ann=Anna,ann@example.org Bob=Bob,new@example.org", 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			v := listOf(t, list)
			before := must(members.List(v))

			u := compare(v, c.file)
			if len(u.IdentityDoubts) != c.doubts || u.Asked > 0 {
				t.Errorf("got %v, want %d doubts that need no confirmation", u.IdentityDoubts, c.doubts)
			}
			if err := compare(v, c.file).Apply(t.Context(), v, u.Token, members.Keep); err != nil {
				t.Fatal(err)
			}

			var got []string
			for _, old := range before {
				if now, err := members.Get(v, old.ID); err == nil {
					got = append(got, old.Person.Name+"="+now.Person.Name+","+now.Person.Email)
				}
			}
			if n := len(must(members.List(v))); strings.Join(got, " ") != c.want || n != c.members {
				t.Errorf("got %q among %d members, want %q among %d", got, n, c.want, c.members)
			}
			if again := compare(v, c.file); len(again.IdentityDoubts)+len(again.Added)+len(again.Changed) > 0 {
				t.Errorf("a second import finds %q and %v", describe(again), again.Findings)
			}
		})
	}
}

func TestNamesakesKeepTheirEntries(t *testing.T) {
	t.Parallel()
	const heading = "number,name,email,street\n"
	for _, c := range []struct{ name, list, file, want, named string }{
		{
			"renumbered without email addresses",
			"1,Jo Li,,Mill Lane\n2,Jo Li,,High St\n", "1,Al,,Quay\n2,Jo Li,,Mill Lane\n3,Jo Li,,High St\n",
			"+Al number:1>2 number:2>3", "",
		},
		{
			"swapped numbers",
			"1,Jo Li,a@example.org,\n2,Jo Li,b@example.org,\n", "1,Jo Li,b@example.org,\n2,Jo Li,a@example.org,\n",
			"number:2>1 number:1>2", "",
		},
		{
			"a leaver's number and a new email address",
			"1,Jo Li,a@example.org,Mill Lane\n2,Jo Li,b@example.org,High St\n", "1,Jo Li,c@example.org,High St\n",
			"addr1:Mill Lane>High St email:a@example.org>c@example.org -Jo Li", "Jo Li (1) → Jo Li (1)",
		},
		{
			"a reused number without email addresses",
			"1,Uma Ulm,,\n", "1,Pia Pine,,\n",
			"name:Uma Ulm>Pia Pine", "Uma Ulm (1) → Pia Pine (1)",
		},
	} {
		u := compare(listOf(t, heading+c.list), heading+c.file)
		var named []string
		for _, doubt := range u.IdentityDoubts {
			named = append(named, doubt.Examples...)
		}
		if describe(u) != c.want || len(u.IdentityDoubts) != 1 || strings.Join(named, ", ") != c.named {
			t.Errorf("%s: got %q with %v", c.name, describe(u), u.IdentityDoubts)
		}
	}
}

func TestOrdinaryChangesRaiseNoDoubts(t *testing.T) {
	t.Parallel()
	const heading = "number,name,email,date of birth\n"
	for _, c := range []struct{ name, list, file, want string }{
		{
			"a son joins with his father's former address",
			"1,Jo Li,a@example.org,\n", "1,Jo Li,b@example.org,\n4,Jo Li,a@example.org,\n",
			"+Jo Li email:a@example.org>b@example.org",
		},
		{
			"a married name without a common word",
			"1,田中花子,a@example.org,1980-01-20\n", "1,鈴木花子,a@example.org,1980-01-20\n",
			"name:田中花子>鈴木花子",
		},
		{
			"a corrected birth date",
			"1,Jo Li,a@example.org,1980-01-20\n", "1,Jo Li,a@example.org,1980-01-21\n",
			"dob:1980-01-20>1980-01-21",
		},
	} {
		u := compare(listOf(t, heading+c.list), heading+c.file)
		if describe(u) != c.want || len(u.IdentityDoubts) != 0 {
			t.Errorf("%s: got %q with %v", c.name, describe(u), u.IdentityDoubts)
		}
	}
}

func TestNewcomerInheritsOnlyTheNumber(t *testing.T) {
	t.Parallel()
	u := compare(listOf(t, "number,name,email\n1,Ann Lee,ann@example.org\n"), "number,name\n1,Carl Diaz\n")
	if len(u.Changed) != 1 || u.Changed[0].Person.Email != "" || len(u.IdentityDoubts) != 1 {
		t.Errorf("got %q with %v", describe(u), u.IdentityDoubts)
	}
}

func TestMissingMembersAreKeptUnlessAsked(t *testing.T) {
	t.Parallel()
	v := listOf(t, "name\nAda\nBen\n")
	if err := compare(v, "name\nCy\n").Apply(t.Context(), v, "", members.Keep); err != nil {
		t.Fatal(err)
	}
	if all := must(members.List(v)); len(all) != 3 {
		t.Errorf("%d members, want 3", len(all))
	}
}

func TestKeptMemberLosesAReassignedNumber(t *testing.T) {
	t.Parallel()
	v := listOf(t, "name,number\nAda,101\nBen,102\nCy,103\n")
	u := compare(v, "name,number\nBen,101\n")
	if last := u.IdentityDoubts[len(u.IdentityDoubts)-1]; strings.Join(last.Examples, ",") != "Ada" {
		t.Errorf("no doubt names Ada: %v", u.IdentityDoubts)
	}
	if err := u.Apply(t.Context(), v, u.Token, members.Keep); err != nil {
		t.Fatal(err)
	}

	got := ""
	for _, m := range must(members.List(v)) {
		got += m.Person.Name + "=" + m.Person.Number + " "
	}
	if want := "Ada= Ben=101 Cy=103 "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLapsedMembers(t *testing.T) {
	t.Parallel()
	v := listOf(t, "name\nAda\nBen\n")
	const file = "name,status\nAda,active\nBen,lapsed\n"
	asked := compare(v, file)
	if asked.Asked != 1 || asked.Lapsed != 1 || !asked.Empty() {
		t.Errorf("without an answer: %+v", asked)
	}
	omitted := must(members.Compare(v, strings.NewReader(file), roll.Options{OmitLapsed: true}))
	if omitted.Asked != 0 || omitted.Lapsed != 1 || describe(omitted) != "-Ben" || omitted.Token == asked.Token {
		t.Errorf("left out: %+v", omitted)
	}
}

func TestSaveAndRemove(t *testing.T) {
	t.Parallel()
	v := listOf(t, "name,number\nAda,7\n")
	var bad *vault.FieldError
	if _, err := members.Save(t.Context(), v, members.Member{Person: vault.Person{Name: "Ben", Number: "7"}}); !errors.As(err, &bad) || bad.Field != "number" {
		t.Errorf("a number that is taken: %v", err)
	}
	id := must(members.Save(t.Context(), v, members.Member{Person: vault.Person{Name: "Ben"}}))
	edited := members.Member{ID: id, Person: vault.Person{Name: "Benjamin"}, Weight: 2}
	must(members.Save(t.Context(), v, edited))
	if found := must(members.Search(v, "benj")); len(found) != 1 || found[0] != edited {
		t.Errorf("found %d members after the edit", len(found))
	}
	if _, err := v.Forget(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	if _, err := members.Save(t.Context(), v, edited); !errors.Is(err, vault.ErrNoEntry) {
		t.Errorf("editing a removed member: %v", err)
	}
	voter := vault.NewEntry(ledger.Hash{2}.String(), vault.Person{Name: "Cy"})
	must(v.Put(t.Context(), voter))
	if _, err := members.Get(v, voter.ID); !errors.Is(err, vault.ErrNoEntry) {
		t.Errorf("reading a ballot's entry as a member: %v", err)
	}
}

func TestExportReadsBackUnchanged(t *testing.T) {
	t.Parallel()
	v := listOf(t, "name;number;email;phone;dob;city;language;weight;notes\nZoë Müller;007;z@example.org;+44 20 7946 0000;1980-02-29;Köln;de;3;\"a, b\"\nBen;;;;;;;;\n")
	var table bytes.Buffer
	if err := members.WriteTable(&table, must(members.List(v))); err != nil {
		t.Fatal(err)
	}
	if u := compare(v, table.String()); !u.Empty() || u.Wrong > 0 || u.Unchanged != 2 {
		t.Errorf("differences: %q; findings: %v", describe(u), u.Findings)
	}
}
