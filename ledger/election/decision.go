package election

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// DecidedBy is a way to settle a tie.
type DecidedBy string

// The ways to settle a tie.
const (
	ByLot    DecidedBy = "lot"
	ByChair  DecidedBy = "chair"   // a casting vote
	ByRunOff DecidedBy = "run-off" // the open seats are left to another ballot
)

// Valid reports whether b is one of the ways to settle a tie.
func (b DecidedBy) Valid() bool { return b == ByLot || b == ByChair || b == ByRunOff }

// MaxNote is the length limit of a decision's note, in bytes.
const MaxNote = 500

// Decision is the registrar's statement of how a tie was settled after the close. Its record names
// the ballot in the field subject, which no count reads, so the result document never changes.
type Decision struct {
	Ballot   record.ContentID `json:"-"`
	Digest   ledger.Hash      `json:"digest"` // of the result document that has the tie
	Question string           `json:"question"`
	By       DecidedBy        `json:"by"`
	Options  []string         `json:"options"` // all tied options, the most favoured first
	Note     string           `json:"note,omitempty"`
}

// Payload returns the payload of the record that states the decision.
func (d *Decision) Payload() (*record.Dict, error) {
	options := record.List{}
	for _, id := range d.Options {
		options = append(options, record.Text(id))
	}
	p := act(ActionDecide).text(fieldSubject, d.Ballot.String()).text(fieldDigest, d.Digest.String()).
		text(fieldQuestion, d.Question).text(fieldBy, string(d.By)).optional(fieldNote, d.Note)
	p.dict.Set(record.Text(fieldOptions), options)
	return p.checked(KindBallot)
}

// withDecision returns the event with its decision decoded.
func (e Event) withDecision(f *fields) Event {
	d := &Decision{Ballot: f.ID(fieldSubject), Digest: f.Hash(fieldDigest), Question: f.Text(fieldQuestion, MaxID, true),
		By: DecidedBy(f.Text(fieldBy, MaxName, true)), Note: f.Text(fieldNote, MaxNote, false)}
	if !d.By.Valid() {
		f.Bad("by is %q; want %s, %s or %s", record.Shorten(string(d.By)), ByLot, ByChair, ByRunOff)
	}
	for _, v := range f.List(fieldOptions, MaxOptions) {
		id, _ := v.(record.Text)
		if id == "" || len(id) > MaxID || slices.Contains(d.Options, string(id)) {
			f.Bad("options is not a list of distinct option IDs")
		}
		d.Options = append(d.Options, string(id))
	}
	if len(d.Options) < 2 {
		f.Bad("a tie has at least two options")
	}
	if e.Malformed = f.Why; f.Why == "" {
		e.Decision = d
	}
	return e
}

// sameSet reports whether two lists of distinct IDs have the same elements.
func sameSet(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
