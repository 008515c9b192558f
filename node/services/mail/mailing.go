package mail

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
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

	// cancellation tells the old address that a card was replaced.
	cancellation Kind = "cancellation"
)

// ForDonors reports whether the kind belongs to a book rather than a ballot.
func (k Kind) ForDonors() bool { return k == Acknowledgement || k == Statement }

// private reports whether messages of the kind must not be read by other members.
func (k Kind) private() bool { return k == Card || k.ForDonors() }

// linksToVotingPage reports whether messages of the kind are useless unless the voting page works.
func (k Kind) linksToVotingPage() bool { return k == Card || k == Reminder }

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
	// Address replaces that voter's address. Once a server may have accepted their code, it needs Replace.
	Address string `json:"address,omitempty"`
	// Replace cancels that voter's card on the ledger, emails a new one, and tells the old address.
	Replace bool `json:"replace,omitempty"`
	// ToProxy sends that voter's card to their proxy holder. If it may have reached the voter, it needs Replace.
	ToProxy bool `json:"to_proxy,omitempty"`
	// Note is a personal message of up to 2,000 characters, which follows the greeting of each card.
	Note string `json:"note,omitempty"`
	// MemberLink adds the member link to a result, so that the members of a private network can
	// recount. It opens every book and recorded vote, and needs the role admin.
	MemberLink bool `json:"member_link,omitempty"`
	// Cards is the content of a cards file, for codes that are not in the node's own card files.
	Cards string `json:"cards,omitempty"`

	DryRun   bool   `json:"dry_run,omitempty"`   // only report
	SampleTo string `json:"sample_to,omitempty"` // only send the preview to this address
	Cancel   bool   `json:"cancel,omitempty"`    // only cancel the messages that are still queued
}

// ErrNobody reports an empty selection, which must not be taken for everybody.
var ErrNobody = problem.New(problem.ClassUsage, "usage", "the recipient's ID is empty", "list the recipients to see their IDs")

// ReasonAddressFixed is the reason of the error for an address that needs a new card.
const ReasonAddressFixed = "address-fixed"

// CheckJSON rejects a request whose selection is present but empty. Null counts as absent, because
// released clients send it for a field that they leave out.
func (*Mailing) CheckJSON(raw []byte) error {
	var given struct{ Only *string }
	if json.Unmarshal(raw, &given) == nil && given.Only != nil && *given.Only == "" {
		return ErrNobody
	}
	return nil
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
	// Elsewhere means that the code went to another address before a restore or an erasure.
	Elsewhere Obstacle = "emailed-elsewhere"
)

// Recipient is the state of one voter, donor or gift in a mailing.
type Recipient struct {
	ID       string    `json:"id"` // a voter ID, a gift's reference, or the ID of a donor statement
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
	// NewAddress is the member list's address, if it changed after the card was emailed. It needs a new card.
	NewAddress string `json:"new_address,omitempty"`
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
	Changes    []string `json:"changes,omitempty"` // the effects of replacing a card
	// Preview is a message as a recipient gets it, but with a code that does not work.
	Preview *Letter `json:"preview,omitempty"`
}

// EndsResultLinks reports whether the mailing makes a member link; see [Service.EndsResultLinks].
func (r *Report) EndsResultLinks() bool { return slices.Contains(r.Warnings, ResultLinksWarning) }

// audience is everybody whom a mailing concerns.
type audience struct {
	Report
	// subjects holds the Subject of new deliveries, followed by its aliases.
	subjects []record.ContentID
	targets  []*target
	public   string // the URL of the public pages
	// inVault counts the letters of this kind that the vault records as queued or accepted.
	inVault   int
	isMeeting bool           // set for a result only
	builder   *targetBuilder // set for a ballot only
}

