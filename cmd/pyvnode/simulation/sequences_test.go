//go:build unix

package simulation

import (
	"fmt"
	"strconv"
)

// sampleSequences run in CI. Together they should reach as much as possible in little processor time.
var sampleSequences = map[string]string{
	"one party":     "furnish:1 restore rotate-key backup",
	"three parties": "furnish:3 restore-behind:0",
	"lost votes":    "unschedule vote close restore:confirm crash",
	"put back":      "put-back:2",
	"rewrite":       "rewrite:go-private",
	"damage":        "attach:0 rot:current damage:vault/sealed:corrupt repair",
	"emailed cards": "cards:hang-up move:0:list",
	"treasurer":     "review reconcile:cancelled new-treasurer",
}

// soakSequences once failed, or cover events that random sequences may miss.
var soakSequences = map[string]string{
	"restored vote":   "open vote backup vote setting user:0 restore:confirm vote crash close",
	"files":           "add-party share-file share-file backup crash rotate-key erase-file purge restore erase-file",
	"private-records": "add-party put-private put-private backup crash rotate-key erase-file purge restore erase-file",
	"current values":  "add-party order:0:0 backup order:1:0 stop-partner order:0:0 rotate-key order:1:0 restore order:0:1",
	"application":     "application:600",
	"damaged vault":   "attach:0 backup damage:vault/sealed:corrupt backup repair gift backup damage:vault:rollback damage:vault:remove restore",
	"backup keys":     "gift backup rotate-key backup damage:backup-keys.txt:remove backup restore rebuild-from-backup",
	"earlier ledger":  "rotate-key backup damage:earlier/*/ledger:empty backup restore",
	"outdated backup": "unplug add-party vote restore",
	"newcomer":        "impatient-guest vote impatient-guest",
	"lost key":        "attach:0 erase-vote vote recover restore recover",
	"links":           "symlink:vault symlink:identity.pem gift backup damage-backup:0:corrupt",
	"missing disk":    "unplug rotate-key next-day replug next-day blind-backup",
	"late backup":     "unschedule rotate-key backup-during:gift revive-card",
	"fork":            "restore-behind:0 restore-partner:0 auditor:timer fork",
	"failed join":     "add-party join-late gift rotate-key join-late",
	"second restore":  "vote restore-twice:0 grow vote restore-twice:1 restart rotate-key",
	"copies":          "roll-back:0 clone:0",
	"rebuild":         "observer vote relocate add-party add-party vote rebuild:0:*.log",
	"lost ledgers":    "gift rotate-key observer vote rebuild-from-backup vote",
	"lost names":      "add-party backup gift restore stop-partner restart gift",
	"moved members":   "cards:hang-up move:0:list move:1:card crash deliver backup restore move:2:list cards:policy",
	"handover":        "refund:0 busy-switch amend:0 refund:0 import mail erase:0 backup purge damage-relay:empty",
	"new treasurer":   "attach:0 import-refund add-party claim new-treasurer claim mail remove-party restart",
	"inbox":           "review overlap clear-late add-party backup accept restore accept review new-treasurer review erase:2",
	"bank balance":    "import import-balance opening opening rotate-key opening backup gift restore",
	"meetings":        "meeting minutes add-party minutes backup meeting minutes restore",
	"caches":          "add-party vote check damage:ledger/cache:corrupt damage:comparisons.json:corrupt check backup restore check",
	"outage":          "outage vote close",
	"private":         "observer rotate-key observer add-party backup observer restore",

	"alone":               "work-alone",
	"year end":            "reconcile:cheque reconcile:cancelled reconcile:next-year",
	"recount at start":    "add-party many:40000 note:0 damage:ledger/cache:remove",
	"hanging party":       "hang",
	"auditor and new key": "auditor:node rotate-key auditor:timer rotate-key",
	"auditor and copy":    "auditor:timer put-back:1",
	"two of three":        "furnish:3 put-back:2",
	"reopened result":     "rewrite:none",
	"rewrite and new key": "rewrite:rotate-key",
	"earlier rot":         "rot:earlier",
}

// upgradeSequences start on the latest release. "make releases" selects them by the start of their names.
var upgradeSequences = map[string]string{
	"upgrade":        "attach:0 vote rotate-key import backup upgrade backup vote restore",
	"upgrade outbox": "cards:limit upgrade move:0:list",
}

// pairedEvents lists the restore, the restart and the changes of parties for each size of network.
var pairedEvents = map[int][]string{
	1: {"restore", "restart", "rotate-key", "grow"},
	3: {"restore", "restart", "rotate-key", "grow", "remove-party"},
}

// pairSequences returns a sequence for every ordered pair of [pairedEvents].
func pairSequences() map[string]string {
	pairs := map[string]string{}
	for parties, steps := range pairedEvents {
		for _, first := range steps {
			for _, second := range steps {
				name := fmt.Sprintf("pair %d %s %s", parties, first, second)
				pairs[name] = fmt.Sprintf("furnish:%d %s %s", parties, first, second)
			}
		}
	}
	return pairs
}

// furnish creates something for the assurances to ask about: an auditor, a reconciled savings
// account, a note, a closed ballot and an open one. It first grows the network to at least args[0]
// parties. It asks for no backup afterwards, so a restore has to cope with newer records.
func (w *world) furnish(args []string) {
	w.growTo(must(strconv.Atoi(args[0])))
	w.appointAuditor(nil)
	w.reconcile([]string{"exact"})
	w.note(w.office)

	w.vote(nil)
	w.closeBallot(nil)
	w.vote(nil)
}
