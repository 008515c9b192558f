//go:build unix

package simulation

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/base/settings"
)

// fact names something that the product has acknowledged.
type fact struct {
	kind kind
	id   string
}

type kind string

// A gift's ID is its amount, which is unique. A ballot's ID is its title.
const (
	kindGift    kind = "gift"    // its date
	kindRefund  kind = "refund"  // the refunded part of a gift
	kindCleared kind = "cleared" // the day on which a gift reached the bank, if that was later
	kindDonor   kind = "donor"   // the name of a gift's donor
	kindReceipt kind = "receipt" // the content of a gift's receipt
	kindWaiting kind = "waiting" // set if a gift's statement line is in the inbox
	kindBalance kind = "balance" // set if the book warns that it differs from this bank balance
	kindOpening kind = "opening" // the balance that was stated for this account
	kindSavings kind = "savings" // the closing balance with which this account was reconciled
	kindRule    kind = "rule"    // set if the donor with this name has a rule
	kindClaim   kind = "claim"   // the total of a recorded tax claim
	kindBallot  kind = "ballot"  // its phase
	kindVotes   kind = "votes"   // one option for each vote in a ballot
	kindGap     kind = "gap"     // set if a ballot warns of a restore
	kindMeeting kind = "meeting" // the digest of its summary
	kindMinutes kind = "minutes" // the apologies and notes of a meeting
	kindFile    kind = "file"    // the content of a file or a private record that the office added
	kindUser    kind = "user"    // set if the user exists
	kindSetting kind = "setting" // its value

	kindObserver kind = "observer" // see observerFact
)

// onLedger reports whether partners replicate facts of this kind.
func (k kind) onLedger() bool {
	return slices.Contains([]kind{kindGift, kindRefund, kindCleared, kindOpening, kindSavings, kindBallot, kindVotes, kindMeeting, kindObserver}, k)
}

// facts maps facts to their values, which are never empty.
type facts map[fact]string

func (all facts) put(f fact, value string) {
	if value == "" {
		delete(all, f)
	} else {
		all[f] = value
	}
}

// ids returns the sorted IDs of the facts of one kind.
func (all facts) ids(k kind) (ids []string) {
	for f := range all {
		if f.kind == k {
			ids = append(ids, f.id)
		}
	}
	slices.Sort(ids)
	return ids
}

// model lists the acknowledged facts and their copies.
type model struct {
	facts facts // the office has exactly these
	// restorable lists the values that a restore may return for each fact: that of the last known
	// backup, and all later ones, since the node also backs up by itself. "" means absent.
	restorable map[fact][]string
	replicated facts // as of the last time that a partner agreed with the office

	imported     map[string]bool     // gifts from bank statements
	reviewed     bool                // the inbox has been used
	hasBalances  bool                // a statement with balances was imported, or an opening balance stated
	thanked      map[string]bool     // gifts whose donors must not be emailed again
	letterAtRisk bool                // the backup may lack the record of a letter
	claimed      bool                // a tax claim was recorded
	erased       map[string]bool     // gifts whose donors were erased
	cards        map[string][]string // by ballot
	confirmed    []uuid.UUID         // the notes that were confirmed
	meetings     []string            // their titles, even if a restore lost them
	files        []sharedFile        // not erased yet, even if a restore lost them
	mailing      *cardMailing        // of the open ballot; usually nil

	savings   map[string]savingsAccount // by name, even if a restore lost them
	lostVotes map[string]bool           // the ballots from which a rollback has removed votes
	loneNote  uuid.UUID                 // a note that no other party can have; usually zero
	loneVote  bool                      // no other party can have the phone's vote
	phone     phone
}

func newModel() *model {
	return &model{
		facts:      facts{},
		restorable: map[fact][]string{},
		imported:   map[string]bool{},
		thanked:    map[string]bool{},
		erased:     map[string]bool{},
		cards:      map[string][]string{},
		savings:    map[string]savingsAccount{},
		lostVotes:  map[string]bool{},
	}
}

// set records an acknowledged change. An empty value removes the fact.
func (m *model) set(f fact, value string) {
	m.restorable[f] = append(m.restorable[f], m.facts[f], value)
	m.facts.put(f, value)
}

// backedUp records that the backup holds the current facts.
func (m *model) backedUp() {
	m.letterAtRisk = false
	if m.mailing != nil {
		m.mailing.backedUp = true
	}
	clear(m.restorable)
	for f, value := range m.facts {
		m.restorable[f] = []string{value}
	}
}

