package mail

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// State is the fate of a recipient's latest message of one kind.
type State string

// The states of a message.
const (
	NotSent   State = "not-sent"
	Queued    State = "queued"
	Accepted  State = "accepted" // by the mail server, which does not prove that it arrived
	Refused   State = "refused"
	Cancelled State = "cancelled"
)

// deliveryKey identifies a delivery. Sending a message again replaces its delivery.
type deliveryKey struct {
	Kind      Kind             `json:"kind"`
	Subject   record.ContentID `json:"subject"` // an alias of a book, or a ballot before any amendment
	Recipient string           `json:"recipient"`
}

// delivery is the outbox's record of a message. It is immutable once it is in the outbox.
type delivery struct {
	deliveryKey
	Entry   uuid.UUID `json:"entry,omitzero"` // the recipient in the vault
	Address string    `json:"address"`
	State   State     `json:"state"`
	// At is the time at which the delivery entered its state.
	At    time.Time `json:"at"`
	Reply string    `json:"reply,omitempty"` // the reason for the last failure
	// Listed is the address that the member list had when a card's Address was chosen. An officer's
	// choice holds until the list changes.
	Listed *string `json:"listed,omitempty"`
	// Undelivered is set while no server can have accepted the card's code, in this message or an
	// earlier one. Only then may Address change. Release 0.2.0 knew that only of refused addresses.
	Undelivered bool `json:"bad_address,omitempty"`
	// Proxy is the ID of the proxy holder, if the card went to them. Entry and the addresses are then theirs.
	Proxy string `json:"proxy,omitempty"`
	// Tied is set if an accepted result announced a tie that was not settled.
	Tied bool `json:"tied,omitempty"`
	// Unclear is set if the refusal may have been the mailbox's fault.
	Unclear bool `json:"unclear,omitempty"`
	// Card is nil once the code has been erased.
	Card    *storedCard `json:"card,omitempty"`
	Message *message    `json:"message,omitempty"`
	// Replacement enters the outbox once the card of its first delivery is on the ledger.
	Replacement []*delivery `json:"replacement,omitempty"`
}

// message holds the data of an email that has yet to be sent. It is kept only while the delivery is
// queued, and [Service.compose] turns it into a letter.
type message struct {
	attempts

	// These four fields are copied from the [Mailing].
	books.Period
	Language   string `json:"language,omitempty"`
	Note       string `json:"note,omitempty"`
	MemberLink bool   `json:"member_link,omitempty"`

	Name  string      `json:"name"`
	Voter *voterFacts `json:"voter,omitempty"`

	// Letter is a draft, for messages whose sources may be out of reach when they are sent: the vault
	// for donors, and an earlier network for results. Public and Gifts are the facts that it rests on.
	Letter *Letter    `json:"letter,omitempty"`
	Public string     `json:"public,omitempty"`
	Gifts  giftStates `json:"gifts,omitempty"`

	// Entries lists the gifts whose receipts are attached.
	Entries []giftEntry `json:"entries,omitempty"`
}

// attempts is the state of sending a message to one address.
type attempts struct {
	ID       string    `json:"id"` // stays the same in a repeat, so that mail programs can drop it
	Attempts int       `json:"attempts,omitempty"`
	NextTry  time.Time `json:"next_try,omitzero"`
	// RefusedBefore is set if the previous message to this recipient was refused.
	RefusedBefore bool `json:"refused_before,omitempty"`
}

func newAttempts() attempts { return attempts{ID: rand.Text()} }

// storedCard is an emailed voting card.
type storedCard struct {
	Code string `json:"code"`
	// Ballot is the version of the ballot that the card was issued for.
	Ballot   record.ContentID `json:"ballot"`
	Key      election.CardKey `json:"key"`
	Commit   string           `json:"commit"` // identifies the voter across replacements
	Language language.Tag     `json:"language"`
}

// wasAcceptedFor reports whether a server has accepted the message for an address. d may be nil.
func (d *delivery) wasAcceptedFor(address string) bool {
	return d != nil && d.State == Accepted && sameAddress(address, d.Address)
}

// ended returns a copy of a queued delivery in a final state.
func (d delivery) ended(state State, reply string) *delivery {
	d.State, d.At, d.Reply, d.Message = state, time.Now(), reply, nil
	return &d
}

// perRecord is the number of deliveries in one record of the file, at most.
const perRecord = 500

