package election

import (
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/record"
)

// Meeting holds the settings of a ballot whose roll is the membership of a meeting. The count checks
// their form only.
type Meeting struct {
	Sealed *Sealed // the trustees of secret items; nil if there can be none
	Secret bool    // every item must be secret
	Quorum int64   // number or weight of members who must be present; 0 for no quorum
}

// MaxNumber is the length limit of an item's number, in bytes.
const MaxNumber = 16

// CheckItem checks the conditions of an item's validity that depend only on its definition and that
// of the meeting d. Voters' devices check them too. [MeetingLog] checks the others.
func (d *Definition) CheckItem(item *Definition) error {
	switch {
	case d.Meeting == nil || item.Item == nil || *item.Item != d.ID:
		return errors.New("it is not an item of this meeting")
	case item.Registrar != d.Registrar:
		return errors.New("it has another registrar than the meeting")
	case item.Rules() != d.Rules():
		return errors.New("it has another version of the counting rules than the meeting")
	case item.Weights != d.Weights || item.Proxies != d.Proxies:
		return errors.New("it has other rules for weights or proxies than the meeting")
	case item.Voters != ByCard:
		return errors.New("it takes votes without a card")
	case len(item.Amends) > 0:
		return errors.New("it amends another ballot")
	case item.Sealed == nil && item.By != ByPaper && d.Meeting.Secret:
		return errors.New("it is not secret, and the meeting allows only secret votes")
	case item.Sealed != nil && (d.Meeting.Sealed == nil || !item.Sealed.within(d.Meeting.Sealed)):
		return errors.New("it has a trustee that the meeting does not have, or a lower threshold")
	}
	return nil
}

// SameVoter reports whether an item's registration copies that of a member of the meeting d.
func (d *Definition) SameVoter(member, r *Registration) bool {
	return member.VoterID == r.VoterID && member.Weight == r.Weight && member.Commit == r.Commit &&
		member.Card == r.Card && d.Holder(member) == d.Holder(r)
}

// Trustees returns the trustees of a secret ballot or of a meeting's secret items, or nil.
func (d *Definition) Trustees() *Sealed {
	if d.Meeting != nil && d.Sealed == nil {
		return d.Meeting.Sealed
	}
	return d.Sealed
}

// keepsMeeting reports whether the items of this ballot are at least as secret as those of a meeting.
func (d *Definition) keepsMeeting(old *Definition) bool {
	m, was := d.Meeting, old.Meeting
	if m == nil {
		return false
	}
	dropsSecrecy := was.Secret && !m.Secret
	return !dropsSecrecy && d.Weights == old.Weights && keepsSealing(m.Sealed, was.Sealed)
}

// ConsentPayload returns the payload of the record in which a trustee's officer agrees that its node
// takes part in all secret items of a meeting. If the subject is an item, the record is the office's,
// and accepts that weights can reveal the item's votes.
func ConsentPayload(subject record.ContentID) (*record.Dict, error) {
	return act(ActionConsent).text(fieldSubject, subject.String()).checked(KindBallot)
}

// StopPayload returns the payload of a closing that abandons an item.
func StopPayload(item record.ContentID) (*record.Dict, error) {
	return act(ActionClosing).text(fieldBallot, item.String()).flag(fieldStop, true).checked(KindBallot)
}

// MeetingNote is a remark for the minutes, such as that a motion was withdrawn. Its record is a
// decide that has only a note.
type MeetingNote struct {
	Meeting record.ContentID
	Text    string
	// Withdraws is the uuid of the agenda item whose withdrawal the note reports. No count reads it.
	Withdraws string
}

// Payload returns the payload of the record that states the note.
func (n *MeetingNote) Payload() (*record.Dict, error) {
	return act(ActionDecide).text(fieldSubject, n.Meeting.String()).text(fieldNote, n.Text).
		optional(fieldWithdraws, n.Withdraws).checked(KindBallot)
}

