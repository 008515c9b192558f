package public

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/visible"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// BallotBox is the casting page's only access to voting: it looks up ballots and cards, and submits
// signed votes.
type BallotBox interface {
	Ballot(ctx context.Context, from netip.Addr, ballot record.ContentID) (*casting.Paper, error)
	Card(ctx context.Context, from netip.Addr, ballot record.ContentID, card election.CardKey) (*casting.Paper, error)
	Cast(ctx context.Context, from netip.Addr, vote *election.Statement, card election.CardKey, wait casting.Level) (*casting.Receipt, error)
}

// castingServer serves the page on which cards vote.
type castingServer struct {
	// The server is embedded for its cache of results. Its routes are not served.
	*server
	box     BallotBox
	earlier []ledger.Hash // the networks from before changes of parties
}

// ListenForVotes serves the page on which voters vote with a card. Their browsers sign the votes. The rules and limits
// are those of package casting.
func ListenForVotes(ctx context.Context, w web.Options, o Options, box BallotBox) (*web.Server, error) {
	s := &castingServer{server: newServer(o.Node, o.Gate), box: box}
	for _, n := range o.Earlier {
		s.earlier = append(s.earlier, n.Ledger().Genesis().Network())
	}

	var err error
	s.Server, err = web.Listen(ctx, w, web.Site{
		Name:      "casting page",
		Public:    true,
		Admit:     s.admit,
		Languages: locale.Languages(),
		Routes:    s.routes(),
		Files:     []fs.FS{files},
		Functions: published.Functions(),
	})
	return s.Server, err
}

// CastingRoutes returns the routes of the casting page.
func CastingRoutes() []web.Route { return (&castingServer{server: new(server)}).routes() }

func (s *castingServer) routes() []web.Route {
	return slices.Concat(s.loginRoutes(), s.witnessRoutes(), []web.Route{
		web.AssetsRoute,
		{Pattern: "GET /{$}", Open: true, Audience: web.Anybody, Localized: true, Shared: true, Spoken: s.languageOfVoters, Handle: s.showCast},
		{Pattern: "GET " + DeskTablet, Open: true, Audience: web.Anybody, Localized: true, Shared: true, Camera: true, Spoken: s.languageOfVoters, Handle: s.showCastAtDesk},
		{Pattern: "GET /" + ballots.OwnCardPage, Open: true, Audience: web.Anybody, Localized: true, Shared: true, Spoken: s.languageOfVoters, Handle: s.showOwnCard},
		{Pattern: "GET /recount", Open: true, Audience: web.Anybody, Localized: true, Shared: true, Handle: s.forwardToRecount},
		{Pattern: "GET /meetings/{ballot}", Open: true, Audience: web.OfBallot, Localized: true, Shared: true, Spoken: s.languageOfVoters, Handle: s.showProjector},
		{Pattern: "GET /api/v1/meetings/{ballot}", Open: true, Audience: web.OfBallot, Query: "after language view", Handle: s.sendHall},
		{Pattern: "GET /api/v1/ballots", Open: true, Audience: web.Anybody, Shared: true, Handle: s.sendBallots},
		{Pattern: "GET /api/v1/ballots/{ballot}", Open: true, Audience: web.OfBallot, Handle: s.sendBallot},
		{Pattern: "GET /api/v1/cards/{ballot}/{card}", Open: true, Audience: web.OfBallot, Handle: s.sendCard},
		{Pattern: "GET /api/v1/cards/{ballot}/{card}/outcome", Open: true, Audience: web.OfBallot, Query: "language", Handle: s.sendOutcome},
		{Pattern: "GET /api/v1/cards/{ballot}/{card}/receipts/{statement}", Open: true, Audience: web.OfBallot, Query: "sig", Handle: s.sendOwnReceipt},
		{Pattern: "POST /api/v1/logout", Open: true, Audience: web.Anybody, Handle: clearPasses},
		{Pattern: "POST /api/v1/votes", Open: true, Audience: web.Anybody, Handle: s.takeVote},
	})
}

// castData is what the page "cast" shows. Its script asks for everything that depends on the card.
type castData struct {
	Network ledger.Hash
	Quorum  int
	// Ballots lists the open ballots.
	Ballots []ballots.ListedBallot
	Gaps    []ballots.Caveat        // the restores during the open ballots
	Paused  bool                    // see [castingServer.isPaused]
	Refused []casting.RefusalReason // refusal reasons that the script may have to explain
	Public  string                  // address of the public pages; empty without them
	Others  []string                // public pages of other members
	Desk    bool                    // the screen is shared by many voters

	// Challenge lets a card log in to a private network without first requesting a challenge.
	Challenge string
}

// DeskTablet is the path of the casting page on a screen that many voters use.
const DeskTablet = "/desk"

