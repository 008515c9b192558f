package rootcmd

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
)

// arrangeHelp groups the commands and flags in the help, and adds suggestions for unknown commands.
func arrangeHelp(root *cobra.Command) {
	terminal.GroupCommands(root, rootGroups)
	terminal.SetHelp(root, flagGroupsOf)

	for _, cmd := range root.Commands() {
		cmd.SuggestFor = synonyms[cmd.Name()]
	}
}

var rootGroups = []terminal.CommandGroup{
	{Title: "Store and read records", Commands: "put mint get have state history list log file"},
	{Title: "Verify the ledger", Commands: "check sync audit download diff frontier evidence receipt verify"},
	{Title: "Set up and run a node", Commands: "practice init open run stop confirm-only-copy network invite identity service address audience member-link relay"},
	{Title: "Monitor a node", Commands: "status doctor peers links loglevel journal"},
	{Title: "Back up and move data", Commands: "backup restore rebuild export import legacy"},
	{Title: "Hold elections and keep books", Commands: "members election meeting vote card book resource vault mail"},
	{Title: "Manage users and settings", Commands: "user web logo config"},
	{Title: "Other commands", Commands: "bench version man completion help"},
}

// synonyms lists the words that people try in place of a command's name.
var synonyms = map[string][]string{
	"audit":   {"fsck"},
	"doctor":  {"health"},
	"list":    {"follow", "tail", "watch"},
	"receipt": {"prove", "proof"},
	"run":     {"start", "daemon"},
}

// maxUngroupedFlags is the number of flags that are still easy to read as one list.
const maxUngroupedFlags = 12

// flagGroupsOf returns the headings for a command's flags.
func flagGroupsOf(cmd *cobra.Command) []terminal.FlagGroup {
	groups := flagGroups[cmd.CommandPath()]

	count := 0
	cmd.LocalFlags().VisitAll(func(*pflag.Flag) { count++ })
	if count <= maxUngroupedFlags {
		return groups
	}
	return slices.Concat(groups, sharedFlagGroups)
}

// sharedFlagGroups holds flags that many commands have. A command's own groups take precedence.
var sharedFlagGroups = []terminal.FlagGroup{
	{
		Title: "Unlocking the vault",
		Usual: "key-file passphrase-file",
	},
	{
		Title: "Writing",
		Usual: "dry-run wait",
		More:  "timeout alone",
	},
}

var foundingFlagGroups = []terminal.FlagGroup{
	{
		Title: "Network",
		Usual: "name public",
		More:  "private private-kind strength max-hops successor-of",
	},
	{
		Title: "Parties",
		Usual: "party member quorum",
		More:  "cosigner no-cosigners open origin-bits",
	},
}

var agendaFlagGroups = []terminal.FlagGroup{
	{
		Title: "Item",
		Usual: "title question motion amount option recorded",
		More:  "details link statement for against abstain no-abstain shuffle sealed",
	},
	{
		Title: "Counting",
		Usual: "rule seats threshold",
		More:  "min max turnout unopposed",
	},
}

// flagGroups holds the groups of single commands. A flag in no group is always shown.
var flagGroups = map[string][]terminal.FlagGroup{
	"pyvnode": {
		{
			Title: "Global flags",
			Usual: "data config format quiet",
			More:  "log-level log-levels workers cache-mib min-free-mib",
		},
	},
	"pyvnode init":           foundingFlagGroups,
	"pyvnode network create": foundingFlagGroups,
	"pyvnode meeting add":    agendaFlagGroups,
	"pyvnode meeting edit":   agendaFlagGroups,
	"pyvnode run": {
		{
			Title: "Network",
			Usual: "peers network listen until-synced",
			More:  "trust-peer announce relays links port-mapping mdns dht",
		},
		{
			Title: "Signing and admission",
			More:  "alone confirmations witness-after view-after user-rate files-quota-mib cast",
		},
		{
			Title: "Console",
			Usual: "web-listen",
			More:  "web-url web-base web-hosts web-trusted-proxies web-tls-cert web-tls-key",
		},
		{
			Title: "Public address",
			Usual: "public-address",
			More:  "public-listen public-tls public-console acme-directory acme-email acme-roots",
		},
		{
			Title: "Separate public and voting pages",
			More:  "web-public-listen web-public-url web-public-others web-cast-listen web-cast-url",
		},
		{
			Title: "Backups and monitoring",
			More:  "backup-dir backup-every backup-recipients audit-every metrics pprof",
		},
		{
			Title: "Email",
			More:  "mail-sendmail mail-ca",
		},
		{
			Title: "PyvServer clients",
			Usual: "legacy-listen",
			More:  "legacy-mode legacy-dir legacy-timeout legacy-throttle legacy-uini",
		},
		{
			Title: "Replication to PyvServer",
			More:  "legacy-replication legacy-user legacy-password-file",
		},
	},
	"pyvnode election define": {
		{
			Title: "Ballot",
			Usual: "title test draft example",
			More:  "contact language original personal",
		},
		{
			Title: "Question",
			Usual: "question motion option rule seats threshold",
			More:  "details link statement amount for against abstain no-abstain min max pick shuffle turnout unopposed",
		},
		{
			Title: "Voters",
			Usual: "voters desk",
			More:  "weights proxies overwrite",
		},
		{
			Title: "Secrecy",
			Usual: "recorded trustee trustees-needed",
			More:  "sealed",
		},
		{
			Title: "Schedule",
			Usual: "opens closes autoclose",
			More:  "zone late",
		},
	},
	"pyvnode meeting define": {
		{
			Title: "Meeting",
			Usual: "title opens place chair secretary test",
			More:  "zone contact language allow-tellers",
		},
		{
			Title: "Voters",
			Usual: "quorum proxies weights",
		},
		{
			Title: "Secrecy",
			Usual: "all-secret none-secret",
			More:  "trustee trustees-needed",
		},
	},
	"pyvnode election roll": {
		{
			Title: "Reading the list",
			Usual: "map omit-lapsed",
			More:  "dates encoding separator sheet",
		},
		{
			Title: "Cards",
			Usual: "cards language",
			More:  "node page",
		},
	},
	"pyvnode book import": {
		{
			Title: "Reading the file",
			Usual: "map dates",
			More:  "decimal encoding sheet left marked number any-date",
		},
	},
}