// withSubject returns the event of a record that names its ballot in the field subject (rule M1).
func (e Event) withSubject(f *fields) Event {
	decoded := e
	switch {
	case e.Action == ActionAttend:
		decoded.Attend = f.attend()
	case e.Action == ActionTellers:
		decoded.Tellers = f.tellersReport()
	case e.Action == ActionSupersede:
		decoded.Supersession = &Supersession{f.ID(fieldSubject), f.ID(fieldItem)}
	case e.Action == ActionCertify:
		decoded.Certification = &Certification{f.ID(fieldSubject), f.Hash(fieldDigest), f.Hash(fieldAt), f.decryption()}
	case e.Action == ActionRestored:
		decoded.Gap = f.gap()
	case e.Action == ActionConsent:
		decoded.Consent = new(f.ID(fieldSubject))
	case !slices.ContainsFunc([]string{fieldDigest, fieldQuestion, fieldBy, fieldOptions}, f.Has):
		decoded.Note = &MeetingNote{Meeting: f.ID(fieldSubject), Text: f.Text(fieldNote, MaxNote, true)}
		lenient := f.Fields // release 0.2.0 ignores the field, so no value may make the note malformed
		decoded.Note.Withdraws = lenient.Text(fieldWithdraws, MaxName, false)
	default:
		return e.withDecision(f)
	}
	if e.Malformed = f.Why; f.Why != "" {
		return e
	}
	return decoded
}

// InMeeting reports whether the ballot is a meeting or an item of one. Members arrive and leave
// during those, so proxies can change after the opening.
func (d *Definition) InMeeting() bool { return d.Meeting != nil || d.Item != nil }

// needsSealedRoll reports whether registrations must be fit for a secret ballot. A meeting's must be,
// so that every item can copy them.
func (d *Definition) needsSealedRoll() bool { return d.Sealed != nil || d.Meeting != nil }

// validateMeeting checks the form of the fields that [MeetingRulesVersion] adds.
func (d *Definition) validateMeeting() error {
	if d.Meeting != nil && d.Item != nil {
		return errors.New("a ballot cannot have both meeting and item")
	}
	if d.Members != 0 && d.Item == nil {
		return errors.New("members requires item")
	}
	for i := range d.Questions {
		q := &d.Questions[i]
		for _, h := range []*Threshold{q.Threshold, q.Turnout} {
			if h != nil && h.Of == OfMembers && h.Members != d.Members {
				return fmt.Errorf("question %q is measured against %d members, but the ballot has %d", q.ID, h.Members, d.Members)
			}
		}
	}
	if d.Meeting != nil && d.Meeting.Sealed != nil {
		return d.Meeting.Sealed.validate()
	}
	return nil
}

// meetingFields decodes the fields that [MeetingRulesVersion] adds. The questions must be decoded.
func (f *fields) meetingFields(d *Definition) {
	if f.Has(fieldItem) {
		d.Item = new(f.ID(fieldItem))
		d.Rewords = f.rewording(d)
	}
	if d.Version >= ProofRulesVersion {
		d.By = Method(f.Text(fieldBy, MaxName, false))
	}
	d.Number = f.lenientText(fieldNumber, MaxNumber)
	d.Members = f.NumberOr(fieldMembers, 1, maxCount, 0)
	for _, q := range d.Questions {
		for _, h := range []*Threshold{q.Threshold, q.Turnout} {
			if h != nil && h.Of == OfMembers {
				h.Members = d.Members
			}
		}
	}
	v, present := f.Dict.Get(record.Text(fieldMeeting))
	if !present {
		return
	}
	dict, ok := v.(*record.Dict)
	if !ok {
		f.Bad("meeting is not a dict")
		return
	}
	in := newFields(dict)
	d.Meeting = &Meeting{Secret: in.Flag(fieldSecret), Quorum: in.NumberOr(fieldQuorum, 1, maxCount, 0)}
	if in.Has(fieldTrustees) || in.Has(fieldThreshold) {
		d.Meeting.Sealed = in.trustees()
	}
	if in.Why != "" {
		f.Bad("meeting: %s", in.Why)
	}
}

// meetingFields encodes the fields that [MeetingRulesVersion] adds.
func (p payload) meetingFields(d *Definition) {
	if d.Item != nil {
		p.text(fieldItem, d.Item.String())
	}
	p.optional(fieldNumber, d.Number).optional(fieldBy, string(d.By))
	if r := d.Rewords; r != nil {
		p.dict.Set(record.Text(fieldRewords), payload{new(record.Dict)}.text(fieldMotion, r.Motion).text(fieldBase, r.Base).dict)
	}
	if d.Members != 0 {
		p.number(fieldMembers, d.Members)
	}
	m := d.Meeting
	if m == nil {
		return
	}
	in := payload{new(record.Dict)}
	if m.Sealed != nil {
		in.dict = m.Sealed.payload()
	}
	if m.Quorum != 0 {
		in.number(fieldQuorum, m.Quorum)
	}
	p.dict.Set(record.Text(fieldMeeting), in.flag(fieldSecret, m.Secret).dict)
}
