package mail

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/record"
	"pyvnode/node/books"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/text/locale"
	"pyvnode/node/vault"
)

// Kind is a kind of message.
type Kind string

// The kinds of messages to voters and donors.
const (
	Card            Kind = "card"
	Reminder        Kind = "reminder"
	Result          Kind = "result"
	Acknowledgement Kind = "acknowledgement"
	Statement       Kind = "statement"
)

// ForDonors reports whether the kind belongs to a book rather than a ballot.
func (k Kind) ForDonors() bool { return k == Acknowledgement || k == Statement }

// private reports whether messages of the kind must not be read by other members.
func (k Kind) private() bool { return k == Card || k.ForDonors() }

// Mailing is a request to send one kind of message to the voters of a ballot or the donors of a
// book. By default it goes to everybody who can be emailed and has not been yet.
type Mailing struct {
	Kind Kind   `json:"kind"` // card, reminder or result for a ballot; acknowledgement or statement for a book
	Of   string `json:"of"`   // the ballot or book, by its title or a prefix of its ID
	// Period selects the gifts of a book. A statement needs both dates.
	books.Period
	Language string `json:"language,omitempty"` // for recipients who have no language of their own
	Again    bool   `json:"again,omitempty"`    // include those who were emailed before
	Shared   bool   `json:"shared,omitempty"`   // also send cards and donors' letters to shared addresses
	// Only is the ID of a single recipient, who is emailed even if they were before.
	Only string `json:"only,omitempty"`
	// Address replaces that voter's address, if their card was never emailed or the server refused
	// the recipient.
	Address string `json:"address,omitempty"`
	// Cards is the content of a cards file, for codes that are not in the node's own card files.
	Cards string `json:"cards,omitempty"`

	DryRun   bool   `json:"dry_run,omitempty"`   // only report
	SampleTo string `json:"sample_to,omitempty"` // only send the preview to this address
	Cancel   bool   `json:"cancel,omitempty"`    // only cancel the messages that are still queued
}

// MaxCards is the largest size of [Mailing.Cards] in bytes, enough for 100,000 voters.
const MaxCards = 64 << 20

// Obstacle is the reason why a recipient cannot be emailed.
type Obstacle string

// The obstacles.
const (
	NoAddress  Obstacle = "no-address"
	BadAddress Obstacle = "malformed-address"
	NoCard     Obstacle = "no-card" // the voter uses a desk
	NoCode     Obstacle = "no-code" // the card file was removed, or the voter made their own card
	Voted      Obstacle = "voted"   // so no reminder is needed
)

// Recipient is the state of one voter, donor or gift in a mailing.
type Recipient struct {
	ID       string    `json:"id"` // a voter ID, a gift's reference, or the ID of a statement
	Name     string    `json:"name"`
	Address  string    `json:"address,omitempty"`
	Shared   bool      `json:"shared,omitempty"` // another person has the same address
	Obstacle Obstacle  `json:"obstacle,omitempty"`
	State    State     `json:"state"` // not-sent, queued, accepted, refused or cancelled
	At       time.Time `json:"at,omitzero"`
	Reply    string    `json:"reply,omitempty"` // why it was refused, deferred or cancelled
	NextTry  time.Time `json:"next_try,omitzero"`
	// Selected is set if this request queued a message for the recipient, or would have in a dry run.
	Selected bool `json:"selected,omitempty"`
	// Held is set if the recipient was left out only because the address is shared.
	Held bool `json:"held,omitempty"`
	// MayChangeAddress is set if the card may be sent to another address.
	MayChangeAddress bool `json:"may_change_address,omitempty"`
}

// NeedsAttention reports whether somebody has to do something before the recipient gets the message.
func (r *Recipient) NeedsAttention() bool {
	if r.State == Queued || r.State == Accepted || r.Obstacle == Voted {
		return false
	}
	return r.State == Refused || r.Obstacle != "" || r.Shared
}

// Report is the state of a mailing, after the request was carried out.
type Report struct {
	Kind       Kind             `json:"kind"`
	ID         record.ContentID `json:"id"` // of the ballot or book
	Title      string           `json:"title"`
	Selected   int              `json:"selected"` // the number of selected recipients
	Recipients []Recipient      `json:"recipients"`
	// Blocked is the reason why nothing can be sent now. Only a dry run reports it; otherwise it is
	// the error.
	Blocked *problem.Problem `json:"blocked,omitempty"`
	// Unrecorded counts the messages from before the node was restored, whose recipients are unknown.
	// If there are any, only Again or Only selects anybody.
	Unrecorded int      `json:"unrecorded,omitempty"`
	Warnings   []string `json:"warnings,omitempty"`
	// Preview is a message as a recipient gets it, but with a code that does not work.
	Preview *Letter `json:"preview,omitempty"`
}