func (s *castingServer) showCastAtDesk(x *web.Exchange) error { return s.showPage(x, true) }

func (s *castingServer) showCast(x *web.Exchange) error { return s.showPage(x, false) }

func (s *castingServer) showPage(x *web.Exchange, desk bool) error {
	open, err := s.openBallots(x)
	if err != nil {
		return err
	}
	g := s.node.Ledger().Genesis()
	s.hideTitles(x, open)
	links := linksFor(x, s.node)
	data := castData{Network: g.Network(), Quorum: g.Quorum, Refused: casting.Reasons(), Others: links.partners, Desk: desk, Ballots: open}
	data.Gaps = distinctGaps(open)
	data.Paused = s.isPaused(open)
	data.Public = links.public
	if s.gate != nil {
		data.Challenge = s.gate.Challenge(time.Now())
	}
	return x.ShowPage("cast", data)
}

// isPaused reports whether the node refuses votes after a restore during one of the open ballots.
// Its peers may still return the votes that it lacks.
func (s *castingServer) isPaused(all []ballots.ListedBallot) bool {
	wasRestored := func(b ballots.ListedBallot) bool { return isOpenBallot(b) && len(b.Gaps) > 0 }
	return slices.ContainsFunc(all, wasRestored) && s.node.Writer().Paused
}

func isOpenBallot(b ballots.ListedBallot) bool { return b.Official && b.Phase == election.PhaseOpen }

// distinctGaps returns each restore once, however many ballots it affected.
func distinctGaps(open []ballots.ListedBallot) (gaps []ballots.Caveat) {
	for _, b := range open {
		for _, gap := range b.Gaps {
			if !slices.ContainsFunc(gaps, func(seen ballots.Caveat) bool { return seen.Text == gap.Text }) {
				gaps = append(gaps, gap)
			}
		}
	}
	return gaps
}

func (s *castingServer) openBallots(x *web.Exchange) ([]ballots.ListedBallot, error) {
	all, err := s.node.Elections().List(x.Context(), ballots.ListBallots{}, nil)
	return slices.DeleteFunc(all, func(b ballots.ListedBallot) bool { return !isOpenBallot(b) }), err
}

// languageOfVoters returns the language of the newest open ballot.
func (s *castingServer) languageOfVoters(x *web.Exchange) language.Tag {
	open, err := s.openBallots(x)
	if err != nil || len(open) == 0 {
		return language.Und
	}
	return locale.Spoken(open[len(open)-1].Language)
}

// ballotPaper is the data that a browser needs to show a ballot and verify its encryption key; see
// [casting.Paper].
type ballotPaper struct {
	Ballot     record.ContentID     `json:"ballot"`            // the requested ballot, or its successor
	Amended    bool                 `json:"amended,omitempty"` // the requested ballot was superseded
	Definition *ballots.BallotDraft `json:"definition"`
	Open       bool                 `json:"open"`
	// The entries that define this ballot and, if it was superseded, the requested one. The browser
	// uses them to verify whether the vote is secret.
	DefinitionEntry []byte         `json:"definition_entry,omitempty"`
	Former          []byte         `json:"former,omitempty"`
	Risks           []casting.Risk `json:"risks,omitempty"`
	// For a secret ballot that has opened: the document that votes are encrypted to, and each
	// trustee's entry confirming it, in the order of the definition.
	Election string   `json:"election,omitempty"`
	Ready    [][]byte `json:"ready,omitempty"`
	Trustees []string `json:"trustees,omitempty"` // the trustees' names
}

func paperOf(p *casting.Paper) ballotPaper {
	out := ballotPaper{Ballot: p.Definition.ID, Amended: p.Former != nil, Definition: ballots.DraftOf(p.Definition), Open: p.Open}
	escapeBallotTexts(out.Definition)
	out.DefinitionEntry, out.Risks = p.Defined.Append(nil), p.Risks()
	if p.Former != nil {
		out.Former = p.Former.Append(nil)
	}
	if p.Definition.Sealed != nil {
		for _, t := range p.Definition.Sealed.Trustees {
			out.Trustees = append(out.Trustees, visible.Text(p.Genesis.Parties.Of(t)))
		}
	}
	if p.Key != nil {
		out.Election = string(p.Key.Election.Document())
		for _, e := range p.Key.Ready {
			out.Ready = append(out.Ready, e.Append(nil))
		}
	}
	return out
}

