package reveal

import (
	"errors"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/vault"
)

// Reader adds private details to what the books report.
type Reader struct {
	Books books.Reader
	Vault bookvault.Reader

	// Disclosed, if not nil, has the details that other parties sent with their proposals.
	Disclosed *disclosure.Reader
}

// Reveal opens a commitment from the vault, or from what another party disclosed. It returns nil if
// neither has it.
func (r Reader) Reveal(commit ledger.Hash) (*vault.Revelation, error) {
	if r.Vault.IsOpen() {
		opened, err := r.Vault.Reveal(commit)
		if err == nil {
			return &opened, nil
		}
		if !errors.Is(err, vault.ErrNoEntry) {
			return nil, err
		}
	}
	return r.Disclosed.Revelation(commit), nil
}

// Details looks up a donor or recipient, as the ledger has it, and the bank's description.
func (r Reader) Details(who string, commits []ledger.Hash) (d books.PrivateDetails, err error) {
	var revealed []vault.Revelation
	for _, commit := range commits {
		opened, err := r.Reveal(commit)
		if err != nil {
			return d, err
		}
		if opened != nil {
			revealed = append(revealed, *opened)
		}
	}
	d = DetailsOf(who, revealed)
	if id, bad := uuid.Parse(who); d.Who == "" && bad == nil && r.Vault.IsOpen() {
		e, err := r.Vault.Get(id)
		if err != nil && !errors.Is(err, vault.ErrNoEntry) {
			return d, err
		}
		d.Who = e.Person.Name
	}
	return d, nil
}

// DetailsOf returns the details of an entry from the openings of its commitments. The argument who
// is its donor or recipient, as the ledger has it.
func DetailsOf(who string, revealed []vault.Revelation) (d books.PrivateDetails) {
	if !books.IsPrivateID(who) {
		d.Who = who
	}
	for i := range revealed {
		switch r := &revealed[i]; {
		case r.ID.String() == who:
			d.Who = r.Person.Name
		case r.Person.Name == bookvault.StatementNote:
			d.Text = r.Person.Notes
		}
	}
	return d
}
