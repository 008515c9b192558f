package bookvault

import (
	"cmp"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// DonorNote is the Name of a vault entry that names a transaction's donor or payee after the fact.
// Its Number is the reference, and its Notes hold the ID of the person's entry. The nil UUID removes
// the name. The published transaction does not change.
const DonorNote = "donor of a gift"

// NewAttribution returns the note that names a person for an entry's reference, or for a [ProposalKey].
func NewAttribution(bookID, key string, person uuid.UUID) vault.Entry {
	return vault.NewEntry(bookID, vault.Person{Name: DonorNote, Number: key, Notes: person.String()})
}

// ProposalKey returns the key under which a corrected name waits for a proposal's approval. No entry
// has that reference, so the name applies to none.
func ProposalKey(proposal record.ContentID) string {
	const digits = 32
	return "proposal " + proposal.String()[:digits]
}

// Attributions maps the references of entries to the vault IDs of people who were named or
// corrected afterwards. Every reader of an entry's name gets it from here.
type Attributions map[string]uuid.UUID

// Of returns the private ID or public name of a transaction's donor or payee, or "" if it has none.
// The name stays with the entry if a correction turns other income into a gift.
func (a Attributions) Of(t *books.BookTransaction) string {
	return a.newest(t.Ref, t.NameFrom, Published(t))
}

// OfDebt is like [Attributions.Of], for an open item whose Who is still the one in the ledger.
func (a Attributions) OfDebt(o *books.ReportLine) string { return a.newest(o.Ref, o.NameFrom, o.Who) }

// Published returns a transaction's donor or payee as the ledger has it.
func Published(t *books.BookTransaction) string { return cmp.Or(t.Donor, t.Recipient) }

// newest returns the attribution of the first reference that has one, or else published.
func (a Attributions) newest(ref string, earlier []string, published string) string {
	for _, ref := range append([]string{ref}, earlier...) {
		if id, ok := a[ref]; ok {
			return PrivateID(id)
		}
	}
	return published
}

// PrivateID returns the ID of a person's entry as a transaction has it. The nil UUID means nobody.
func PrivateID(person uuid.UUID) string {
	if person == uuid.Nil {
		return ""
	}
	return person.String()
}

// Attributions returns the people who were named after their entries were written.
func (r Reader) Attributions(book *books.BookBalance) (Attributions, error) {
	notes, err := r.Notes(book, DonorNote)
	all := Attributions{}
	for _, e := range notes {
		if id, err := uuid.Parse(e.Person.Notes); err == nil {
			all[e.Person.Number] = id
		}
	}
	return all, err
}
