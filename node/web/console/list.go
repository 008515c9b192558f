package console

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"slices"

	"pyvnode/ledger/record"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/ballots/roll"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// listData is what the page "list" shows: a list of voters that is being registered.
type listData struct {
	ballotData
	Open    bool // the vault is unlocked
	Job     *job // the import job
	Read    listOptions
	Problem *problem.Problem
	Doubt   string            // a warning about the address on the cards
	Entered *registry.Entered // the result of the dry run; nil without a list
	List    string            // the file in base64; the form returns it, so it is never stored
}

// listOptions says how to read a list.
type listOptions struct {
	Otherwise, Dates, Page string
	Language               string // of cards and letters: a tag, or empty for that of the ballot
	Sheet, Encoding        string
	Beside, Random         bool
}

// Encodings returns the encodings that a list can have.
func (listOptions) Encodings() []string { return roll.Encodings() }

// maxRowsShown is how many rows of a list a page shows.
const maxRowsShown = 1000

// listJobName names the job that enters voters of a ballot.
func listJobName(ballot record.ContentID) string { return "roll " + ballot.String() }

func (c *console) readListPage(x *web.Exchange) (any, error) {
	b, err := c.ballotOf(x, "list")
	if err != nil {
		return nil, err
	}
	return listData{ballotData: b, Open: !c.vault.Locked(), Job: c.job(listJobName(b.ID)), Read: listOptions{Page: c.votingPage()}}, nil
}

func (c *console) showList(x *web.Exchange) error {
	data, err := c.readListPage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("list", data)
}

func (c *console) followList(x *web.Exchange) error {
	return c.followParts(x, "list", c.readListPage, "progress")
}

// readEnterRoll reads the import options from the form.
func (c *console) readEnterRoll(x *web.Exchange, b *ballotData) (registry.EnterRoll, listOptions) {
	o := listOptions{
		Otherwise: x.PostFormValue("otherwise"), Dates: x.PostFormValue("dates"), Page: x.PostFormValue("page"), Language: x.PostFormValue("language"),
		Sheet: x.PostFormValue("sheet"), Encoding: x.PostFormValue("encoding"), Beside: x.PostFormValue("beside") != "", Random: x.PostFormValue("random") != "",
	}
	return registry.EnterRoll{
		Ballot: b.ID.String(), Read: roll.Options{Otherwise: o.Otherwise, Dates: roll.DateOrder(o.Dates), Sheet: o.Sheet, Encoding: o.Encoding, RandomIDs: o.Random, MaxRows: maxListRows},
		Cards: c.cardFiles(b.First()).Dir, BesideOthers: o.Beside, Agreed: x.PostFormValue("agreed"),
	}, o
}

// checkList previews a list row by row, with its findings.
func (c *console) checkList(x *web.Exchange) error {
	read, err := c.readListPage(x)
	if err != nil {
		return err
	}
	data, _ := read.(listData)
	raw, err := c.readUpload(x, "list")
	if err != nil {
		return err
	}
	ask, o := c.readEnterRoll(x, &data.ballotData)
	data.List = base64.StdEncoding.EncodeToString(raw)
	ask.DryRun, ask.Shown = true, maxRowsShown
	return c.withRegistry(x, func(r *registry.Registry) error {
		if err := c.setVotingPage(x, r); err != nil {
			return err
		}
		o.Page = r.Page
		data.Read, data.Doubt = o, r.Doubt()
		data.Entered, err = r.EnterRoll(x.Context(), bytes.NewReader(raw), ask, nil)
		var refused *problem.RefusedError
		if err != nil && !errors.As(err, &refused) {
			return err
		}
		if err != nil {
			data.Problem = explain.Error(err)
		}
		return x.ShowPage("list", data)
	})
}

// readUpload returns an uploaded file.
func (c *console) readUpload(x *web.Exchange, name string) ([]byte, error) {
	f, header, err := x.FormFile(name)
	if errors.Is(err, http.ErrMissingFile) || errors.Is(err, http.ErrNotMultipart) {
		return nil, web.BadRequest("choose the file, and send the form again", "there is no file")
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it is in memory
	raw := make([]byte, header.Size)
	_, err = io.ReadFull(f, raw)
	return raw, err
}

// enterList registers the voters of a checked list, as a job.
func (c *console) enterList(x *web.Exchange) error {
	b, err := c.ballotOf(x, "list")
	if err != nil {
		return err
	}
	raw, err := base64.StdEncoding.DecodeString(x.PostFormValue("list"))
	if err != nil {
		return web.BadRequest("choose the file again", "the list came back incomplete")
	}
	if c.vault.Locked() {
		return vault.ErrLocked
	}
	ask, _ := c.readEnterRoll(x, &b)
	r := &registry.Registry{Elections: c.Node.Elections(c.writer(x)), Genesis: c.Node.Reader().Genesis(), Names: c.deskNames(x), Commands: c.commands}
	if err := c.setVotingPage(x, r); err != nil {
		return err
	}
	err = c.startJob(listJobName(b.ID), c.jobWithJournal(x, "election roll", b.ID.String(), func(ctx context.Context, p problem.Progress) (any, error) {
		var done *registry.Entered
		err := c.vault.Use(func(open *vault.Vault) (err error) {
			r.Vault = open
			done, err = r.EnterRoll(ctx, bytes.NewReader(raw), ask, p)
			return err
		})
		return done, err
	}))
	if err != nil && err != errJobRunning {
		return err
	}
	return x.Redirect("/elections/" + x.PathValue("ballot") + "/list")
}

// FindingsIn returns the findings in a line.
func (d listData) FindingsIn(line int) (found []roll.Finding) {
	for _, f := range d.Entered.Findings {
		if f.In(line) {
			found = append(found, f)
		}
	}
	return found
}

// NeedsConfirmation reports whether the user has to confirm findings before the list can be entered.
func (d listData) NeedsConfirmation() bool {
	return d.Problem == nil && d.Open && d.Entered.New > 0 && d.Entered.Asked > 0
}

// OtherFindings returns the findings that concern several lines, or a line that is not shown.
func (d listData) OtherFindings() (found []roll.Finding) {
	for _, f := range d.Entered.Findings {
		if f.Asks && d.NeedsConfirmation() {
			continue
		}
		if f.Rows > 1 || !slices.ContainsFunc(d.Entered.Preview, func(p registry.Previewed) bool { return p.Line == f.Line }) {
			found = append(found, f)
		}
	}
	return found
}

// Cards returns how many voters of the list vote by card.
func (d listData) Cards() int64 {
	for _, p := range d.Entered.Places {
		if p.By == roll.Card {
			return p.Voters.Number
		}
	}
	return 0
}

// HiddenRows returns how many rows are not shown.
func (d listData) HiddenRows() int { return max(0, d.Entered.Rows-len(d.Entered.Preview)) }

// Result returns the result of the last list.
func (d listData) Result() *registry.Entered {
	if d.Job == nil {
		return nil
	}
	done, _ := d.Job.Made.(*registry.Entered)
	return done
}
