package votes

import (
	"bytes"
	"errors"
	"io"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
	"pyvnode/node/frontend/web/published"
)

// countData is what the page "count" shows.
type countData struct {
	ballotpage.View
	Tally      *ballots.Tally
	Certified  bool
	SignsAlone bool   // this node is the only party, and so signs the summary
	PublicPage string // URL of the public result page; empty if this node serves none
	OwnLink    string // the same page, for the user
}

// Archive returns the file name of a secret ballot's archive.
func (d countData) Archive() string { return sealed.ArchiveName(d.ID) }

// Proofs returns the name of the file that accompanies the archive.
func (d countData) Proofs() string { return sealed.ProofsName(d.ID) }

// Tie returns the data of the part "tie" for the question at an index. An item's ties are settled
// on the chair's page.
func (d countData) Tie(index int, q published.Question) ballotpage.Tie {
	return ballotpage.NewTie(index, q, d.Path(), len(d.Definition.Questions) > 1, d.Registers() && d.ItemOf == nil)
}

// sendRankings answers with the BLT file that has the given name.
func (h *Handlers) sendRankings(x *web.Exchange, q ballots.BallotQuestion, file string) error {
	t, err := h.Elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: q, Rankings: true}, nil)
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

func (h *Handlers) readCountPage(x *web.Exchange) (any, error) {
	b, err := h.Ballots.FromPath(x, "count")
	if err != nil {
		return nil, err
	}
	t, err := h.Elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}, Sums: true}, nil)
	if err != nil {
		return nil, err
	}

	return countData{
		View:       b,
		Tally:      t,
		Certified:  ballots.HasCertificate(x.Context(), h.Elections(x), b.BallotStatus, t),
		SignsAlone: b.Registers() && b.ItemOf == nil && b.Ended.IsZero() && ballots.OneParty(&h.GenesisOf(x, b.Ended).Rules),
		PublicPage: h.Ballots.ResultPage(b),
		OwnLink:    h.Ballots.ResultLink(x, b),
	}, nil
}

func (h *Handlers) showCount(x *web.Exchange) error {
	switch b, err := h.Ballots.FromPath(x, "minutes"); {
	case err != nil:
		return err
	case b.IsMeeting:
		return h.ShowMinutes(x, b)
	case b.Item != nil && (b.Item.Stopped || b.Item.Invalid != ""): // it has no outcome
		return x.Redirect(b.ItemPath())
	}
	data, err := h.readCountPage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("count", data)
}

func (h *Handlers) followCount(x *web.Exchange) error {
	return h.FollowParts(x, "count", h.readCountPage, "tally")
}

// sendBallotFile answers with one of the files about a ballot: tables for spreadsheets and programs, the
// result document, and the certificate.
func (h *Handlers) sendBallotFile(x *web.Exchange) error {
	q := ballots.BallotQuestion{Ballot: x.PathValue("ballot")}
	file := x.PathValue("file")
	switch file {
	case "genesis.json":
		return x.SendFile(file, "application/json", h.genesisOfBallot(x, q).Bytes())
	case "ballot.receipt":
		s, err := h.Elections(x).Status(x.Context(), q, nil)
		if err != nil {
			return err
		}
		raw, err := h.Node.Tiles().ReceiptOf(x.Context(), s.Ended, s.Defined.Place)
		if err != nil {
			return err
		}
		return x.SendFile(file, "text/plain; charset=utf-8", raw)
	case public.VerifierName:
		return x.SendFile(file, "text/html; charset=utf-8", public.Verifier())
	case "result.json":
		t, err := h.Elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: q}, nil)
		if err != nil {
			return err
		}
		document, err := t.ResultDocument()
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", document)
	case "summary.json":
		s, err := ballots.SummaryOf(x.Context(), h.Elections(x), q, nil)
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", s.Bytes)
	case "certificate.json":
		h, err := h.Elections(x).Certificate(x.Context(), q, nil)
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", h.Bytes)
	}
	if paper, ok := strings.CutSuffix(file, ".html"); ok && (paper == public.Minutes || paper == public.Certificate) {
		raw, err := public.Paper(x.Context(), h.Elections(x), h.genesisOfBallot(x, q), q, paper, locale.Spoken(x.URL.Query().Get("language")), nil)
		if err != nil {
			return err
		}
		return site.SendPrintable(x, raw)
	}
	if strings.HasSuffix(file, ".blt") {
		return h.sendRankings(x, q, file)
	}
	if strings.HasSuffix(file, ".proofs.json") {
		raw, err := ballots.ProofsOf(x.Context(), h.Elections(x), q, nil)
		if err != nil {
			return err
		}
		return x.SendFile(file, "application/json", raw)
	}
	if strings.HasSuffix(file, ".bel") {
		var out bytes.Buffer
		if err := ballots.WriteArchive(x.Context(), h.Elections(x), q, nil, &out); err != nil {
			return err
		}
		return x.SendFile(file, "application/x-tar", out.Bytes())
	}
	name, ext, _ := strings.Cut(file, ".")
	table, err := ballots.NewBallotTable(x.Context(), h.Elections(x), q, name, nil)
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

// genesisOfBallot returns the genesis document of a ballot's network, or the current one if the
// ballot is unknown.
func (h *Handlers) genesisOfBallot(x *web.Exchange, q ballots.BallotQuestion) *ledger.Genesis {
	var ended ledger.Hash
	if s, err := h.Elections(x).Status(x.Context(), q, nil); err == nil {
		ended = s.Ended
	}
	return h.GenesisOf(x, ended)
}
