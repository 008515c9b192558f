package election

import (
	"math"
	"slices"

	"pyvnode/ledger/record"
)

// Supersession is the office's statement that it gives up a closed secret item which was not
// decrypted, in order to repeat or withdraw it.
type Supersession struct{ Meeting, Item record.ContentID }

// Payload returns the payload of the supersede record.
func (s *Supersession) Payload() (*record.Dict, error) {
	return act(ActionSupersede).text(fieldSubject, s.Meeting.String()).text(fieldItem, s.Item.String()).checked(KindBallot)
}

// Abandoned reports whether the item was stopped, or superseded before its decryption (rule M6). The
// result may be nil if there is no close.
func (i *Item) Abandoned(r *Result) bool {
	switch {
	case i.Stopped:
		return true
	case i.Superseded == nil:
		return false
	}
	knownInTime := r != nil && r.knownAt() <= i.Superseded.Seq
	return !knownInTime
}

// knownAt returns the first position in the registrar's log whose causal past has the totals.
func (r *Result) knownAt() uint64 {
	switch {
	case r.Close == nil || !r.Known():
		return math.MaxUint64
	case r.Sealed == nil:
		return r.Close.Seq
	case r.Sealed.Settled == nil: // The registrar's log has not seen enough partial decryptions.
		return math.MaxUint64
	}
	return max(r.Close.Seq, r.Sealed.Settled.Seq)
}

// Disposal is the part of an item's result on which later items depend.
type Disposal struct {
	Void    bool // abandoned, or invalid by [Item.Invalid]
	Carried bool
	Late    bool // carried only after the next vote on the same motion had opened
}

// Disposal returns the disposal of the item, given its result, which is nil without a close. The
// function argument returns the registrar's decisions that count up to a given entry, or all of
// them if that entry is nil.
func (i *Item) Disposal(r *Result, decisions func(upTo *Place) ([]Decision, error)) (d Disposal, err error) {
	if r == nil {
		return Disposal{Void: i.Abandoned(nil) || i.Fault != ""}, nil
	}
	d.Void = i.Abandoned(r) || i.Invalid(r.Close) != ""
	if d.Void || !r.Known() {
		return d, nil
	}

	carried := func(upTo *Place) (bool, error) {
		counting, err := decisions(upTo)
		if err != nil {
			return false, err
		}
		outcomes, err := r.Attested(i.Tellers).Outcomes(counting)
		return len(outcomes) > 0 && outcomes[0].Motion == Carried, err
	}
	if d.Carried, err = carried(nil); !d.Carried || i.Followed == nil {
		return d, err
	}
	inTime, err := carried(i.Followed)
	d.Late = !inTime || r.knownAt() > i.Followed.Seq
	return d, err
}

// Proceedings holds the effects that a meeting's items have on each other. Unlike a [MeetingLog], it
// depends on the votes.
type Proceedings struct {
	// Adopted maps the uuid of each amended motion to the amendment whose wording it has now.
	Adopted map[string]*Definition
	// Faults maps the ID of each item that contradicts the earlier ones to the reason.
	Faults map[record.ContentID]string
}

// NewProceedings derives the wording of every motion from the opened items (rule M10). It asks only
// for the disposals of amendments, and of items that were followed by another vote on the same
// motion.
func NewProceedings(items []Item, disposalOf func(index int) (Disposal, error)) (*Proceedings, error) {
	p := &Proceedings{Adopted: map[string]*Definition{}, Faults: map[record.ContentID]string{}}
	// taken holds the uuid of each agenda item that already has a valid vote.
	taken := map[string]bool{}
	for i := range items {
		d := items[i].Definition
		if fault := p.check(&items[i], taken); fault != "" {
			p.Faults[d.ID] = fault
			continue
		}
		if d.Rewords == nil && !slices.ContainsFunc(items[i+1:], func(later Item) bool { return later.Definition.Concerns(d.UUID) }) {
			continue
		}

		disposal, err := disposalOf(i)
		switch {
		case err != nil:
			return nil, err
		case disposal.Late:
			p.Faults[d.ID] = "the amendment lapsed, because the next vote on its motion opened before it was carried"
		case disposal.Carried && d.Rewords != nil:
			p.Adopted[d.Rewords.Motion] = d
		}
		taken[d.UUID] = !disposal.Void
	}
	return p, nil
}

// check returns the reason why an item cannot follow the earlier ones, or "".
func (p *Proceedings) check(item *Item, taken map[string]bool) string {
	d := item.Definition
	if taken[d.UUID] || (d.Rewords != nil && taken[d.Rewords.Motion]) {
		return "an earlier vote on the same question stands"
	}
	if a := p.Adopted[d.UUID]; a != nil {
		if !d.isMotion() || d.Wording() != a.Wording() || d.Questions[0].Amount != a.Questions[0].Amount {
			return "it does not have the wording that the meeting adopted by amendment"
		}
	}
	if d.Rewords == nil {
		return ""
	}

	current := p.Adopted[d.Rewords.Motion]
	if current == nil {
		current = item.Moved
	}
	if current == nil || current.Wording() != d.Rewords.Base {
		return "it amends a wording that its motion did not have"
	}
	return ""
}