// audience is everybody whom a mailing concerns.
type audience struct {
	Report
	subjects []record.ContentID // the Subject of new deliveries, and then its aliases
	targets  []*target
	inVault  int // the letters of this kind that the vault records as queued or accepted
}

// target is a recipient with the means to write to them.
type target struct {
	Recipient
	person string // equal for the targets that are one person
	entry  uuid.UUID
	card   *storedCard
	// inherited is a delivery that the vault records. It counts only if the outbox has none.
	inherited *delivery
	// compose writes the letter. A sample has no working code.
	compose func(sample bool) *Letter
}

// key returns the key of the target's delivery, under whichever alias the outbox has it.
func (a *audience) key(o *outbox, t *target) deliveryKey {
	for _, subject := range slices.Backward(a.subjects[1:]) {
		key := deliveryKey{a.Kind, subject, t.ID}
		if d := o.deliveries[key]; d != nil && d.State != Cancelled {
			return key
		}
	}
	return deliveryKey{a.Kind, a.subjects[0], t.ID}
}

// Send carries out a mailing. It returns once the messages are durably queued.
func (s *Service) Send(ctx context.Context, v *vault.Vault, m Mailing) (*Report, error) {
	spoken, err := m.check()
	if err != nil {
		return nil, err
	}
	sends := !m.DryRun && !m.Cancel && m.SampleTo == ""
	var unreachable error
	if sends && (m.Kind == Card || m.Kind == Reminder) {
		unreachable = s.o.VerifyAddress(ctx) // slow, so not under the lock
	}
	var a *audience
	err = s.withOutbox(ctx, v, func(o *outbox) (err error) {
		if m.Kind.ForDonors() {
			a, err = s.donors(ctx, v, &m, spoken)
		} else {
			a, err = s.voters(ctx, v, o, &m, spoken)
		}
		if err != nil {
			return err
		}
		if a.Blocked == nil && s.config.Load().Setup == nil {
			a.Blocked = explain.Error(errNoMailbox)
		}
		a.readStates(o)
		a.Unrecorded = s.unrecorded(a)
		if m.Cancel && !m.DryRun {
			return a.cancel(o)
		}
		if err := a.choose(&m); err != nil || !sends {
			return err
		}
		if a.Blocked != nil {
			return a.Blocked
		}
		if unreachable != nil {
			return unreachable
		}
		if err := a.enqueue(o); err != nil {
			return err
		}
		if m.Again && m.Only == "" { // everybody has a delivery again
			err = s.changeSummaries(func(all map[string]Summary) {
				for _, subject := range a.subjects {
					delete(all, summaryKey(a.Kind, subject))
				}
			})
		}
		return errors.Join(err, s.saveSummaries())
	})
	if err != nil {
		return nil, err
	}
	a.finish()
	if m.SampleTo != "" && !m.DryRun {
		if a.Preview == nil {
			return nil, problem.Refuse(problem.ClassFailure, "no-recipients", "", "there is no message to show yet")
		}
		if err := s.sendNow(ctx, m.SampleTo, a.Preview); err != nil {
			return nil, err
		}
	}
	return &a.Report, nil
}

// check validates the request and returns its language.
func (m *Mailing) check() (language.Tag, error) {
	usage := func(hint, message string) error {
		return problem.Refuse(problem.ClassUsage, "usage", hint, "%s", message)
	}
	spoken, known := locale.Find(m.Language)
	switch {
	case !slices.Contains([]Kind{Card, Reminder, Result, Acknowledgement, Statement}, m.Kind):
		return spoken, usage("choose card, reminder, result, acknowledgement or statement", "unknown kind of message")
	case m.Language != "" && !known:
		return spoken, usage("choose one of "+locale.Names(), "unknown language")
	case m.Kind == Statement && (m.Since == "" || m.Until == ""):
		return spoken, usage("give its first and last date", "a statement needs a period")
	case m.Address != "" && (m.Only == "" || m.Kind != Card):
		return spoken, usage("name the voter", "another address can be given only for one voter's card")
	case m.Cancel && (m.Only != "" || m.SampleTo != ""):
		return spoken, usage("", "cancelling applies to the whole mailing")
	}
	return spoken, nil
}

// readStates validates the targets' addresses, finds the shared ones, and copies the states from
// the outbox.
func (a *audience) readStates(o *outbox) {
	users := map[string]string{} // the first person with each address
	shared := map[string]bool{}
	for _, t := range a.targets {
		t.setState(o.deliveries[a.key(o, t)])
		address, err := parseAddress(t.Address)
		switch {
		case t.Address == "":
			t.Obstacle = cmp.Or(t.Obstacle, NoAddress)
		case err != nil:
			t.Obstacle = cmp.Or(t.Obstacle, BadAddress)
		default:
			t.Address, address = address, strings.ToLower(address)
			users[address] = cmp.Or(users[address], t.person)
			shared[address] = shared[address] || users[address] != t.person
		}
	}
	for _, t := range a.targets {
		t.Shared = shared[strings.ToLower(t.Address)]
	}
}

