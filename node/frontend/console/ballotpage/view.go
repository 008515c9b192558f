package ballotpage

import (
	"cmp"
	"context"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/text/locale"
)

// View is the data shared by all pages about a ballot.
type View struct {
	*ballots.BallotStatus
	Meeting       *ballots.MeetingStatus // nil unless the ballot is a meeting
	Here          string                 // name of the page
	Officer, Desk bool                   // the user's roles in this ballot
	Node          ledger.Origin
	names         map[ledger.Origin]string // see DeskNames
}

// Variant implements [web.Varied].
func (b View) Variant() string {
	if b.Meeting != nil {
		return "meeting"
	}
	return ""
}

// ReadMeeting sets Meeting if the ballot is one.
func (b *View) ReadMeeting(ctx context.Context, m ballots.Meetings) (err error) {
	if b.IsMeeting {
		b.Meeting, err = m.Meeting(ctx, ballots.MeetingQuestion{Meeting: b.ID.String()}, nil)
	}
	return err
}

// EndedBefore reports whether the meeting ended without opening an item.
func (b View) EndedBefore(item ballots.AgendaItem) bool {
	return b.Closing != nil && item.Phase == ballots.ItemWaiting
}

// Path returns the path of the ballot's task list. Its other pages are below it.
func (b View) Path() string { return "/elections/" + b.ID.String() }

// HasSigned reports whether this node's officer has signed the result.
func (b View) HasSigned() bool {
	return slices.ContainsFunc(b.Results, func(r ballots.StatedResult) bool { return r.Origin == b.Node && r.Counts })
}

// Registers reports whether the user can register voters on this node.
func (b View) Registers() bool { return b.Officer && b.Is("registrar") }

// AddsMembers reports whether the ballot still takes new members.
func (b View) AddsMembers() bool {
	return b.Closing == nil && (b.Opened == nil || b.Definition.AllowsLate())
}

// VotingWays returns the voting methods: card, and each desk.
func (b View) VotingWays() (all []string) {
	if b.Definition.Voters != string(election.ByDesk) {
		all = append(all, roll.Card)
	}
	if b.Definition.Voters != string(election.ByCard) {
		for _, desk := range b.Desks {
			all = append(all, cmp.Or(b.names[desk.Origin], b.Parties.Of(desk.Origin)))
		}
	}
	return all
}

// trusteeTexts maps a trustee's state to the kind and text key of its tag.
var trusteeTexts = map[ballots.TrusteeState][2]string{
	ballots.TrusteeAccepts:  {"warn", "ballot.trustee-accepts"},
	ballots.TrusteeAccepted: {"good", "ballot.trustee-accepted"},
	ballots.TrusteeMakes:    {"warn", "ballot.trustee-makes"},
	ballots.TrusteeHolds:    {"good", "ballot.trustee-holds"},
	ballots.TrusteeDecides:  {"warn", "ballot.trustee-decides"},
	ballots.TrusteeOpens:    {"warn", "ballot.trustee-opens"},
	ballots.TrusteeLost:     {"bad", "ballot.trustee-lost"},
	ballots.TrusteeGuilty:   {"bad", "ballot.trustee-guilty"},
}

// TrusteeText returns the kind and text key of a trustee's tag.
func (b View) TrusteeText(t ballots.TrusteeStatus) [2]string {
	return trusteeTexts[b.Sealed.StateOf(&t)]
}

// HasKeyPart reports whether this node has, or has lost, a key share of a secret ballot.
func (b View) HasKeyPart() bool {
	state := b.OwnTrusteeState()
	return b.Officer && state != "" && state != ballots.TrusteeAccepts
}

// OwnTrusteeState returns this node's state as a trustee, or "" if it is not one.
func (b View) OwnTrusteeState() ballots.TrusteeState {
	if b.Sealed == nil || b.Sealed.Own() == 0 {
		return ""
	}
	return b.Sealed.StateOf(&b.Sealed.Trustees[b.Sealed.Own()-1])
}

// Reschedules reports whether the user can move the planned end on this node.
func (b View) Reschedules() bool {
	hasNotEnded := b.Phase == election.PhaseDefined || b.Phase == election.PhaseOpen
	return b.Registers() && !b.IsMeeting && hasNotEnded
}

// Zone returns the name of the time zone in which forms show the ballot's times.
func (b View) Zone() string { return locale.Zone(b.Definition.Zone).String() }

// ZoneLabel returns the name of the ballot's time zone for display.
func (b View) ZoneLabel() string {
	return locale.ZoneLabel(time.Now().In(locale.Zone(b.Definition.Zone)))
}

// LocalEnd formats the planned end for a datetime-local input, in [View.Zone].
func (b View) LocalEnd() string { return FormTime(b.Definition.Closes, b.Definition.Zone) }

// Counted reports whether the ballot is closed and its totals are known.
func (b View) Counted() bool { return b.Phase == election.PhaseClosed && !b.Sealed.Hides() }

// Contradicted reports whether the totals are known to be wrong.
func (b View) Contradicted() bool { return b.Decryption == election.DecryptionContradicted }

// InSession reports whether the ballot is a meeting whose members can check in and vote.
func (b View) InSession() bool { return b.IsMeeting && b.Phase == election.PhaseOpen }

// Chairs reports whether the user can change the meeting's agenda and attendance on this node.
func (b View) Chairs() bool { return b.Registers() && b.Closing == nil }

// ItemPath returns the chair's page for the item that this ballot is, or "" if it is none.
func (b View) ItemPath() string {
	if b.ItemOf == nil {
		return ""
	}
	return "/elections/" + b.ItemOf.String() + "/chair?item=" + b.ID.String()
}