// outbox holds the deliveries. Each record of its file is a JSON array of deliveries, which replace
// earlier ones with the same key.
type outbox struct {
	file       *vault.Outbox
	deliveries map[deliveryKey]*delivery
	// queue holds the keys of the queued deliveries, in the order of sending.
	queue      []deliveryKey
	summaries  map[string]Summary
	superseded int  // deliveries in the file that later ones have replaced
	unsaved    bool // a write failed, so memory is ahead of the file
	streak     streak
	refreshed  fs.FileInfo // the version of the vault that the messages reflect

	// The ledger as of the last sweep. A nil value stands for a ballot or book that is not on it.
	swept   time.Time
	entries uint64
	ballots map[record.ContentID]*ballotView
	gifts   map[record.ContentID]giftStates
}

func openOutbox(ctx context.Context, v *vault.Vault) (o *outbox, err error) {
	o = &outbox{deliveries: map[deliveryKey]*delivery{}, summaries: map[string]Summary{}}
	o.file, err = v.OpenOutbox(ctx, func(record []byte) error {
		var all []*delivery
		err := json.Unmarshal(record, &all)
		for _, d := range all {
			o.set(d)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return o, nil
}

// set changes a delivery in memory. A queued one moves to the end of the queue.
func (o *outbox) set(d *delivery) {
	if o.deliveries[d.deliveryKey] != nil {
		o.remove(d.deliveryKey)
	}
	o.deliveries[d.deliveryKey] = d
	o.count(d, 1)
	if d.State == Queued {
		o.queue = append(o.queue, d.deliveryKey)
	}
}

// amend changes a queued delivery in memory, and keeps its place in the queue.
func (o *outbox) amend(d *delivery) {
	o.deliveries[d.deliveryKey] = d
	o.superseded++
}

// hurry moves the last message of the queue to the front.
func (o *outbox) hurry() {
	last := len(o.queue) - 1
	o.queue = slices.Insert(o.queue[:last], 0, o.queue[last])
}

// current returns the latest version of a queued delivery, or nil if its message has been cancelled,
// erased or readdressed. o may be nil.
func (o *outbox) current(d *delivery) *delivery {
	if o == nil {
		return nil
	}
	if now := o.deliveries[d.deliveryKey]; now != nil && now.State == Queued && now.Message.ID == d.Message.ID {
		return now
	}
	return nil
}

func (o *outbox) remove(key deliveryKey) {
	if o.deliveries[key].State == Queued {
		if i := slices.Index(o.queue, key); i == 0 {
			o.queue = o.queue[1:] // the usual case, in constant time
		} else {
			o.queue = slices.Delete(o.queue, i, i+1)
		}
	}
	o.count(o.deliveries[key], -1)
	delete(o.deliveries, key)
	o.superseded++
}

func encode(all ...*delivery) []byte {
	record, err := json.Marshal(all)
	if err != nil {
		panic(err) // a delivery has only fields that can be encoded
	}
	return record
}

// enqueue stores new messages. A single one goes to the front, since somebody is waiting for it.
func (o *outbox) enqueue(all []*delivery) error {
	if len(all) == 0 {
		return nil
	}
	if err := o.file.SetWaiting(true); err != nil {
		return err
	}
	for some := range slices.Chunk(all, perRecord) {
		if err := o.file.Append(encode(some...)); err != nil {
			return err
		}
		for _, d := range some {
			o.set(d)
		}
	}
	if len(all) == 1 {
		o.hurry()
	}
	return nil
}

// update records the outcome of an attempt. It changes memory even if the write fails, so that a
// full disk does not cause a message to be sent over and over.
func (o *outbox) update(d *delivery) error {
	o.set(d)
	err := o.file.Append(encode(d))
	o.unsaved = o.unsaved || err != nil
	return err
}

// compact rewrites the file with only the current deliveries, which erases all others.
func (o *outbox) compact() error {
	all := slices.DeleteFunc(slices.Collect(maps.Values(o.deliveries)), func(d *delivery) bool { return d.State == Queued })
	for _, key := range o.queue {
		all = append(all, o.deliveries[key])
	}
	err := o.file.Replace(func(yield func([]byte) bool) {
		for some := range slices.Chunk(all, perRecord) {
			if !yield(encode(some...)) {
				return
			}
		}
	})
	if o.unsaved = err != nil; err == nil {
		o.superseded = 0
	}
	return err
}

// close drops the text of sent messages from the file. The queue must be empty.
func (o *outbox) close() error {
	if o.superseded > 0 || o.unsaved {
		if err := o.compact(); err != nil {
			return err
		}
	}
	return o.file.SetWaiting(false)
}

// next returns the first delivery that is due, or else the time when one will be.
func (o *outbox) next(now time.Time) (d *delivery, due time.Time) {
	for _, key := range o.queue {
		d := o.deliveries[key]
		if !d.Message.NextTry.After(now) {
			return d, now
		}
		if due.IsZero() || d.Message.NextTry.Before(due) {
			due = d.Message.NextTry
		}
	}
	return nil, due
}