// target is a recipient with the means to write to them.
type target struct {
	Recipient
	// person is equal for all targets that are the same person.
	person  string
	entry   uuid.UUID
	gifts   giftStates
	entries []giftEntry
	unclear bool // see [delivery.Unclear]

	voter              *voterFacts
	commit             string
	card               *storedCard
	registered, listed string // the voter's address on the roll, and in the member list
	// trace is set if the code may have arrived at an address; see [traces]. reached is that address,
	// if it is known.
	trace, reached string
	// outdated is set if the member list no longer has the address in reached.
	outdated bool
	voted    bool
	proxy    string // see [delivery.Proxy]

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

// audience returns the recipients of a mailing with their states. Without allCodes, it skips the
// stored card files, and knows only the codes in the outbox.
func (s *Service) audience(ctx context.Context, v *vault.Vault, o *outbox, m *Mailing, spoken language.Tag, allCodes bool) (a *audience, err error) {
	if m.Kind.ForDonors() {
		a, err = s.donors(ctx, v, m, spoken)
	} else {
		a, err = s.voters(ctx, v, o, m, spoken, allCodes)
	}
	if err != nil {
		return nil, err
	}
	for _, t := range a.targets {
		t.setState(o.deliveries[a.key(o, t)])
	}
	a.checkAddresses()
	return a, nil
}

// check validates the request and returns its language.
func (m *Mailing) check() (language.Tag, error) {
	usage := func(hint, message string) error {
		return problem.Refuse(problem.ClassUsage, "usage", hint, "%s", message)
	}
	spoken, known := locale.Find(m.Language)
	isOneCard := m.Kind == Card && m.Only != ""
	switch {
	case !slices.Contains([]Kind{Card, Reminder, Result, Acknowledgement, Statement}, m.Kind):
		return spoken, usage("choose card, reminder, result, acknowledgement or statement", "unknown kind of message")
	case m.Language != "" && !known:
		return spoken, usage("choose one of "+locale.Names(), "unknown language")
	case m.Kind == Statement && (m.Since == "" || m.Until == ""):
		return spoken, usage("give its first and last date", "a statement needs a period")
	case m.Address != "" && !isOneCard:
		return spoken, usage("name the voter", "another address can be given only for one voter's card")
	case m.Replace && (!isOneCard || m.SampleTo != ""):
		return spoken, usage("name the voter, and ask for no sample", "only one voter's card can be replaced")
	case m.ToProxy && !isOneCard:
		return spoken, usage("name the voter", "only one voter's card can be sent to a proxy")
	case m.Cancel && (m.Only != "" || m.SampleTo != ""):
		return spoken, usage("", "cancelling applies to the whole mailing")
	}
	return spoken, CheckNote(m.Note)
}

// checkAddresses validates the targets' addresses, and finds the shared ones.
func (a *audience) checkAddresses() {
	users := map[string]string{} // the first person with each address
	shared := map[string]bool{}
	for _, t := range a.targets {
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
		t.unclear = d.Unclear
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
		fresh := t.State == NotSent || t.State == Cancelled || t.unclear
		firstTime := fresh && a.Unrecorded == 0 // after a restore, any recipient may have been emailed
		repeat := m.Again && t.State != Queued
		canBeEmailed := t.Obstacle == "" && !t.outdated
		due := canBeEmailed && (firstTime || repeat)
		t.Held = due && fresh && t.Shared && a.Kind.private() && !m.Shared
		t.Selected = due && !t.Held
	}
	return nil
}

// find returns the target with an ID, or nil.
func (a *audience) find(id string) *target {
	if i := slices.IndexFunc(a.targets, func(t *target) bool { return t.ID == id }); i >= 0 {
		return a.targets[i]
	}
	return nil
}

func (a *audience) chooseOne(m *Mailing) error {
	t := a.find(m.Only)
	if t == nil {
		return problem.Refuse(problem.ClassNotFound, "no-such-recipient", "list the recipients to see their IDs", "nobody in this mailing has that ID")
	}
	if m.ToProxy && t.proxy == "" {
		return problem.Refuse(problem.ClassUsage, "usage", "appoint one first", "this voter has no proxy")
	}
	if t.proxy != "" && m.Address != "" && !sameAddress(m.Address, cmp.Or(t.NewAddress, t.Address)) {
		return problem.Refuse(problem.ClassUsage, "usage", "correct the proxy's own address first", "this card goes to the voter's proxy")
	}
	if t.outdated && cmp.Or(m.Address, t.NewAddress) == "" {
		return problem.Refuse(problem.ClassFailure, string(NoAddress), "give an address", "this person's address was removed from the member list")
	}
	before := t.Address
	if m.Address != "" || m.Replace || t.outdated || t.Obstacle == Elsewhere {
		address, err := parseAddress(cmp.Or(m.Address, t.NewAddress, t.Address))
		if err != nil {
			return err
		}
		if !m.Replace && !t.mayReach(address) {
			return problem.Refuse(problem.ClassDenied, ReasonAddressFixed, "email a new card, which cancels the old one",
				"this card may already have arrived at another address").Try(problem.EmailNewCard, a.ID.String(), t.ID)
		}
		if err := a.checkShared(m, t, address); err != nil {
			return err
		}
		if t.Obstacle != NoCard && (t.Obstacle != NoCode || m.Replace) {
			t.Obstacle = ""
		}
		t.Address = address
		t.NewAddress = ""
	}
	if t.Obstacle != "" {
		refusal := problem.Refuse(problem.ClassFailure, string(t.Obstacle), "", "this person cannot be emailed: %s", t.Obstacle.Describe())
		if t.Obstacle == NoCode {
			refusal.Hint = "give the file that has the card, or email a new one"
			return refusal.Try(problem.EmailNewCard, a.ID.String(), t.ID)
		}
		return refusal
	}
	t.Selected = t.State != Queued || t.Address != before || m.Replace
	return nil
}

// Describe returns the obstacle in words.
func (o Obstacle) Describe() string {
	return map[Obstacle]string{
		NoAddress: "no email address", BadAddress: "the address is malformed", NoCard: "votes at a desk",
		NoCode: "the card's code is not stored here", Voted: "has already voted",
		Elsewhere: "the card was emailed to another address",
	}[o]
}

func (a *audience) enqueue(o *outbox, m *Mailing) error {
	var all []*delivery
	for _, t := range a.targets {
		if t.Selected {
			d := a.newDelivery(o, m, t)
			all = append(all, d)
			t.setState(d)
		}
	}
	// The new messages may supersede the refused ones, which must not be queued again.
	o.streak.refused = nil
	o.swept = time.Time{} // the last sweep did not read this ballot
	return o.enqueue(all)
}

// newDelivery returns a queued message to a target.
func (a *audience) newDelivery(o *outbox, m *Mailing, t *target) *delivery {
	d := &delivery{deliveryKey: a.key(o, t), Entry: t.entry, Address: t.Address, State: Queued, At: time.Now(), Card: t.card}
	d.Message = &message{
		attempts: newAttempts(),
		Period:   m.Period,
		Language: m.Language,
		Name:     t.Name,
		Voter:    t.voter,
		Gifts:    t.gifts,
		Entries:  t.entries,
	}
	d.Message.RefusedBefore = t.State == Refused
	switch a.Kind {
	case Card:
		d.Undelivered = t.trace == ""
		d.Listed = new(t.listed)
		d.Message.Note = m.Note
		if d.Proxy = t.proxy; d.Proxy != "" {
			d.Message.Name = t.voter.Holder
		}
	case Result, Acknowledgement, Statement:
		d.Message.Letter = t.compose(false)
		d.Message.Public = a.public
		d.Message.MemberLink = m.MemberLink
	}
	return d
}

func (a *audience) cancel(o *outbox) error {
	o.streak.refused = nil
	for _, key := range slices.Clone(o.queue) {
		if key.Kind == a.Kind && slices.Contains(a.subjects, key.Subject) {
			d, reason := o.deliveries[key], "stopped before it was sent"
			if d.Kind == Card && !d.Undelivered {
				reason = "stopped, but an earlier email may have delivered the card, which still works"
			}
			o.set(d.ended(Cancelled, reason))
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
	moved := 0
	for i, t := range a.targets {
		if a.Unrecorded > 0 && t.State == NotSent && t.Address != "" {
			t.Reply = "may have been sent before the restore"
		}
		a.Recipients[i] = t.Recipient
		if t.Selected {
			a.Selected++
		}
		if t.NewAddress != "" {
			moved++
		}

		// The preview is for the first selected recipient or, failing that, the first without an obstacle.
		firstSelected := t.Selected && a.Selected == 1
		firstPossible := example == nil && t.Obstacle == ""
		if t.compose != nil && (firstSelected || firstPossible) {
			example = t
		}
	}
	if moved > 0 {
		a.Warnings = append(a.Warnings, problem.Plural(moved, "address has", "addresses have")+
			" changed since the card was emailed; only a new card can go to a new address")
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
	add(m.Replace, "replacing the card")
	add(m.ToProxy, "to the proxy")
	add(m.MemberLink && m.Kind == Result, "with the member link")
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
