package site

import (
	"crypto/rand"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/core/network/change"
	"pyvnode/node/frontend/web"
)

// Step is the data of the confirmation page "step". It lists the effects of an irreversible
// action, and submitting its form performs it.
type Step struct {
	Do        string // key of the heading and the button
	Who       string // the person concerned; empty if there is none, or the name is unknown
	Of        string // title of the ballot or page that it belongs to
	Back      string // path of that ballot or page
	Path      string // the form's target; defaults to the current path
	Kept      bool   // the action writes a permanent public record
	Undoable  bool   // another action reverses it, although its record stays
	Changes   []string
	Remaining []string // the copies that an erasure leaves
	Notes     []string // things to know first
	Fields    []Field  // the form's hidden fields

	// Restores describes the restores that the notes refer to.
	Restores []announce.Caveat

	// Risk labels a box that the user must tick, and names the harm. Set it only if the action is
	// unusual, and can cost a vote, its secrecy, a valid result or data.
	Risk string

	Ballot *ballots.BallotDraft // the ballot that is about to open; usually nil
	Tally  *ballots.Tally       // the result that is about to be signed; usually nil
	Change *change.Proposal     // the change of parties that is about to be approved; usually nil
}

// Variant implements [web.Varied].
func (q Step) Variant() string { return q.Do }

// Although returns a [Step.Risk] that names an action and its harms, or "" if there are none.
func Although(x *web.Exchange, action string, harms ...string) string {
	if len(harms) == 0 {
		return ""
	}
	return x.Text("step.although", "Action", action, "Harm", strings.Join(harms, ", and "))
}

// IsConfirmed reports whether the user has confirmed the page "step".
func IsConfirmed(x *web.Exchange) bool { return x.PostFormValue(ConfirmedField) != "" }

// ConfirmedField is the field of the form that confirms it.
const ConfirmedField = "sure"

// ShowStep asks the user to confirm. It keeps the fields of the form that was sent.
func ShowStep(x *web.Exchange, q Step) error {
	if q.Path == "" {
		q.Path = x.URL.Path
	}
	for _, name := range slices.Sorted(maps.Keys(x.PostForm)) {
		for _, value := range x.PostForm[name] {
			q.Fields = append(q.Fields, Field{name, value})
		}
	}
	return x.ShowPage("step", q)
}

// NewRecordHeader returns the header of the record that a form will write, so that sending the form twice writes one
// record.
func NewRecordHeader() (uuid.UUID, error) { return record.NewHeader(time.Now(), rand.Reader) }

// FormHeader returns the record header from the form.
func FormHeader(x *web.Exchange) (*uuid.UUID, error) {
	h, err := uuid.Parse(x.PostFormValue(web.HeaderField))
	if err != nil {
		return nil, web.BadRequest("open the page again, and do it there", "the form has no header")
	}
	return &h, nil
}

// Field is a name and a value, such as a field of a payload or of a form.
type Field struct{ Name, Value string }
