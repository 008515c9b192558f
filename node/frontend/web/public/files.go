package public

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/frontend/web"
)

func (s *server) sendGenesis(x *web.Exchange) error {
	return x.SendFile("genesis.json", "application/json", s.node.Ledger().Genesis().Bytes())
}

// sendHandovers sends the chain that leads from the first network to the current one.
func (s *server) sendHandovers(x *web.Exchange) error {
	chain := cmp.Or(s.after, s).chain
	if chain == nil {
		chain = handover.NewChain(s.node.Ledger().Genesis())
	}
	return x.SendFile(handover.ChainFile, "application/json", chain.Bytes())
}

func (s *server) sendVerifier(x *web.Exchange) error {
	return x.SendFile(VerifierName, "text/html; charset=utf-8", Verifier())
}

// sendChain sends the entry file. The query parameter "current" makes it discard an outdated cached
// file. The recount page sets it, because the page would report votes as lost if they were missing
// from the file. The page omits it when it resumes a download.
func (s *server) sendChain(x *web.Exchange) error {
	const name = "chain.entries"
	digest := s.node.Ledger().Holding().Digest
	if x.URL.Query().Has("current") && s.exported.Load() != digest {
		if err := s.downloads.expire(name); err != nil {
			return err
		}
	}

	return s.sendDownload(x, name, "application/octet-stream", func(ctx context.Context, w io.Writer) error {
		if _, err := s.node.Ledger().ExportChain(ctx, w, nil); err != nil {
			return err
		}
		s.exported.Store(digest)
		return nil
	})
}

// errCountHidden reports that a file is unavailable until the tally is decrypted.
var errCountHidden = &web.Refusal{Status: http.StatusNotFound, Reason: "count-not-open", Text: "error.secret"}

// noCertificate reports that too few parties have signed the result.
func noCertificate(s *ballots.BallotStatus) error {
	text := "error.certificate"
	if !s.Ended.IsZero() {
		text = "error.never-certified"
	}
	return &web.Refusal{Status: http.StatusNotFound, Reason: "no-certificate", Text: text}
}

// sendElectionFile answers with the result, the certificate or a table of an election.
func (s *server) sendElectionFile(x *web.Exchange) error {
	p, err := s.ballotOf(x)
	if err != nil {
		return err
	}
	id, e := p.Status.ID.String(), s.node.Elections()
	name := x.PathValue("name")
	switch name {
	case "result.json":
		document, err := p.Tally.ResultDocument()
		if err != nil {
			return errCountHidden
		}
		return x.SendFile(name, "application/json", document)
	case sealed.ArchiveName(p.Status.ID):
		if p.Status.Sealed == nil || p.Status.Sealed.Hides() {
			return errCountHidden
		}
		return s.sendDownload(x, name, "application/x-tar", func(ctx context.Context, w io.Writer) error {
			return ballots.WriteArchive(ctx, e, ballots.BallotQuestion{Ballot: id}, nil, w)
		})
	case sealed.ProofsName(p.Status.ID):
		if p.Tally.Proofs == nil {
			return errCountHidden
		}
		return x.SendFile(name, "application/json", p.Tally.Proofs)
	case "ballot.receipt": // proves the labels of the option IDs in a certificate
		raw, err := s.node.Tiles().ReceiptOf(x.Context(), p.Status.Ended, p.Status.Defined.Place)
		if err != nil {
			return err
		}
		return x.SendFile(name, "text/plain; charset=utf-8", raw)
	case "summary.json":
		if p.Status.Phase != election.PhaseClosed || p.Status.ItemOf != nil {
			return errNoPaper
		}
		summary, err := ballots.SummaryOf(x.Context(), e, ballots.BallotQuestion{Ballot: id}, nil)
		if err != nil {
			return err
		}
		return x.SendFile(name, "application/json", summary.Bytes)
	case "certificate.json":
		c, err := e.Certificate(x.Context(), ballots.BallotQuestion{Ballot: id}, nil)
		if err != nil {
			return noCertificate(p.Status)
		}
		return x.SendFile(name, "application/json", c.Bytes)
	}
	if paper, ok := strings.CutSuffix(name, ".html"); ok {
		return s.sendPaper(x, p, paper)
	}
	table, ok := strings.CutSuffix(name, ".csv")
	if !ok || !slices.Contains([]string{ballots.ResultsTable, ballots.EventsTable, ballots.ParticipationTable}, table) {
		return web.ErrNoPage
	}
	return s.sendDownload(x, p.Status.Short()+"-"+name, "text/csv; charset=utf-8", func(ctx context.Context, w io.Writer) error {
		t, err := ballots.NewBallotTable(ctx, e, ballots.BallotQuestion{Ballot: id}, table, nil)
		if err != nil {
			return err
		}
		if p.Tally.WithholdsTotals() {
			t.WithoutTotals()
		}
		return t.CSV(w)
	})
}

// sendBookFile answers with a report on a book as a table, or with the whole book for hledger.
func (s *server) sendBookFile(x *web.Exchange) error {
	b, err := s.bookOf(x)
	if err != nil {
		return err
	}
	of, held := books.BookQuestion{Book: b.ID.String()}, s.node.Books()
	file := b.Short() + "-" + x.PathValue("name")
	if !s.readsAll(x) {
		held, file = s.node.RedactedBooks(s.gate), "public-"+file // downloads are cached by name
	}
	table := func(page func(context.Context) (*printed.Page, error)) error {
		return s.sendDownload(x, file, "text/csv; charset=utf-8", func(ctx context.Context, w io.Writer) error {
			p, err := page(ctx)
			if err != nil {
				return err
			}
			return p.CSV(w)
		})
	}
	switch name := x.PathValue("name"); name {
	case "balances.csv":
		return table(func(ctx context.Context) (*printed.Page, error) { return printed.Of(held.Balance(ctx, of, nil)) })
	case "annual.csv", "receipts.csv", "income.csv", "spending.csv", "owed.csv":
		return table(func(ctx context.Context) (*printed.Page, error) {
			return printed.Of(held.Report(ctx, books.ReportQuestion{BookQuestion: of, Kind: strings.TrimSuffix(name, ".csv")}, nil))
		})
	case "ledger.csv":
		return s.sendDownload(x, file, "text/csv; charset=utf-8", func(ctx context.Context, w io.Writer) error {
			return held.Export(ctx, books.ExportQuestion{BookQuestion: of, As: books.AsTable}, nil, func(part string) error {
				_, err := io.WriteString(w, part)
				return err
			})
		})
	case "book.beancount":
		return s.sendDownload(x, file, "text/plain; charset=utf-8", func(ctx context.Context, w io.Writer) error {
			return held.Export(ctx, books.ExportQuestion{BookQuestion: of, As: books.AsBeancount}, nil, func(part string) error {
				_, err := io.WriteString(w, part)
				return err
			})
		})
	case "book.journal":
		return s.sendDownload(x, file, "text/plain; charset=utf-8", func(ctx context.Context, w io.Writer) error {
			return held.Journal(ctx, of, nil, func(part string) error {
				_, err := io.WriteString(w, part)
				return err
			})
		})
	}
	return web.ErrNoPage
}
