package roll

import (
	"slices"
	"strings"
	"testing"
)

func readList(t *testing.T, text string) *Roll {
	t.Helper()
	r, err := Read(strings.NewReader(text), Options{Otherwise: Card, Now: now})
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return r
}

func TestStanding(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ heading, good, doubtful string }{
		{"Membership status", "Active", "Lapsed"},
		{"Status", "Life member", "Pending"},
		{"Status", "Current", "Not current"},
		{"Statut adhérent", "À jour", "Radiée"},
		{"Category", "Student", "Adult - suspended"},
		{"Notes", "treasurer", "membership expired in 2024"},
		{"State", "active", "inactive"},
		{"Active?", "TRUE", "FALSE"},
		{"Suspended", "no", "x"},
		{"Deceased", "", "2025-01-03"},
		{"Membership expires", "31/12/2026", "31/12/2025"},
		{"Austrittsdatum", "", "30.06.26"},
	} {
		r := readList(t, "Name;Email;"+c.heading+"\nMira Tolvan;m@example.org;"+c.good+"\nOden Prast;o@example.org;"+c.doubtful+"\n")
		if r.Asked != 1 || !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Asks && f.Reason == Gone && f.Line == 3 }) {
			t.Errorf("%+v: want one question, about line 3; got %v", c, r.Findings)
		}
	}
}

func TestQualifiedHeadings(t *testing.T) {
	t.Parallel()
	for headings, want := range map[string][]Column{
		"First name;Last name;Home Street;Home City;Home Postal Code": {First, Last, "addr1", "city", Zip},
		"Nom adhérent;Prénom de l'adhérent;Adresse personnelle":       {Last, First, "addr1"},
		"MemberFirstName;Member's Surname;Primary Email;Phone (home)": {First, Last, Email, Phone},
		"Name;Mailing Address;Home Street;Home City;Mailing City":     {Name, "addr1", "", "", "city"},
		"Name;Home Address;Address":                                   {Name, "", "addr1"},
		"Name;Spouse Name;Contact First Name;Emergency Phone":         {Name, "", "", ""},
		"Name;Home Number;Member Votes;Member Card":                   {Name, "", "", ""},
	} {
		r := readList(t, headings+"\nMira Tolvan"+strings.Repeat(";", len(want)-1)+"\n")
		if !slices.Equal(r.Columns, want) {
			t.Errorf("%s: got %q, want %q", headings, r.Columns, want)
		}
	}
}

func TestUnknownColumnsShareOneFinding(t *testing.T) {
	t.Parallel()
	r := readList(t, "Name;Shoe size;Boat;Joined\nMira Tolvan;38;Ada;2001\n")
	if len(r.Findings) != 1 || !strings.Contains(r.Findings[0].String(), "columns B, C, D") || len(r.Findings[0].Examples) != 3 {
		t.Errorf("findings: %v", r.Findings)
	}
}