// setState copies the state of the target's delivery, which is nil if there is none.
func (t *target) setState(d *delivery) {
	t.State, t.NextTry = NotSent, time.Time{}
	if d = cmp.Or(d, t.inherited); d != nil {
		t.State, t.At, t.Reply = d.State, d.At, d.Reply
		if d.Message != nil {
			t.NextTry = d.Message.NextTry
		}
	}
}

// choose selects the targets that get a message.
func (a *audience) choose(m *Mailing) error {
	if m.Only != "" {
		return a.chooseOne(m)
	}
	for _, t := range a.targets {
		fresh := t.State == NotSent || t.State == Cancelled
		due := t.Obstacle == "" && (fresh && a.Unrecorded == 0 || m.Again && t.State != Queued)
		t.Held = due && fresh && t.Shared && a.Kind.private() && !m.Shared
		t.Selected = due && !t.Held
	}
	return nil
}

func (a *audience) chooseOne(m *Mailing) (err error) {
	i := slices.IndexFunc(a.targets, func(t *target) bool { return t.ID == m.Only })
	if i < 0 {
		return problem.Refuse(problem.ClassNotFound, "no-such-recipient", "list the recipients to see their IDs", "nobody in this mailing has that ID")
	}
	t := a.targets[i]
	if m.Address != "" {
		address, err := parseAddress(m.Address)
		switch {
		case err != nil:
			return err
		case t.Obstacle == NoAddress || t.Obstacle == BadAddress:
			t.Obstacle = ""
		case t.Obstacle == "" && address != t.Address && !t.MayChangeAddress:
			return problem.Refuse(problem.ClassDenied, "address-fixed", "replace the card, which cancels the one that was emailed, and send the new one",
				"this card was already emailed to another address").Try(problem.ReissueCard, a.ID.String())
		}
		t.Address = address
	}
	if t.Obstacle != "" {
		return problem.Refuse(problem.ClassFailure, string(t.Obstacle), "", "this person cannot be emailed: %s", t.Obstacle.Describe())
	}
	t.Selected = t.State != Queued
	return nil
}

// Describe returns the obstacle in words.
func (o Obstacle) Describe() string {
	return map[Obstacle]string{
		NoAddress: "no email address", BadAddress: "the address is malformed", NoCard: "votes at a desk",
		NoCode: "the card's code is not stored here", Voted: "has already voted",
	}[o]
}

func (a *audience) enqueue(o *outbox) error {
	var all []*delivery
	for _, t := range a.targets {
		if !t.Selected {
			continue
		}
		d := &delivery{deliveryKey: a.key(o, t), Entry: t.entry, Address: t.Address, State: Queued, At: time.Now(), Card: t.card,
			Message: &message{ID: rand.Text(), Name: t.Name, Letter: t.compose(false)}}
		all = append(all, d)
		t.setState(d)
		t.MayChangeAddress = false
	}
	return o.enqueue(all)
}

func (a *audience) cancel(o *outbox) error {
	for _, key := range slices.Clone(o.queue) {
		if key.Kind == a.Kind && slices.Contains(a.subjects, key.Subject) {
			o.set(o.deliveries[key].ended(Cancelled, "stopped before it was sent"))
		}
	}
	for _, t := range a.targets {
		t.setState(o.deliveries[a.key(o, t)])
	}
	return o.compact()
}

// finish fills in the report's recipients and preview.
func (a *audience) finish() {
	a.Recipients = make([]Recipient, len(a.targets))
	var example *target
	for i, t := range a.targets {
		a.Recipients[i] = t.Recipient
		if t.Selected {
			a.Selected++
		}
		if t.compose != nil && (example == nil && t.Obstacle == "" || t.Selected && a.Selected == 1) {
			example = t
		}
	}
	if example != nil {
		a.Preview = example.compose(true)
	}
}

// Journal returns the action and its details as the journal records them, without any address.
func (m *Mailing) Journal() (what, detail string) {
	details := []string{string(m.Kind)}
	add := func(condition bool, text string) {
		if condition {
			details = append(details, text)
		}
	}
	add(m.Only != "", "only "+record.Shorten(m.Only))
	add(m.Address != "", "to another address")
	add(m.Again, "again")
	add(m.Shared, "also to shared addresses")
	switch what = "mail send"; {
	case m.Cancel:
		what = "mail cancel"
	case m.SampleTo != "":
		what = "mail sample"
	}
	return what, strings.Join(details, ", ")
}
