package roll

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func readAtNorthDesk(t *testing.T, list string) *Roll {
	t.Helper()
	r, err := Read(strings.NewReader(list), Options{Desks: desks, Otherwise: "North Desk", Now: now})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRowCases(t *testing.T) {
	t.Parallel()
	key := "58" + strings.Repeat("66", 31) // the base point of Ed25519
	for _, c := range []struct{ name, list, want string }{
		{"a row without a method gets the default", "name\nAna Ruiz\n", "Ana Ruiz||North Desk|1"},
		{"a split name is joined", "first name,last name\nAna,Ruiz\n", "Ana Ruiz||North Desk|1"},
		{"a house number follows the street", "name,street,house number\nAna Ruiz,High St,12\n", "Ana Ruiz|High St 12|"},
		{"a house number can come first", "name,house number,street\nAna Ruiz,12,High St\n", "Ana Ruiz|12 High St|"},
		{"a weight is read", "name,weight\nAna Ruiz,3\n", "|North Desk|3"},
		{"a key implies a card", "name,key\nAna Ruiz," + key + "\n", "Ana Ruiz|||1"},
		{"a key is of no use at a desk", "name,key,desk\nAna Ruiz," + key + ",North Desk\n", "has no use for a key"},
		{"a name is required", "name,weight\n,3\n", "there is no name"},
	} {
		r := readAtNorthDesk(t, c.list)
		got := fmt.Sprint(r.Findings)
		if r.Wrong == 0 {
			row := r.Rows[0]
			got = fmt.Sprintf("%s|%s|%s|%d", row.Person.Name, row.Person.Address, row.Desk, row.Weight)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestDuplicateCases(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		rows string
		want []FindingReason
	}{
		{"the same name and birth date are one person", "Ana Ruiz,1980-01-02,\nAna Ruiz,1980-01-02,", []FindingReason{SamePerson}},
		{"birth dates tell namesakes apart", "Ana Ruiz,1980-01-02,\nAna Ruiz,1990-01-02,", nil},
		{"namesakes without dates are queried", "Ana Ruiz,,\nAna Ruiz,,", []FindingReason{SameName}},
		{"a date in the first row is not enough", "Ana Ruiz,1980-01-02,\nAna Ruiz,,", []FindingReason{SameName}},
		{"a date in the second row is not enough", "Ana Ruiz,,\nAna Ruiz,1980-01-02,", []FindingReason{SameName}},
		{"a number belongs to one person", "Ana Ruiz,,7\nBen Okoro,,7", []FindingReason{SameNumber}},
	} {
		var got []FindingReason
		for _, f := range readAtNorthDesk(t, "name,born,member number\n"+c.rows+"\n").Findings {
			if strings.HasPrefix(string(f.Reason), "same-") {
				got = append(got, f.Reason)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
