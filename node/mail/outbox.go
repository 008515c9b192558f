package mail

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/vault"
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
	At      time.Time `json:"at"`              // when it entered the state
	Reply   string    `json:"reply,omitempty"` // the reason for the last failure
	// BadAddress is set if the server refused the recipient, as opposed to the message.
	BadAddress bool        `json:"bad_address,omitempty"`
	Card       *storedCard `json:"card,omitempty"` // until it is erased
	Message    *message    `json:"message,omitempty"`
}

// message is the part of a delivery that is kept only while it is queued.
type message struct {
	ID       string    `json:"id"` // stays the same in a repeat, so that mail programs can drop it
	Name     string    `json:"name"`
	Letter   *Letter   `json:"letter"`
	Attempts int       `json:"attempts,omitempty"`
	NextTry  time.Time `json:"next_try,omitzero"`
}

// storedCard is an emailed voting card.
type storedCard struct {
	Code     string           `json:"code"`
	Ballot   record.ContentID `json:"ballot"` // that it was issued for
	Key      election.CardKey `json:"key"`
	Commit   string           `json:"commit"` // identifies the voter across replacements
	Language language.Tag     `json:"language"`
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
	queue      []deliveryKey // of the queued deliveries, in the order of sending
	summaries  map[string]Summary
	superseded int  // deliveries in the file that later ones have replaced
	unsaved    bool // a write failed, so memory is ahead of the file
	swept      time.Time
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
		o.queue = slices.Insert(o.queue[:len(o.queue)-1], 0, all[0].deliveryKey)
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
