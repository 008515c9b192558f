package public

import (
	"context"
	"io/fs"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// The printable documents of a finished election.
const (
	Minutes     = "minutes"     // to be signed by the election's officers
	Certificate = "certificate" // the result, the parties that vouch for it, and how to verify it
)

// paperData is the data of both documents. It comes only from the ballot's tally and
// status, so every party with the same ledger produces the same output, if the ballot names its time zone.
type paperData struct {
	Page      string // the page's name; empty in a standalone file, which has no links
	Network   *ledger.Genesis
	Status    *ballots.BallotStatus
	Tally     *ballots.Tally
	Roll      ballots.Roll
	Questions []shownQuestion
	Refused   []refusedEvents
	Signers   []signer
	Certified bool

	ResultProofs string // see [server.proofsOf]
}

// signer is a party that can sign the result.
type signer struct {
	Origin      ledger.Origin
	Same, Other bool // it signed this result, or only another one
}

func newPaper(g *ledger.Genesis, s *ballots.BallotStatus, t *ballots.Tally, certified bool) *paperData {
	p := &paperData{Network: g, Status: s, Tally: t, Questions: questionsShown(t), Refused: refusedOf(t), Certified: certified}
	if all := t.Document.Questions; len(all) > 0 { // every question has the same voters
		p.Roll = ballots.Roll{Registered: all[0].All.Registered, Voted: all[0].All.Voted()}
	}
	p.Signers = signersOf(g, s, t)
	return p
}

// signersOf returns the parties that can sign the result, and what each has signed.
func signersOf(g *ledger.Genesis, s *ballots.BallotStatus, t *ballots.Tally) (all []signer) {
	same := s.Signed(t)
	for _, o := range g.Cosigners {
		all = append(all, signer{o, slices.Contains(same, o), slices.ContainsFunc(s.Results, func(r ballots.StatedResult) bool { return r.Origin == o && r.Counts })})
	}
	return all
}

// Definition returns the definition of the ballot.
func (p *paperData) Definition() *ballots.BallotDraft { return p.Status.Definition }

// errNoPaper says that there is no result to print yet.
var errNoPaper = &web.Refusal{Status: http.StatusNotFound, Reason: "not-closed", Text: "error.unfinished"}

// paperOf returns the page and the data of one of a ballot's documents. link is the document's name
// for a page with links, and empty for a standalone file.
func (s *server) paperOf(ctx context.Context, p *published.Published, name, link string) (page string, data any, err error) {
	if p.Status.Phase != election.PhaseClosed || p.Tally.Sealed.Hides() {
		return "", nil, errNoPaper
	}
	g, certified := s.node.Ledger().Genesis(), false
	if p.Status.IsMeeting {
		m, err := newMeetingMinutes(ctx, s.node.Elections(), g, p.Status, "", nil)
		if err != nil {
			return "", nil, err
		}
		if m.ResultProofs, err = s.proofsOf(ctx, m.tallies()...); err != nil {
			return "", nil, err
		}
		m.Page, page, data, certified = link, meetingMinutesPage, m, m.Certified
	} else {
		paper := newPaper(g, p.Status, p.Tally, p.Certified)
		if paper.ResultProofs, err = s.proofsOf(ctx, p.Tally); err != nil {
			return "", nil, err
		}
		paper.Page, page, data, certified = link, name, paper, paper.Certified
	}
	if name == Certificate && !certified {
		return "", nil, noCertificate(p.Status)
	}
	return page, data, nil
}

func (s *server) showMinutes(x *web.Exchange) error { return s.showPaper(x, Minutes) }

func (s *server) showCertificate(x *web.Exchange) error { return s.showPaper(x, Certificate) }

func (s *server) showPaper(x *web.Exchange, name string) error {
	p, err := s.ballotOf(x)
	if err != nil {
		return err
	}
	page, data, err := s.paperOf(x.Context(), p, name, name)
	if err != nil {
		return err
	}
	return x.ShowPage(page, data)
}

// sendPaper responds with a document as a download. For example, minutes-de is the minutes in
// German.
func (s *server) sendPaper(x *web.Exchange, p *published.Published, file string) error {
	name, spoken, _ := strings.Cut(file, "-")
	tag := locale.Spoken(spoken)
	if (name != Minutes && name != Certificate) || tag.String() != spoken {
		return web.ErrNoPage
	}
	page, data, err := s.paperOf(x.Context(), p, name, "")
	if err != nil {
		return err
	}
	raw, err := printPaper(s.node.Ledger().Genesis(), page, data, tag)
	if err != nil {
		return err
	}
	return x.SendFile(file+".html", "text/html; charset=utf-8", raw)
}

func printPaper(g *ledger.Genesis, page string, data any, tag language.Tag) ([]byte, error) {
	return web.Paper(web.Site{Files: []fs.FS{files}, Functions: published.Functions()}, g, tag, page, data)
}

// Paper returns a ballot's [Minutes] or [Certificate] as a standalone file. The language defaults
// to the ballot's.
func Paper(ctx context.Context, e ballots.Reader, g *ledger.Genesis, q ballots.BallotQuestion, name string, tag language.Tag, p problem.Progress) ([]byte, error) {
	s, err := e.Status(ctx, ballots.BallotQuestion{Ballot: q.Ballot}, p)
	if err != nil {
		return nil, err
	}
	if tag == language.Und {
		tag = locale.Spoken(s.Language)
	}
	if tag == language.Und {
		tag = language.English
	}
	if s.IsMeeting {
		m, err := newMeetingMinutes(ctx, e, g, s, q.At, p)
		if err == nil && name == Certificate {
			_, err = m.Summary.AsCertificate()
		}
		if err != nil {
			return nil, err
		}
		return printPaper(g, meetingMinutesPage, m, tag)
	}
	t, err := e.Tally(ctx, ballots.TallyQuestion{BallotQuestion: q}, p)
	if err != nil {
		return nil, err
	}
	if t.Document.Close == nil && !s.Certifies(t) { // officers can agree on a result without the registrar
		return nil, problem.Refuse(problem.ClassFailure, "not-closed", "close it first. If officers agreed on a result without the registrar, name the entry up to which they counted; see it",
			"the ballot is %s, and there is no result on which enough parties agreed", t.Phase).Try(problem.ShowBallot, t.Short())
	}
	if _, err := t.ResultDocument(); err != nil {
		return nil, err
	}
	paper := newPaper(g, s, t, ballots.HasCertificate(ctx, e, s, t))
	if name == Certificate && !paper.Certified {
		if !s.Ended.IsZero() {
			return nil, ballots.ErrNeverCertified
		}
		return nil, problem.Refuse(problem.ClassFailure, "no-certificate", "officers of cosigners have to state the result",
			"there is no certificate yet: %d of the %d cosigners that are needed stated this result", len(s.Signed(t)), s.Quorum).Try(problem.StateResult, t.Short())
	}
	return printPaper(g, name, paper, tag)
}
