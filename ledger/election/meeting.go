package election

import (
	"errors"
	"fmt"

	"pyvnode/ledger/record"
)

// Meeting holds the settings of a ballot whose roll is the membership of a meeting. The count checks
// their form only.
type Meeting struct {
	Sealed *Sealed // the trustees of secret items; nil if there can be none
	Secret bool    // every item must be secret
	Quorum int64   // number or weight of members who must be present; 0 for no quorum
}

// inMeeting reports whether the ballot is a meeting or an item of one. Members arrive and leave
// during those, so proxies can change after the opening.
func (d *Definition) inMeeting() bool { return d.Meeting != nil || d.Item != nil }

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
	}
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
