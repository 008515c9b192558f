package books

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/balances"
)

func TestNothingToDoNeedsACompleteCheck(t *testing.T) {
	t.Parallel()
	lacksOpening := []balances.UncheckedBalance{{Opening: "5.00"}}
	for name, add := range map[string]func(*inboxData){
		"nothing":                   func(*inboxData) {},
		"unchecked statements":      func(d *inboxData) { d.Checked.Unchecked = true },
		"a missing opening balance": func(d *inboxData) { d.Checked.Backlog.Unchecked = lacksOpening },
		"a finding":                 func(d *inboxData) { d.Checked.Warnings = []string{"shortfall"} },
		"a proposal":                func(d *inboxData) { d.Checked.Proposals = []string{"a payment"} },
		"an incoming payment":       func(d *inboxData) { d.Waiting = make([]books.BookIncoming, 1) },
	} {
		var d inboxData
		d.Checked = &treasury.Checked{BookCheck: new(books.BookCheck)}
		add(&d)
		if got := d.NothingToDo(); got != (name == "nothing") {
			t.Errorf("with %s: NothingToDo is %v", name, got)
		}
	}
}