// checkRestored fails if a restore lost a fact that was backed up, or invented one. An unfinished
// ballot warns of lost votes because of the restore itself, even before the node has signed that notice.
func (m *model) checkRestored(got facts) {
	newNotice := func(f fact) bool {
		return f.kind == kindGap && got[f] != "" && got[fact{kindBallot, f.id}] == "open"
	}

	for f, allowed := range m.restorable {
		require(slices.Contains(allowed, got[f]) || newNotice(f), "restored %v is %q, want one of %q", f, got[f], allowed)
	}
	for f, value := range got {
		require(m.restorable[f] != nil || newNotice(f), "restored %v is %q, want none", f, value)
	}
}

// observe reads all facts from a data directory, through its node if that is running.
func (m *machine) observe() facts {
	got := facts{}
	m.observeBook(got)
	m.observeBalances(got)
	m.observeSavings(got)
	m.observeClaims(got)
	m.observeInbox(got)
	m.observeBallots(got)
	m.observeMeetings(got)
	m.observeObservers(got)
	m.observeFiles(got)
	for _, user := range decodeLines[struct{ Name string }](m.run("user", "list")) {
		got.put(fact{kindUser, user.Name}, "yes")
	}
	for name, value := range m.settings() {
		got.put(fact{kindSetting, name}, value)
	}
	return got
}

type entry struct {
	Ref, Date, Type, Who string
	Refunded             []struct{ Balance string }
	Moves                []struct{ Amount string }
	Attached             []string
	Cleared              map[string]string
}

func (m *machine) entries() []entry {
	return decode[struct{ Entries []entry }](m.unlocked("book", "entries", book)).Entries
}

// gifts returns the book's gifts by amount.
func (m *machine) gifts() map[string]entry {
	all := map[string]entry{}
	for _, e := range m.entries() {
		if e.Type == "donation" {
			amount := e.Moves[0].Amount
			require(all[amount].Ref == "", "the gift of %s is booked twice", amount)
			all[amount] = e
		}
	}
	return all
}

func (m *machine) observeBook(got facts) {
	for id, e := range m.gifts() {
		got.put(fact{kindGift, id}, e.Date)
		got.put(fact{kindDonor, id}, e.Who)
		for _, date := range e.Cleared {
			got.put(fact{kindCleared, id}, date)
		}
		for _, r := range e.Refunded {
			got.put(fact{kindRefund, id}, r.Balance)
		}
		if len(e.Attached) == 0 {
			continue
		}
		dir := must(os.MkdirTemp(m.w.dir, "receipts"))
		_, _ = m.try("book", "receipts", book, e.Ref, "--output", dir, "--key-file", "vault.key") // a lost receipt is an absent fact
		for _, file := range filesIn(dir) {
			got.put(fact{kindReceipt, id}, string(must(os.ReadFile(file))))
		}
		check(os.RemoveAll(dir))
	}
}

type caveat struct{ Kind string }

type tally struct {
	Status   string
	Final    string
	Caveats  []caveat
	Document struct {
		Questions []struct {
			All struct {
				Options []struct {
					ID     string
					Number int
				}
			}
		}
	}
}

// votes returns the votes on the first question as a string with one option ID per vote. For
// example, "aab" means two votes for option a and one for option b.
func (t tally) votes() (votes string) {
	for _, option := range t.Document.Questions[0].All.Options {
		votes += strings.Repeat(option.ID, option.Number)
	}
	return votes
}

func (m *machine) observeBallots(got facts) {
	for title := range m.w.cards {
		out, err := m.try("election", "tally", title)
		if hasReason(err, "no-such-ballot") {
			continue
		}
		t := decode[tally](must(out, err))
		got.put(fact{kindBallot, title}, t.Status)
		got.put(fact{kindVotes, title}, t.votes())
		for _, c := range t.Caveats {
			if c.Kind == "restored" {
				got.put(fact{kindGap, title}, "yes")
			}
		}
	}
}

// settings returns the settings that were chosen in the console.
func (m *machine) settings() map[string]string {
	raw, err := os.ReadFile(m.path(settings.ChosenFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	all := map[string]string{}
	for name, value := range decode[map[string]any](must(raw, err)) {
		all[name] = strings.NewReplacer("[", "", "]", "", " ", ",").Replace(fmt.Sprint(value))
	}
	return all
}
