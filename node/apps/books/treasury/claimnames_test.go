package treasury

import (
	"testing"

	"pyvnode/node/base/vault"
)

func TestUnclearNamesAndHousesNeedConfirmation(t *testing.T) {
	scheme, err := SchemeNamed("gift-aid")
	if err != nil {
		t.Fatal(err)
	}
	doubtful := func(p vault.Person) bool {
		u, _ := (&donorGroup{person: p, gifts: []*GiftOf{{Donor: p}}}).claimName(scheme)
		return u.Doubtful
	}
	for _, c := range [][3]string{
		{"REED TJ", "3 Mill Lane"}, {"SMITH JOHN", "3 Mill Lane"}, {"Imam Yusuf Karim", "4 Mill Lane"}, {"Major Bell", "5 Mill Lane"},
		{"Ida Marsh", "2nd Floor, 48 Mill Lane"}, {"Ida Marsh", "Flat 3", "27 Mill Lane"}, {"Ida Marsh", "Flat B", "Rose Court"},
		{"Ida Marsh", "Mill Lane"},
	} {
		p := vault.Person{Name: c[0], Address: c[1], Address2: c[2]}
		if !doubtful(p) {
			t.Errorf("%q is claimed without a confirmation", c)
		}
		if confirmName(&p, ClaimName{First: "A", Last: "Bee", House: "1"}); doubtful(p) {
			t.Errorf("%q is left out although it is confirmed", c)
		}
		if p.Address = "Top Floor"; !doubtful(p) {
			t.Errorf("%q keeps its confirmed house after a move", c)
		}
	}
}
