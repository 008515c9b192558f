package console

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/store"
	"pyvnode/node/ballots"
	"pyvnode/node/text/locale"
	"pyvnode/node/web"
	"pyvnode/node/web/public"
	"pyvnode/node/web/published"
)

// countData is what the page "count" shows.
type countData struct {
	ballotData
	Tally      *ballots.Tally
	PublicPage string // URL of the public result page; empty if this node serves none
}

// Counted reports whether the ballot is closed and its totals are known.
func (b ballotData) Counted() bool { return b.Phase == election.PhaseClosed && !b.Sealed.Hides() }

// Archive returns the file name of a secret ballot's archive.
func (d countData) Archive() string { return sealed.ArchiveName(d.ID) }

// Proofs returns the name of the file that accompanies the archive.
func (d countData) Proofs() string { return sealed.ProofsName(d.ID) }

// Contradicted reports whether the totals are known to be wrong.
func (b ballotData) Contradicted() bool { return b.Decryption == election.DecryptionContradicted }

// tieData is what the part "tie" shows: a question with an open tie.
type tieData struct {
	published.Question
	Index   int
	Path    string // of the ballot
	Several bool   // the ballot has other questions
	Decides bool   // the user can record a decision
	Picks   int    // how many options a decision names
	Ways    []tieWay
	RunOff  *runOffForm // nil outside a meeting
}

// tieWay is a way to settle a tie. Text is the key of its label.
type tieWay struct {
	By   election.DecidedBy
	Text string
}

var runOffWay = tieWay{election.ByRunOff, "count.tie-run-off"}

// runOffForm is the button that opens the run-off of a meeting's item.
type runOffForm struct{ Path, Item string }

func newTie(index int, q published.Question, path string, several, decides bool) tieData {
	tie := tieData{
		Question: q, Index: index, Path: path, Several: several, Decides: decides, Picks: max(q.Outcome.TiedSeats, 1),
		Ways: []tieWay{{election.ByLot, "count.tie-lot"}, {election.ByChair, "count.tie-chair"}},
	}
	if !q.Motion {
		tie.Ways = append(tie.Ways, runOffWay)
	}
	return tie
}

// Tie returns the data of the part "tie" for the question at an index. An item's ties are settled
// on the chair's page.
func (d countData) Tie(index int, q published.Question) tieData {
	return newTie(index, q, d.Path(), len(d.Definition.Questions) > 1, d.Registers() && d.ItemOf == nil)
}

// sendRankings answers with the BLT file that has the given name.
func (c *console) sendRankings(x *web.Exchange, q ballots.BallotQuestion, file string) error {
	t, err := c.elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: q, Rankings: true}, nil)
	if err != nil {
		return err
	}
	for i, question := range t.Definition.Questions {
		if question.Rule != "" && t.BLTName(i) == file {
			var out bytes.Buffer
			if err := t.WriteBLT(&out, i); err != nil {
				return err
			}
			return x.SendFile(file, "text/plain; charset=utf-8", out.Bytes())
		}
	}
	return web.ErrNoPage
}

func (c *console) readCountPage(x *web.Exchange) (any, error) {
	b, err := c.ballotOf(x, "count")
	if err != nil {
		return nil, err
	}
	t, err := c.elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}, Sums: true}, nil)
	return countData{ballotData: b, Tally: t, PublicPage: c.resultPage(b)}, err
}

// resultPage returns the URL of a ballot's public page, or "" if this node serves none.
func (c *console) resultPage(b ballotData) string {
	site := c.status().Public
	if site == "" {
		return ""
	}
	return site + "/" + cmp.Or(b.Language, "en") + "/elections/" + b.ID.String()
}

func (c *console) showCount(x *web.Exchange) error {
	switch b, err := c.ballotOf(x, "minutes"); {
	case err != nil:
		return err
	case b.IsMeeting:
		return c.showMinutes(x, b)
	case b.Item != nil && (b.Item.Stopped || b.Item.Invalid != ""): // it has no outcome
		return x.Redirect(b.ItemPath())
	}
	data, err := c.readCountPage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("count", data)
}

func (c *console) followCount(x *web.Exchange) error {
	return c.followParts(x, "count", c.readCountPage, "tally")
}

// sendBallotFile answers with one of the files about a ballot: tables for spreadsheets and programs, the
// result document, and the certificate.
func (c *console) sendBallotFile(x *web.Exchange) error {
	q := ballots.BallotQuestion{Ballot: x.PathValue("ballot")}
	file := x.PathValue("file")
	switch file {
	case "genesis.json":
		return x.SendFile(file, "application/json", c.genesisOfBallot(x, q).Bytes())
	case "ballot.receipt":
		s, err := c.elections(x).Status(x.Context(), q, nil)
		if err != nil {
			return err
		}
		raw, err := c.Node.Tiles().ReceiptsIn(c.genesisOf(x, s.Ended).Network())(x.Context(), store.Ref{Origin: s.Defined.Origin, Seq: s.Defined.Seq})
		if err != nil {
			return err
		}
		return x.SendFile(file, "text/plain; charset=utf-8", raw)
	case public.VerifierName:
		return x.SendFile(file, "text/html; charset=utf-8", public.Verifier())
	case "result.json":
		t, err := c.elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: q}, nil)
		if err != nil {
			return err
		}
		document, err := t.ResultDocument()
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", document)
	case "summary.json":
		s, err := ballots.SummaryOf(x.Context(), c.elections(x), q, nil)
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", s.Bytes)
	case "certificate.json":
		c, err := c.elections(x).Certificate(x.Context(), q, nil)
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", c.Bytes)
	}
	if paper, ok := strings.CutSuffix(file, ".html"); ok && (paper == public.Minutes || paper == public.Certificate) {
		raw, err := public.Paper(x.Context(), c.elections(x), c.genesisOfBallot(x, q), q, paper, locale.Spoken(x.URL.Query().Get("language")), nil)
		if err != nil {
			return err
		}
		return c.sendPrintable(x, raw)
	}
	if strings.HasSuffix(file, ".blt") {
		return c.sendRankings(x, q, file)
	}
	if strings.HasSuffix(file, ".proofs.json") {
		raw, err := ballots.ProofsOf(x.Context(), c.elections(x), q, nil)
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", raw)
	}
	if strings.HasSuffix(file, ".bel") {
		var out bytes.Buffer
		if err := ballots.WriteArchive(x.Context(), c.elections(x), q, nil, &out); err != nil {
			return err
		}
		return x.SendFile(file, "application/x-tar", out.Bytes())
	}
	name, ext, _ := strings.Cut(file, ".")
	table, err := ballots.NewBallotTable(x.Context(), c.elections(x), q, name, nil)
	if err != nil {
		return err
	}
	var out bytes.Buffer
	write, media := map[string]func(io.Writer) error{"csv": table.CSV, "json": table.JSON}[ext], map[string]string{"csv": "text/csv; charset=utf-8", "json": "application/json"}[ext]
	if write == nil {
		return web.ErrNoPage
	}
	if err := errors.Join(write(&out)); err != nil {
		return err
	}
	return x.SendFile(file, media, out.Bytes())
}
