package taxclaim

import (
	"fmt"
	"testing"

	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/vault"
)

func TestUnclearNamesAndHousesNeedConfirmation(t *testing.T) {
	scheme, err := SchemeNamed("gift-aid")
	if err != nil {
		t.Fatal(err)
	}
	doubtful := func(p vault.Person) bool {
		u, _ := claimName(&donors.Group{Person: p, Gifts: []*donors.Record{{Gift: donors.Gift{Donor: p}}}}, scheme)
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
		const confirmation = `{"first":"A","last":"Bee","house":"1","name":%q,"address":%q}`
		p.Notes = donors.ClaimNotePrefix + fmt.Sprintf(confirmation, p.Name, contact.Street(&p))
		if doubtful(p) {
			t.Errorf("%q is left out although it is confirmed", c)
		}
		if p.Address = "Top Floor"; !doubtful(p) {
			t.Errorf("%q keeps its confirmed house after a move", c)
		}
	}
}