// cardPaper is the data that a browser needs to vote.
type cardPaper struct {
	ballotPaper
	Ended  casting.RefusalReason `json:"ended,omitempty"`
	Reg    record.ContentID      `json:"reg"`
	Weight int64                 `json:"weight"`
	// Votes counts the card's known votes; see [casting.Paper.Votes].
	Votes int              `json:"votes"`
	Known []knownStatement `json:"known"` // the newest first
	// Truncated means that Known may lack older statements.
	Truncated bool `json:"truncated,omitempty"`
	// Vote describes how the vote of the card's voter is counted. It is nil if the card is off the
	// roll.
	Vote *livetally.VoteState `json:"vote,omitempty"`
	// Obstacles lists the actions that the node would refuse.
	Obstacles map[election.Action]casting.RefusalReason `json:"obstacles"`
	// Extendable means that the deadline has ended the voting, and that the registrar can still move it.
	Extendable bool `json:"extendable,omitempty"`
	// Restored means that a restore may have lost votes.
	Restored bool `json:"restored,omitempty"`
	// Paused means that the node refuses votes after that restore, and may still recover some.
	Paused bool `json:"paused,omitempty"`
	// Voters is the size of the roll at the opening, by which pages pace their requests.
	Voters int64 `json:"voters"`
	// Unconfirmed means that the card's deciding statement can still be lost.
	Unconfirmed bool `json:"unconfirmed"`
	// Replacement means that the card replaces another card or a desk, whose vote counts until it is used.
	Replacement bool `json:"replacement,omitempty"`
	// PassTag changes with the pass that a private network puts into the cookies of this ballot's cards.
	PassTag string `json:"pass_tag"`
	// In a meeting: whether the member is present, and whether a proxy holds the card.
	Present bool `json:"present,omitempty"`
	Proxy   bool `json:"proxy,omitempty"`
	// Related lists the other cards that the same person votes with.
	Related []ballots.RelatedCard `json:"related,omitempty"`
}

// knownStatement is a statement that a card has signed.
type knownStatement struct {
	election.Statement
	Tracker  string         `json:"tracker,omitempty"` // of a secret vote
	Received problem.Moment `json:"received,omitzero"` // zero for a vote that arrived before the opening
	Decides  bool           `json:"decides,omitempty"` // it determines the voter's vote
}

func cardPaperOf(p *casting.Paper) cardPaper {
	out := cardPaper{ballotPaper: paperOf(p), Ended: p.Ended, Reg: p.Registration.ID, Weight: p.Registration.Weight, Votes: p.Votes(), Known: []knownStatement{}}
	// Appointing a proxy also replaces the registration, but before anybody can have voted.
	out.Replacement = p.Registration.Replaces != nil && p.Registration.Proxy == ""
	out.Truncated = casting.MayBeTruncated(p.Known)
	out.Vote = p.Vote
	out.Extendable = !p.Deadline.IsZero() && p.Vote != nil && !p.Vote.Closing
	out.Restored = p.Restored
	out.Voters = p.Voters

	out.Obstacles = map[election.Action]casting.RefusalReason{}
	for _, action := range []election.Action{election.ActionCast, election.ActionUncast, election.ActionWithdraw} {
		if refused := p.Obstacle(action); refused != nil {
			out.Obstacles[action] = refused.Reason
		}
	}

	deciding := p.Deciding()
	for i := range p.Known {
		k := &p.Known[i]
		known := knownStatement{Statement: k.Statement, Tracker: p.Tracker(&k.Statement, p.Registration.Card)}
		known.Decides = k == deciding
		if k.Place != nil {
			known.Received.Time = k.Received
		}
		out.Known = append(out.Known, known)
	}
	return out
}

// listedBallot lets the voting page find the ballot of a typed code, and notice when it moves on.
type listedBallot struct {
	Ballot     record.ContentID   `json:"ballot"`
	Amends     []record.ContentID `json:"amends,omitempty"` // earlier versions, whose cards stay valid
	Phase      election.Phase     `json:"status"`
	Counted    bool               `json:"counted,omitempty"`    // it is closed, and its totals are not encrypted
	Extendable bool               `json:"extendable,omitempty"` // see [cardPaper]
}

// ballotList is the answer about the current network's ballots.
type ballotList struct {
	Rows []listedBallot `json:"rows"`
	// Earlier lists the earlier networks, whose ballots are only on the public pages.
	Earlier []ledger.Hash `json:"earlier,omitempty"`
	Paused  bool          `json:"paused,omitempty"` // see [castingServer.isPaused]
}

// sendBallots responds with the official ballots, newest first.
func (s *castingServer) sendBallots(x *web.Exchange) error {
	all, err := s.node.Elections().List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	rows := []listedBallot{}
	for _, b := range slices.Backward(all) {
		if b.Official {
			counted := b.Phase == election.PhaseClosed && !b.Hidden
			rows = append(rows, listedBallot{b.ID, b.Amends, b.Phase, counted, b.AwaitsClosing()})
		}
	}
	return x.SendJSON(ballotList{Rows: rows, Earlier: s.earlier, Paused: s.isPaused(all)})
}

