package books

import (
	"strings"

	"pyvnode/ledger/book"
)

// organisationNote builds the note with the organisation's legal name and registration number.
func organisationNote(plan *BookActed, n *book.Organisation) *book.Organisation {
	o := &book.Organisation{LegalName: strings.TrimSpace(n.LegalName), Registration: strings.TrimSpace(n.Registration)}
	plan.What = "reports and letters name the organisation " + o.LegalName + ", without a registration number"
	if o.Registration != "" {
		plan.What = "reports and letters name the organisation " + o.LegalName + ", registered as " + o.Registration
	}
	return o
}

// OrganisationFacts returns the legal name and registration number for a report's heading, if they are set.
func OrganisationFacts(b BookName) (facts [][2]string) {
	if b.LegalName != "" {
		facts = append(facts, [2]string{"organisation", b.LegalName})
	}
	if b.Registration != "" {
		facts = append(facts, [2]string{"registration", b.Registration})
	}
	return facts
}
