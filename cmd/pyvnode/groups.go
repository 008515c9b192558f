package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// A commandGroup is a heading in --help and the space-separated names of the commands under it.
type commandGroup struct{ title, commands string }

var rootGroups = []commandGroup{
	{"Set up and run a node", "init open run network invite identity service address relay"},
	{"Hold elections and keep books", "members election meeting vote card book resource vault mail"},
	{"Store and read records", "put mint get have list log"},
	{"Verify the ledger", "audit diff frontier evidence receipt verify"},
	{"Back up and move data", "backup restore export import legacy"},
	{"Monitor a node", "status doctor peers links loglevel journal"},
	{"Manage users and settings", "user web logo config"},
	{"Other commands", "bench version man completion help"},
}

var electionGroups = []commandGroup{
	{"Prepare a ballot", "define amend serve trustee"},
	{"Manage voters", "roll register voters cards reissue move proxy withdraw remind"},
	{"Run the vote", "open cast uncast challenge reschedule closing close"},
	{"Count and publish the result", "tally decide result summary certify certificate minutes export"},
	{"Inspect and check", "list status events explain check check-sealed"},
}

var meetingGroups = []commandGroup{
	{"Prepare a meeting", "define consent add edit move remove"},
	{"Record who is present", "start check-in check-out door attendance"},
	{"Take the votes", "open close stop amend run-off withdraw note end status"},
}

var bookGroups = []commandGroup{
	{"Set up a book", "create account fund rename retire template templates year plan rate payout"},
	{"Record income", "donate in-kind income inbox accept adopt"},
	{"Record payments and transfers", "pay fee transfer exchange change-fund post"},
	{"Record debts and loans", "bill repay borrow earn invoice collect lend"},
	{"Record pledges and commitments", "pledge commit settle release"},
	{"Refund and correct", "refund amend correct"},
	{"Keep receipts", "attach receipts audit-pack verify-pack"},
	{"Approve and authorise payments", "propose proposals approve reject cite"},
	{"Reconcile with the bank", "import rules assert check close-period"},
	{"Report", "list entries balance statement report trace export"},
	{"Manage donors", "donors donor acknowledge statements tax-claim"},
	{"Continue or upgrade a book", "continue upgrade bring-forward compare-opening"},
}

// groupCommands assigns the subcommands of parent to their groups.
func groupCommands(parent *cobra.Command, groups []commandGroup) {
	for _, g := range groups {
		parent.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		names := strings.Fields(g.commands)
		for _, sub := range parent.Commands() {
			if slices.Contains(names, sub.Name()) {
				sub.GroupID = g.title
			}
		}
		// Cobra adds these two commands later, when it executes the root.
		if slices.Contains(names, "help") {
			parent.SetHelpCommandGroupID(g.title)
		}
		if slices.Contains(names, "completion") {
			parent.SetCompletionCommandGroupID(g.title)
		}
	}
}