// sendBallot responds with a [ballotPaper].
func (s *castingServer) sendBallot(x *web.Exchange) error {
	ballot, err := record.ParseContentID(x.PathValue("ballot"))
	if err != nil {
		return web.BadRequest("", "%v", err)
	}
	x.AllowMoreTime()
	p, err := s.box.Ballot(x.Context(), x.From, ballot)
	if err != nil {
		return err
	}
	return x.SendPublicJSON(paperOf(p))
}

// cardInPath returns the paper of the registered card that the path names.
func (s *castingServer) cardInPath(x *web.Exchange) (*casting.Paper, error) {
	ballot, err := record.ParseContentID(x.PathValue("ballot"))
	if err != nil {
		return nil, web.BadRequest("", "%v", err)
	}
	card, err := election.ParseCardKey(x.PathValue("card"))
	if err != nil {
		return nil, web.BadRequest("", "%v", err)
	}

	x.AllowMoreTime()
	p, err := s.box.Card(x.Context(), x.From, ballot, card)
	if err == nil && p.Registration == nil {
		return nil, &casting.RefusedError{Refusal: casting.Refusal{
			Reason:  casting.RefusedNotRegistered,
			Message: "no registration that is held here names this card",
		}}
	}
	return p, err
}

// sendCard responds with a [cardPaper].
func (s *castingServer) sendCard(x *web.Exchange) error {
	p, err := s.cardInPath(x)
	if err != nil {
		return err
	}

	out := cardPaperOf(p)
	isFinal := p.Vote != nil && p.Vote.Final
	out.Paused = p.Restored && !isFinal && s.node.Writer().Paused
	out.PassTag = fmt.Sprintf("%.4x", sha256.Sum256([]byte(x.Scope)))
	if out.Unconfirmed, err = awaitsConfirmation(x.Context(), s.node.Elections(), p); err != nil {
		return err
	}
	if out.Related, err = ballots.RelatedCards(x.Context(), s.node.Elections(), p.Definition, p.Registration.Card); err != nil {
		return err
	}
	if p.Definition.Meeting != nil {
		found, err := ballots.MeetingsOf(s.node.Elections()).Attendees(x.Context(), ballots.AttendeesQuestion{Meeting: p.Definition.ID.String(), Card: &p.Registration.Card}, nil)
		if err != nil {
			return err
		}
		for _, member := range found { // none if the card was replaced
			out.Present, out.Proxy = member.Present, member.Proxy != ""
		}
	}
	return x.SendPublicJSON(out)
}

// escapeBallotTexts makes invisible characters in the texts of a ballot visible. IDs are signed, so they stay as they
// are.
func escapeBallotTexts(d *ballots.BallotDraft) {
	d.Title = visible.Text(d.Title)
	for i := range d.Questions {
		q := &d.Questions[i]
		q.Text = visible.Text(q.Text)
		for n := range q.Options {
			q.Options[n].Label = visible.Text(q.Options[n].Label)
		}
	}
}

// voteReceipt gives a stored vote's position and confirmation level.
type voteReceipt struct {
	Header   string           `json:"header"`
	Content  record.ContentID `json:"content_id"`
	Place    records.Place    `json:"place"`
	Party    string           `json:"party"` // the owner of the log
	Time     problem.Moment   `json:"time"`
	Level    casting.Level    `json:"level"`
	Standing records.Standing `json:"standing"`
	New      bool             `json:"new"`
}

// takeVote stores a signed vote. Repeating the request returns its current confirmation level.
func (s *castingServer) takeVote(x *web.Exchange) error {
	raw, err := io.ReadAll(http.MaxBytesReader(x.Answer, x.Body, casting.MaxRequest))
	if err != nil {
		return err
	}
	var q casting.Request
	if err := json.Unmarshal(raw, &q); err != nil {
		return web.BadRequest("", "%v", err)
	}
	if q.Statement == nil || q.Card == nil {
		return &web.Refusal{Status: http.StatusBadRequest, Reason: "malformed", Text: "error.malformed"}
	}
	x.AllowMoreTime()
	g := s.node.Ledger().Genesis()
	r, err := s.box.Cast(x.Context(), x.From, q.Statement, *q.Card, q.Wait)
	if err != nil {
		return err
	}
	rec, err := record.Parse(r.Entry.Record)
	if err != nil {
		return err
	}
	header, err := rec.Header()
	if err != nil {
		return err
	}
	out := voteReceipt{Header: header.String(), Place: records.PlaceOf(r.Entry), Party: g.Parties[r.Entry.Header.Origin],
		Time: problem.Moment{Time: ledger.EntryTime(&r.Entry.Header)}, Level: r.Level, Standing: r.Standing, New: r.New}
	if out.Content, err = rec.ContentID(); err != nil {
		return err
	}
	return x.SendJSON(out)
}
