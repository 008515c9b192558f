package bookvault

import (
	"cmp"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// ActEntry is a vault entry to which an act commits.
type ActEntry struct {
	vault.Entry
	As   string // its role, such as [AsDonor]
	Item int    // the index of its transaction in a batch
}

// Roles of a vault entry in a transaction.
const (
	AsDonor     = "donor"
	AsRecipient = "recipient"
	AsPaper     = "paper"
)

// Publish adds the entries' IDs and commitments to the act.
func Publish(a *books.BookAct, entries []ActEntry, network ledger.Hash) {
	var donor, recipient string
	var commits []ledger.Hash
	for i := range entries {
		switch e := &entries[i]; e.As {
		case AsDonor:
			donor = e.ID.String()
		case AsRecipient:
			recipient = e.ID.String()
		}
		commits = append(commits, entries[i].Commitment(network))
	}
	if a.Pledge != nil {
		pledge := *a.Pledge
		pledge.Donor, pledge.Commits = donor, commits
		a.Pledge = &pledge
		return
	}
	for _, part := range []**books.NewTransaction{&a.Post, &a.Propose} {
		if *part != nil {
			t := **part
			t.Donor, t.Recipient, t.Commits = cmp.Or(donor, t.Donor), cmp.Or(recipient, t.Recipient), commits
			*part = &t
		}
	}
}
