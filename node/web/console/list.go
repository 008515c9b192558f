package console

import (
	"bytes"
	"context"
	"errors"

	"pyvnode/ledger/record"
	"pyvnode/node/ballots/members"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// listData is the data of the page "list", which adds voters to a ballot from the member list or a file.
type listData struct {
	ballotData
	peopleFile
	Job     *job
	Members int               // on the member list
	Entered *registry.Entered // the dry run; nil if there is nothing to preview
	Refused bool              // the previewed voters cannot be added
}

// listJobName names the job that enters voters of a ballot.
func listJobName(ballot record.ContentID) string { return "roll " + ballot.String() }

func (c *console) readListPage(x *web.Exchange) (listData, error) {
	b, err := c.ballotOf(x, "list")
	if err != nil {
		return listData{}, err
	}
	return listData{ballotData: b, Job: c.job(listJobName(b.ID))}, nil
}

func (c *console) followList(x *web.Exchange) error {
	return c.followParts(x, "list", func(x *web.Exchange) (any, error) { return c.readListPage(x) }, "progress")
}

// showList offers the member list, or asks for a file if there is none.
func (c *console) showList(x *web.Exchange) error {
	data, err := c.readListPage(x)
	if err != nil {
		return err
	}
	data.Form = web.NewForm("source", "members", "otherwise", x.FormValue("otherwise"))
	if !vault.Exists(c.Data) {
		data.Unlock = c.unlockPrompt(data.Form)
		return x.ShowPage("list", data)
	}
	if ways := data.VotingWays(); data.Form.Value("otherwise") == "" && len(ways) > 0 {
		data.Form.Values.Set("otherwise", ways[0])
	}
	return c.previewList(x, &data, nil)
}

// checkList previews a file.
func (c *console) checkList(x *web.Exchange) error {
	data, err := c.readListPage(x)
	if err != nil {
		return err
	}
	var raw []byte
	if data.peopleFile, raw, err = c.readPeopleFile(x); err != nil {
		return err
	}
	if data.Form.Failed() {
		return x.ShowPageAs(data.Form.Status(), "list", data)
	}
	return c.previewList(x, &data, raw)
}

// previewList shows what adding the people of a file would do, or those of the member list if raw is nil.
func (c *console) previewList(x *web.Exchange, data *listData, raw []byte) error {
	if c.vault.Locked() {
		return vault.ErrLocked
	}
	err := c.withRegistry(x, func(r *registry.Registry) error {
		if r.Vault == nil {
			return vault.ErrLocked
		}
		all, err := members.List(r.Vault)
		data.Members = len(all)
		if busy := data.Job != nil && !data.Job.Over; err != nil || raw == nil && (len(all) == 0 || busy) {
			return err
		}
		ask := c.enterRollRequest(data)
		ask.DryRun, ask.Shown = true, maxRowsShown
		data.Entered, err = enterPeople(x.Context(), r, raw, ask, nil)
		return err
	})
	if data.Entered != nil {
		data.Findings, data.Lapsed = data.Entered.Findings, data.Entered.Lapsed
	}
	if data.Refused = errors.As(err, new(*problem.RefusedError)); err != nil && !data.Refused {
		return err
	}
	switch {
	case !data.Refused || len(data.Errors()) > 0: // the page lists the errors
	case data.Entered == nil && raw != nil:
		data.Form.FailWith("list", err)
	default:
		data.Form.FailWith("", err)
	}
	return x.ShowPage("list", data)
}

func (c *console) enterRollRequest(data *listData) registry.EnterRoll {
	return registry.EnterRoll{
		Ballot: data.ID.String(), Read: data.options(), Cards: c.cardFiles(data.First()).Dir,
		BesideOthers: data.Form.Value("beside") != "", Agreed: data.Form.Value("agreed"), KeepMembers: data.Form.Value("keep") != "",
	}
}

// enterPeople registers the people of a file, or those of the member list if raw is nil.
func enterPeople(ctx context.Context, r *registry.Registry, raw []byte, ask registry.EnterRoll, p problem.Progress) (*registry.Entered, error) {
	if raw == nil {
		return r.EnterMembers(ctx, ask, p)
	}
	return r.EnterRoll(ctx, bytes.NewReader(raw), ask, p)
}

// enterList registers the previewed voters in a job. If that is quick, the user goes straight back
// to the vote's task list.
func (c *console) enterList(x *web.Exchange) error {
	data, err := c.readListPage(x)
	if err != nil {
		return err
	}
	if c.vault.Locked() {
		return vault.ErrLocked
	}
	var raw []byte
	if data.Form = x.TypedForm(); !data.FromMembers() {
		if data.peopleFile, raw, err = c.readPeopleFile(x); err != nil {
			return err
		}
		if data.Form.Failed() {
			return x.ShowPageAs(data.Form.Status(), "list", data)
		}
	}
	ask := c.enterRollRequest(&data)
	r := &registry.Registry{Elections: c.Node.Elections(c.writer(x)), Genesis: c.Node.Reader().Genesis(), Names: c.deskNames(x), Commands: c.commands}
	if err := c.setVotingPage(x, r); err != nil {
		return err
	}
	name, path := listJobName(data.ID), "/elections/"+x.PathValue("ballot")
	err = c.startJob(name, c.jobWithJournal(x, "election roll", data.ID.String(), func(ctx context.Context, p problem.Progress) (any, error) {
		var done *registry.Entered
		err := c.vault.Use(func(open *vault.Vault) (err error) {
			r.Vault = open
			done, err = enterPeople(ctx, r, raw, ask, p)
			return err
		})
		return done, err
	}))
	if err != nil && err != errJobRunning {
		return err
	}
	if c.failsSoon(x.Context(), name) {
		return x.Redirect(path + "/list")
	}
	return x.Redirect(path) // the task list shows the progress
}

// FromMembers reports whether the page is about the member list rather than a file.
func (d listData) FromMembers() bool { return d.Form.Value("source") == "members" }

// HiddenRows returns how many rows are not shown.
func (d listData) HiddenRows() int {
	if d.FromMembers() {
		return d.Entered.New - len(d.Entered.Preview)
	}
	return max(0, d.Entered.Rows-len(d.Entered.Preview))
}

// Result returns the result of the last job.
func (d listData) Result() *registry.Entered {
	if d.Job == nil {
		return nil
	}
	done, _ := d.Job.Made.(*registry.Entered)
	return done
}
