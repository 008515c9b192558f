package console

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
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/compare"
	"pyvnode/node/records/intake"
	"pyvnode/node/web"
)

func (c *console) recountRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /audit/copy", Handle: c.showRecount},
		{Pattern: "GET /api/parts/audit/copy", Quiet: true, Handle: c.followRecount},
		{Pattern: "POST /audit/copy", MaxBody: maxBackupUpload, Streamed: true, Handle: c.startRecount},
		{Pattern: "GET /audit/records", Handle: c.sendRecords},
	}
	for i := range routes {
		routes[i].Needs = users.Admin | users.Officer | users.Treasurer
	}
	return routes
}

const (
	recountJob  = "recount"
	recountFile = "copy-to-check" // the upload's temporary name in the data directory
	// recounted limits the elections and books of a copy that are counted.
	recounted = 32
)

// recountData is the data of the page "recount", which audits and recounts an uploaded copy of the
// ledger.
type recountData struct{ Job *job }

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

func (c *console) readRecount(*web.Exchange) (any, error) { return recountData{c.job(recountJob)}, nil }

func (c *console) showRecount(x *web.Exchange) error {
	return x.ShowPage("recount", recountData{c.job(recountJob)})
}

func (c *console) followRecount(x *web.Exchange) error {
	return c.followParts(x, "recount", c.readRecount, "progress")
}

// startRecount writes the uploaded file to disk, and starts the job that checks and removes it.
func (c *console) startRecount(x *web.Exchange) (err error) {
	if j := c.job(recountJob); j != nil && !j.Over { // it is reading the file
		return errJobRunning
	}
	path := filepath.Join(c.Data, recountFile)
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
	err = c.startJob(recountJob, removing(path, c.jobWithJournal(x, "copy checked", "", func(ctx context.Context, p problem.Progress) (any, error) {
		found, err := c.recount(ctx, path, p)
		if err == nil && takes && found.Report.Clean() && !found.OtherNetwork {
			found.Took = true
			found.Taken, err = c.importCopy(ctx, path)
		}
		return found, err
	})))
	if err != nil {
		return err
	}
	return x.Redirect("/audit/copy")
}

// removing wraps a job so that it removes an upload when it ends, whatever the outcome.
func removing(path string, do func(context.Context, problem.Progress) (any, error)) func(context.Context, problem.Progress) (any, error) {
	return func(ctx context.Context, p problem.Progress) (any, error) {
		made, err := do(ctx, p)
		return made, errors.Join(err, os.RemoveAll(path))
	}
}

// importCopy imports an entry file, and returns how many entries were new.
func (c *console) importCopy(ctx context.Context, path string) (int, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }() // opened for reading only
	sum, err := c.Node.Import(ctx, f)
	return sum.New, err
}

// recount checks everything in an entry file, and counts its elections.
func (c *console) recount(ctx context.Context, path string, p problem.Progress) (*recount, error) {
	report, err := compare.Audit(ctx, path, compare.Auditing{Logger: c.log, Options: audit.Options{Workers: 1, Progress: func(now audit.Progress) {
		p.Tell(problem.Work{What: "checking", Unit: "entries", Done: now.Done, Total: now.Total})
	}}})
	if err != nil {
		return nil, err
	}
	ours := records.InNetwork(ctx, c.Node.Reader(), report.Network)
	found := &recount{Report: report, OtherNetwork: report.Network != ours.Genesis().Network()}
	if !report.Clean() || compare.CheckedNothing(report) {
		return found, nil
	}
	r, err := intake.OpenEntries(ctx, path, store.DirOptions{Options: store.Options{Logger: c.log}, Frugal: true}, nil, nil)
	if err != nil {
		return nil, err
	}
	if err := c.recountBooks(ctx, r.Reader, found); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	copied, here := ballots.NewElections(r.Reader, ballots.ElectionOptions{}), c.Node.Elections(nil)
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
func (c *console) recountBooks(ctx context.Context, r *records.Reader, found *recount) error {
	copied, here := books.WithWarnings(motions.Books(r, nil)), c.Node.Books(nil)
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
func (c *console) sendRecords(x *web.Exchange) error {
	r := c.Node.Reader()
	x.SetFileHeaders("records "+fileName(r.Genesis().Name)+" "+time.Now().Format(time.DateOnly)+".entries", "application/octet-stream")
	if _, err := r.ExportChain(x.Context(), x.LongAnswer(), func(uint64) {}); err != nil {
		c.log.Warn("the records were not saved completely", x.LogAttr(), "error", err)
		panic(http.ErrAbortHandler) // so that the browser notices
	}
	return nil
}
