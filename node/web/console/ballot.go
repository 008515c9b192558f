package console

import (
	"cmp"
	"slices"
	"time"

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
	Here          string // name of the page
	Officer, Desk bool   // the user's roles in this ballot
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
	return ballotData{s, page, x.HasRole(users.Officer), x.HasRole(users.Desk) && (len(s.Desks) > 0 || s.Sealed != nil), own, c.deskNames(x)}, nil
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

// trusteeTexts maps a trustee's state to its mood and text key.
var trusteeTexts = map[ballots.TrusteeState][2]string{
	ballots.TrusteeAccepts:  {"todo", "ballot.trustee-accepts"},
	ballots.TrusteeAccepted: {"good", "ballot.trustee-accepted"},
	ballots.TrusteeMakes:    {"todo", "ballot.trustee-makes"},
	ballots.TrusteeHolds:    {"good", "ballot.trustee-holds"},
	ballots.TrusteeDecides:  {"todo", "ballot.trustee-decides"},
	ballots.TrusteeOpens:    {"todo", "ballot.trustee-opens"},
	ballots.TrusteeLost:     {"bad", "ballot.trustee-lost"},
	ballots.TrusteeGuilty:   {"bad", "ballot.trustee-guilty"},
}

// TrusteeText returns the mood and text key for a trustee.
func (b ballotData) TrusteeText(t ballots.TrusteeStatus) [2]string {
	return trusteeTexts[b.Sealed.StateOf(&t)]
}

// HasKeyPart reports whether this node has, or has lost, a key share of a secret ballot.
func (b ballotData) HasKeyPart() bool {
	return b.Officer && b.Sealed != nil && b.Sealed.Own() > 0 && b.Sealed.StateOf(&b.Sealed.Trustees[b.Sealed.Own()-1]) != ballots.TrusteeAccepts
}

// ballotPageData is what the page "ballot" shows.
type ballotPageData struct {
	ballotData
	Job   *job   // the job that closes the ballot
	Entry string // the entry as of which to count without the registrar: one already named, or this node's newest
}

// WithoutRegistrar reports whether this party's officer can state a result that does not need the registrar.
func (b ballotPageData) WithoutRegistrar() bool {
	return b.Officer && b.Is("cosigner") && !b.Is("registrar") && b.Opened != nil && b.Phase != election.PhaseClosed
}

// Reschedules reports whether the user can move the planned end on this node.
func (b ballotData) Reschedules() bool {
	return b.Registers() && (b.Phase == election.PhaseDefined || b.Phase == election.PhaseOpen)
}

// LocalEnd formats the planned end for a datetime-local input, in the ballot's time zone or UTC.
func (b ballotData) LocalEnd() string {
	if end := b.PlannedEnd(); b.Definition.Zone == "" && !end.IsZero() {
		return localTime(end.UTC().Format(time.RFC3339))
	}
	return localTime(b.Definition.Closes)
}

// closingJobName names the job that closes a ballot.
func closingJobName(ballot record.ContentID) string { return "close " + ballot.String() }

func (c *console) readBallotPage(x *web.Exchange) (any, error) {
	b, err := c.ballotOf(x, "ballot")
	if err != nil {
		return nil, err
	}
	data := ballotPageData{b, c.job(closingJobName(b.ID)), ""}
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
	return x.ShowPage("ballot", data)
}

func (c *console) followBallot(x *web.Exchange) error {
	return c.followParts(x, "ballot", c.readBallotPage, "progress")
}

// nextStep is a step that a ballot needs.
type nextStep struct {
	Text string // text key
	Done bool
	Path string // the step's page, relative to the ballot's; empty if the user cannot do it now
}

// Steps returns this node's checklist for the ballot.
func (b ballotPageData) Steps() (steps []nextStep) {
	add := func(text string, done, now bool, path string) {
		if done || !now {
			path = ""
		}
		steps = append(steps, nextStep{text, done, path})
	}
	opened, ended, closed := b.Opened != nil, b.Closing != nil, b.Phase == election.PhaseClosed
	state, keyed := ballots.TrusteeState(""), b.KeyDoubt() == ""
	if b.Sealed != nil && b.Sealed.Own() > 0 {
		state = b.Sealed.StateOf(&b.Sealed.Trustees[b.Sealed.Own()-1])
		add("ballot.accept", state != ballots.TrusteeAccepts, b.Officer, "/do/key-offer")
	}
	if b.Is("registrar") {
		if b.Sealed != nil {
			add("ballot.key", keyed, false, "")
		}
		add("ballot.roll", opened || b.Held.Registered.Number > 0, b.Officer, "/list")
	}
	if b.Is("desk") {
		served := slices.ContainsFunc(b.Desks, func(d ballots.DeskStatus) bool { return d.Own && d.Serves })
		add("ballot.serve", served, b.Officer && !ended, "/do/serve")
	}
	if b.Is("registrar") {
		add("ballot.open", opened, b.Officer && keyed && b.Held.Registered.Number > 0, "/do/open")
		add("ballot.end", ended, b.Officer && opened, "/do/closing")
		add("ballot.close", closed, b.Officer && ended && (b.Job == nil || b.Job.Over), "/do/close")
	}
	if state == ballots.TrusteeDecides {
		add("ballot.decide", false, b.Officer, "/do/count-sum")
	}
	if b.Is("cosigner") {
		own := slices.ContainsFunc(b.Results, func(r ballots.StatedResult) bool { return r.Origin == b.Node && r.Counts })
		add("ballot.sign", own, b.Officer && closed && !b.Sealed.Hides(), "/do/result")
	}
	return steps
}
