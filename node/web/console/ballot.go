package console

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/roll"
	"pyvnode/node/records"
	"pyvnode/node/web"
)

// ballotData is the data shared by all pages about a ballot.
type ballotData struct {
	*ballots.BallotStatus
	Meeting       *ballots.MeetingStatus // nil unless the ballot is a meeting
	Here          string                 // name of the page
	Officer, Desk bool                   // the user's roles in this ballot
	Node          ledger.Origin
	names         map[ledger.Origin]string // see deskNames
}

// deskNames names the desk of this node if the genesis document has no name for it.
func (c *console) deskNames(x *web.Exchange) map[ledger.Origin]string {
	own, ok := c.Node.Reader().Own()
	if !ok || c.Node.Reader().Genesis().Parties[own] != "" {
		return nil
	}
	return map[ledger.Origin]string{own: x.Text("desk.title")}
}

// ballotOf returns the ballot that the path names, for a page.
func (c *console) ballotOf(x *web.Exchange, page string) (ballotData, error) {
	return c.ballotNamed(x, page, x.PathValue("ballot"))
}

func (c *console) ballotNamed(x *web.Exchange, page, name string) (ballotData, error) {
	s, err := c.elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: name}, nil)
	if err != nil {
		return ballotData{}, err
	}
	own, _ := c.Node.Reader().Own()
	b := ballotData{
		BallotStatus: s, Here: page, Officer: x.HasRole(users.Officer), Node: own, names: c.deskNames(x),
		Desk: x.HasRole(users.Desk) && (len(s.Desks) > 0 || s.Sealed != nil),
	}
	return b, b.readMeeting(x.Context(), c.meetings(x))
}

// readMeeting sets Meeting if the ballot is one.
func (b *ballotData) readMeeting(ctx context.Context, m ballots.Meetings) (err error) {
	if b.IsMeeting {
		b.Meeting, err = m.Meeting(ctx, ballots.MeetingQuestion{Meeting: b.ID.String()}, nil)
	}
	return err
}

// Path returns the path of the ballot's task list. Its other pages are below it.
func (b ballotData) Path() string { return "/elections/" + b.ID.String() }

// HasSigned reports whether this node's officer has signed the result.
func (b ballotData) HasSigned() bool {
	return slices.ContainsFunc(b.Results, func(r ballots.StatedResult) bool { return r.Origin == b.Node && r.Counts })
}

// Registers reports whether the user can register voters on this node.
func (b ballotData) Registers() bool { return b.Officer && b.Is("registrar") }

// VotingWays returns the voting methods: card, and each desk.
func (b ballotData) VotingWays() (all []string) {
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
func (b ballotData) TrusteeText(t ballots.TrusteeStatus) [2]string {
	return trusteeTexts[b.Sealed.StateOf(&t)]
}

// HasKeyPart reports whether this node has, or has lost, a key share of a secret ballot.
func (b ballotData) HasKeyPart() bool {
	state := b.ownTrusteeState()
	return b.Officer && state != "" && state != ballots.TrusteeAccepts
}

// ownTrusteeState returns this node's state as a trustee, or "" if it is not one.
func (b ballotData) ownTrusteeState() ballots.TrusteeState {
	if b.Sealed == nil || b.Sealed.Own() == 0 {
		return ""
	}
	return b.Sealed.StateOf(&b.Sealed.Trustees[b.Sealed.Own()-1])
}

// ballotPageData is what the page "ballot" shows.
type ballotPageData struct {
	ballotData
	Tasks []voteTask
	Job   *job   // the job that closes the ballot
	Entry string // the entry as of which to count without the registrar: one already named, or this node's newest
}

// WithoutRegistrar reports whether this party's officer can state a result that does not need the registrar.
func (b ballotPageData) WithoutRegistrar() bool {
	return b.Officer && !b.IsMeeting && b.Is("cosigner") && !b.Is("registrar") && b.Opened != nil && b.Phase != election.PhaseClosed
}

// awaitedParty is a partner that the ballot is waiting for.
type awaitedParty struct {
	Origin ledger.Origin
	Text   string // text key
}

// AwaitedParties returns the desks and cosigners that have yet to act. This node's own steps are
// tasks, and trustees have their own list.
func (b ballotPageData) AwaitedParties() (all []awaitedParty) {
	closing := b.Phase == election.PhaseClosing
	for _, d := range b.Desks {
		switch {
		case d.Own || d.Frozen:
		case !d.Serves && b.Closing == nil:
			all = append(all, awaitedParty{d.Origin, "ballot.awaits-desk"})
		case d.Serves && !d.Shut && closing:
			all = append(all, awaitedParty{d.Origin, "ballot.awaits-shut"})
		}
	}
	for _, v := range b.Views {
		if closing && !v.Own && !v.Viewed {
			all = append(all, awaitedParty{v.Origin, "ballot.awaits-view"})
		}
	}
	return all
}

// Reschedules reports whether the user can move the planned end on this node.
func (b ballotData) Reschedules() bool {
	return b.Registers() && !b.IsMeeting && (b.Phase == election.PhaseDefined || b.Phase == election.PhaseOpen)
}

// LocalEnd formats the planned end for a datetime-local input, in the ballot's time zone or UTC.
func (b ballotData) LocalEnd() string { return formTime(b.Definition.Closes, b.Definition.Zone) }

// closingJobName names the job that closes a ballot.
func closingJobName(ballot record.ContentID) string { return "close " + ballot.String() }

func (c *console) readBallotPage(x *web.Exchange) (any, error) {
	b, err := c.ballotOf(x, "ballot")
	if err != nil {
		return nil, err
	}
	data := ballotPageData{ballotData: b, Tasks: c.taskList(x, b), Job: c.job(closingJobName(b.ID))}
	if len(b.Results) > 0 {
		data.Entry = b.Results[0].Of.Short()
	} else if logs := c.Node.Reader().Logs(); data.WithoutRegistrar() {
		if i := slices.IndexFunc(logs, func(l records.LogInfo) bool { return l.Own }); i >= 0 {
			data.Entry = logs[i].Head.Short()
		}
	}
	return data, nil
}

func (c *console) showBallot(x *web.Exchange) error {
	data, err := c.readBallotPage(x)
	if err != nil {
		return err
	}
	if b := data.(ballotPageData); b.ItemOf != nil { // the chair's page runs it
		return x.Redirect(b.ItemPath())
	}
	return x.ShowPage("ballot", data)
}

func (c *console) followBallot(x *web.Exchange) error {
	return c.followParts(x, "ballot", c.readBallotPage, "progress")
}

// textLines returns the lines of a text that are not empty.
func textLines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}
