package public

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

var errNoBallot = &web.Refusal{Status: http.StatusNotFound, Reason: "no-such-ballot", Text: "error.ballot"}

// ballotOf returns the ballot that the path names. Only its full ID works, so that each page has one address.
// A ballot of an earlier network comes with a redirect to that network's site.
func (s *server) ballotOf(x *web.Exchange) (*published.Published, error) {
	id, err := record.ParseContentID(x.PathValue("ballot"))
	if err != nil {
		return nil, errNoBallot
	}
	p, err := s.ballots.get(x.Context(), id.String())
	if err != nil && explain.Error(err).Class == problem.ClassNotFound {
		return nil, errNoBallot
	}
	if err != nil {
		return nil, err
	}
	return p, s.movedTo(x, p.Status.Ended)
}

// languageOfBallot returns the language of the ballot in the path, or [language.Und].
func (s *server) languageOfBallot(x *web.Exchange) language.Tag {
	p, _ := s.ballotOf(x)
	if p == nil {
		return language.Und
	}
	return locale.Spoken(p.Status.Language)
}

// pageOf returns the ballot in the path. It redirects a superseded ballot's page to its
// successor's.
func (s *server) pageOf(x *web.Exchange) (*published.Published, error) {
	p, err := s.ballotOf(x)
	if err != nil {
		return nil, err
	}
	if old, now := x.PathValue("ballot"), p.Status.ID.String(); old != now {
		return nil, &web.MovedError{Path: strings.Replace(x.URL.Path, old, now, 1)}
	}
	return p, nil
}

// ChangedText returns the text key for a changed part of a ballot.
func (electionData) ChangedText(what ballots.Changed) string { return changedTexts[what] }

var changedTexts = map[ballots.Changed]string{
	ballots.ChangedTitle: "election.changed-title", ballots.ChangedOpens: "election.changed-opens", ballots.ChangedCloses: "election.changed-closes",
	ballots.ChangedContact: "election.changed-contact", ballots.ChangedDesks: "election.changed-desks", ballots.ChangedTrustees: "election.changed-trustees",
	ballots.ChangedQuestion: "election.changed-question", ballots.ChangedOption: "election.changed-option", ballots.ChangedChoices: "election.changed-choices",
	ballots.ChangedSeats: "election.changed-seats", ballots.ChangedThreshold: "election.changed-threshold", ballots.ChangedTurnout: "election.changed-turnout",
	ballots.ChangedRules: "election.changed-rules",
}

// electionData is what the page "election" shows.
type electionData struct {
	*published.Published
	Recount   recountLink
	Questions []shownQuestion
	Refused   []refusedEvents
	Cast      string // address of the page on which cards vote; empty without it
	Paused    bool   // see [Writer]
	Signers   []signer
	Archive   string // name of a secret ballot's archive, once its tally is decrypted

	ResultProofs string // see [server.proofsOf]
}

// shownQuestion is a question with its result.
type shownQuestion struct {
	published.Question
	Apart []votersApart // late, replaced and contested voters, if there are any
}

// motionSupport holds the percentages that a motion got and needed.
type motionSupport struct{ For, Needed int64 }

// Support returns nil unless the question is a motion with votes.
func (q shownQuestion) Support() *motionSupport {
	f := q.Figures
	if !q.Motion || f.Base == 0 || len(f.Options) == 0 {
		return nil
	}
	percent := func(votes int64) int64 { return min(100, int64(100*float64(votes)/float64(f.Base))) }
	return &motionSupport{percent(f.Options[0].Votes), percent(f.Needed)}
}

type votersApart struct {
	Text string // text key
	*election.DocumentTotals
}

type refusedEvents struct {
	Reason count.Reason
	N      int64
}

// InVotingPeriod reports whether the ballot is open, and its deadline has not passed.
func (d electionData) InVotingPeriod() bool {
	return d.Status.Phase == election.PhaseOpen && !d.Status.DeadlinePassed()
}

// TakesVotes reports whether the page can link to a voting page that accepts votes.
func (d electionData) TakesVotes() bool {
	return d.Cast != "" && d.InVotingPeriod() && !d.Paused
}

// Proofs returns the name of the file that accompanies the archive.
func (d electionData) Proofs() string { return sealed.ProofsName(d.Status.ID) }

func (s *server) showElection(x *web.Exchange) error {
	p, err := s.pageOf(x)
	if err != nil {
		return err
	}
	if p.Status.IsMeeting {
		return s.showMeeting(x, p)
	}
	data := electionData{Published: p, Questions: questionsShown(p.Tally), Refused: refusedOf(p.Tally)}
	data.Signers = signersOf(s.genesis(), p.Status, p.Tally)
	data.Cast = linksFor(x, s.node).cast
	data.Paused = s.node.Writer().Paused
	if secret := p.Status.Sealed; secret != nil && !secret.Hides() {
		data.Archive = sealed.ArchiveName(p.Status.ID)
	}
	data.Recount = s.linkToRecount(x, shownTallies(p.Status.ID, p.Tally))
	if data.ResultProofs, err = s.proofsOf(x.Context(), p.Tally); err != nil {
		return err
	}
	return x.ShowPage("election", data)
}

// refusedOf counts the refused events by reason.
func refusedOf(t *ballots.Tally) (all []refusedEvents) {
	for reason, n := range t.Document.Counts[election.Refused] {
		all = append(all, refusedEvents{reason, n})
	}
	slices.SortFunc(all, func(a, b refusedEvents) int { return strings.Compare(string(a.Reason), string(b.Reason)) })
	return all
}

// Came returns a chart of turnout over time, or nil if all votes fall in one interval.
func (d electionData) Came() *web.Chart {
	parts := d.Turnout()
	if len(parts) < 2 {
		return nil
	}
	chart := &web.Chart{Zone: announce.Zone(d.Status.Definition, d.Status.Item), Name: "election.came", Time: "election.came-from"}
	for _, part := range parts {
		chart.Columns = append(chart.Columns, web.ChartColumn{At: part.From, Values: []string{strconv.Itoa(part.Voters)}})
	}
	return chart
}

// questionsShown returns the questions with their results. Voters who could change the outcome are listed separately.
func questionsShown(t *ballots.Tally) (all []shownQuestion) {
	for _, c := range published.Questions(t) {
		q := shownQuestion{Question: c}
		for _, one := range []votersApart{{"election.late", &c.Result.Late}, {"election.replaced", &c.Result.Replaced}, {"election.contested", &c.Result.Contested}} {
			if one.Registered.Number > 0 {
				q.Apart = append(q.Apart, one)
			}
		}
		all = append(all, q)
	}
	return all
}
