package explorer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/store"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/books/motions"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/compare"
	"pyvnode/node/records/intake"
	"pyvnode/node/web"
	"pyvnode/node/web/console/site"
)

func (h *Handlers) recountRoutes() []web.Route {
	return site.Require(users.Admin|users.Officer|users.Treasurer, []web.Route{
		{Pattern: "GET /audit/copy", Handle: h.showRecount},
		{Pattern: "GET /api/parts/audit/copy", Quiet: true, Handle: h.followRecount},
		{Pattern: "POST /audit/copy", MaxBody: site.MaxBackupUpload, Streamed: true, Handle: h.startRecount},
		{Pattern: "GET /audit/records", Handle: h.sendRecords},
	})
}

const (
	recountJob  = "recount"
	recountFile = "copy-to-check" // the upload's temporary name in the data directory
	// recounted limits the elections and books of a copy that are counted.
	recounted = 32
)

// recountData is the data of the page "recount", which audits and recounts an uploaded copy of the
// ledger.
type recountData struct{ Job *site.Job }

// recount is the result of checking a copy.
type recount struct {
	Report       *audit.Report
	OtherNetwork bool // the copy belongs to a different network
	Ballots      []recountedBallot
	Books        []recountedBook
	Took         bool // entries missing here were imported
	Taken        int  // entries
}

// recountedBallot is an election as counted from the copy.
type recountedBallot struct {
	*ballots.Tally
	Known bool // this node holds it too
	Same  bool // and has the same result
}

// recountedBook is a book as computed from the copy.
type recountedBook struct {
	*books.BookBalance
	Known bool // this node holds it too
	Same  bool // and has the same balances
}

// Copy returns the result, or nil if there is none yet.
func (d recountData) Copy() *recount {
	if d.Job == nil {
		return nil
	}
	found, _ := d.Job.Made.(*recount)
	return found
}

func (h *Handlers) readRecount(*web.Exchange) (any, error) {
	return recountData{h.Job(recountJob)}, nil
}

func (h *Handlers) showRecount(x *web.Exchange) error {
	return x.ShowPage("recount", recountData{h.Job(recountJob)})
}

func (h *Handlers) followRecount(x *web.Exchange) error {
	return h.FollowParts(x, "recount", h.readRecount, "progress")
}

// startRecount writes the uploaded file to disk, and starts the job that checks and removes it.
func (h *Handlers) startRecount(x *web.Exchange) (err error) {
	if j := h.Job(recountJob); j != nil && !j.Over { // it is reading the file
		return site.ErrJobRunning
	}
	path := filepath.Join(h.Data, recountFile)
	defer func() {
		if err != nil {
			_ = os.Remove(path) // it may not exist
		}
	}()
	received, err := x.ReceiveFile("file", func(in io.Reader) error {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(f, in)
		return errors.Join(err, f.Close())
	})
	if err != nil {
		return err
	}
	if !received {
		return web.BadRequest("choose the file that you were given", "there is no file")
	}
	takes := x.PostFormValue("take") != ""
	err = h.StartJob(recountJob, site.RemoveAfter(path, h.StepJob(x, operations.CheckCopy, "", func(ctx context.Context, p problem.Progress) (any, error) {
		found, err := h.recount(ctx, path, p)
		if err == nil && takes && found.Report.Clean() && !found.OtherNetwork {
			found.Took = true
			found.Taken, err = h.importCopy(ctx, path)
		}
		return found, err
	})))
	if err != nil {
		return err
	}
	return x.Redirect("/audit/copy")
}

// importCopy imports an entry file, and returns how many entries were new.
func (h *Handlers) importCopy(ctx context.Context, path string) (int, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }() // opened for reading only
	sum, err := h.Node.Import(ctx, f)
	return sum.New, err
}

// recount checks everything in an entry file, and counts its elections.
func (h *Handlers) recount(ctx context.Context, path string, p problem.Progress) (*recount, error) {
	report, err := compare.Audit(ctx, path, compare.Auditing{Logger: h.Log, Options: audit.Options{Workers: 1, Progress: func(now audit.Progress) {
		p.Tell(problem.Work{What: "checking", Unit: "entries", Done: now.Done, Total: now.Total})
	}}})
	if err != nil {
		return nil, err
	}
	ours := records.InNetwork(ctx, h.Reader(), report.Network)
	found := &recount{Report: report, OtherNetwork: report.Network != ours.Genesis().Network()}
	if !report.Clean() || compare.CheckedNothing(report) {
		return found, nil
	}
	r, err := intake.OpenEntries(ctx, path, store.DirOptions{Options: store.Options{Logger: h.Log}, Frugal: true}, nil, nil)
	if err != nil {
		return nil, err
	}
	if err := h.recountBooks(ctx, r.Reader, found); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	copied, here := ballots.NewElections(r.Reader, ballots.ElectionOptions{}), h.Node.Elections(nil)
	count := func() error {
		all, err := copied.List(ctx, ballots.ListBallots{Earlier: true}, nil)
		all = slices.DeleteFunc(all, func(b ballots.ListedBallot) bool { return !b.Official })
		for _, b := range all[max(0, len(all)-recounted):] { // the newest
			q := ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}}
			t, err := copied.Tally(ctx, q, nil)
			if err != nil {
				return err
			}
			one := recountedBallot{Tally: t}
			if own, err := here.Tally(ctx, q, nil); err == nil {
				one.Known, one.Same = true, own.Digest == t.Digest
			}
			found.Ballots = append(found.Ballots, one)
		}
		return err
	}
	return found, errors.Join(count(), r.Close())
}

// recountBooks adds up the books of a copy.
func (h *Handlers) recountBooks(ctx context.Context, r *records.Reader, found *recount) error {
	copied, here := books.WithWarnings(motions.Books(r, nil)), h.Node.Books(nil)
	all, err := copied.List(ctx, books.ListBooks{Earlier: true}, nil)
	for _, b := range all {
		if !b.Official || len(found.Books) == recounted {
			continue
		}
		q := books.BookQuestion{Book: b.ID.String(), Unjoined: true} // the copy may lack earlier networks
		balance, err := copied.Balance(ctx, q, nil)
		if err != nil {
			return err
		}
		one := recountedBook{BookBalance: balance}
		if own, err := here.Balance(ctx, q, nil); err == nil {
			one.Known, one.Same = true, reflect.DeepEqual(own.Balances, balance.Balances)
		}
		found.Books = append(found.Books, one)
	}
	return err
}

// sendRecords responds with the whole ledger as a file that anyone can audit and count.
func (h *Handlers) sendRecords(x *web.Exchange) error {
	r := h.Reader()
	x.SetFileHeaders("records "+site.FileName(r.Genesis().Name)+" "+time.Now().Format(time.DateOnly)+".entries", "application/octet-stream")
	if _, err := r.ExportChain(x.Context(), x.LongAnswer(), func(uint64) {}); err != nil {
		h.Log.Warn("the records were not saved completely", x.LogAttr(), "error", err)
		panic(http.ErrAbortHandler) // so that the browser notices
	}
	return nil
}
