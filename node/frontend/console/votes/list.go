package votes

import (
	"bytes"
	"context"
	"errors"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/peoplefile"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// listData is the data of the page "list", which adds voters to a ballot from the member list or a file.
type listData struct {
	ballotpage.View
	peoplefile.Upload
	Job *site.Job
	// Members is the number of people on the member list.
	Members int
	Entered *registry.Entered // the dry run; nil if there is nothing to preview
	Refused bool              // the previewed voters cannot be added
	Unsure  []roll.Finding    // rows that may or may not be registered voters; shown above the preview
}

func (h *Handlers) readListPage(x *web.Exchange) (listData, error) {
	b, err := h.Ballots.FromPath(x, "list")
	if err != nil {
		return listData{}, err
	}
	return listData{View: b, Job: h.Job(ballotpage.ListJobName(b.ID))}, nil
}

func (h *Handlers) followList(x *web.Exchange) error {
	return h.FollowParts(x, "list", func(x *web.Exchange) (any, error) { return h.readListPage(x) }, "progress")
}

// showList offers the member list, or asks for a file if there is none.
func (h *Handlers) showList(x *web.Exchange) error {
	data, err := h.readListPage(x)
	if err != nil {
		return err
	}
	data.Form = web.NewForm("source", "members", "otherwise", x.FormValue("otherwise"))
	if !vault.Exists(h.Data) {
		data.Unlock = h.UnlockPrompt(data.Form)
		return x.ShowPage("list", data)
	}
	if ways := data.VotingWays(); data.Form.Value("otherwise") == "" && len(ways) > 0 {
		data.Form.Values.Set("otherwise", ways[0])
	}
	return h.previewList(x, &data, nil)
}

// checkList previews a file.
func (h *Handlers) checkList(x *web.Exchange) error {
	data, err := h.readListPage(x)
	if err != nil {
		return err
	}
	var raw []byte
	if data.Upload, raw, err = peoplefile.Read(h.Site, x); err != nil {
		return err
	}
	if data.NeedsAnswer() {
		return x.ShowPageAs(data.Form.Status(), "list", data)
	}
	return h.previewList(x, &data, raw)
}

// previewList shows what adding the people of a file would do, or those of the member list if raw is nil.
func (h *Handlers) previewList(x *web.Exchange, data *listData, raw []byte) error {
	if h.Vault.Locked() {
		return vault.ErrLocked
	}
	err := h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		if r.Vault == nil {
			return vault.ErrLocked
		}
		all, err := members.List(r.Vault)
		data.Members = len(all)
		if err != nil {
			return err
		}

		// The member list is not previewed while it is empty, or while a job is still adding voters.
		busy := data.Job != nil && !data.Job.Over
		if raw == nil && (len(all) == 0 || busy) {
			return nil
		}

		ask := h.enterRollRequest(data)
		ask.DryRun, ask.Shown = true, peoplefile.MaxRowsShown
		ask.KeepMembers = true // the preview explains the checkbox before it is ticked
		data.Entered, err = ballotops.EnterRoll.Run(x.Context(), h.Caller(x), r, rollOf(raw, ask))
		return err
	})
	if data.Entered != nil {
		data.Lapsed = data.Entered.Lapsed
		for _, f := range data.Entered.Findings {
			if f.Reason == roll.UnsureMatch && !f.Asks {
				data.Unsure = append(data.Unsure, f)
			} else {
				data.Findings = append(data.Findings, f)
			}
		}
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

func (h *Handlers) enterRollRequest(data *listData) registry.EnterRoll {
	return registry.EnterRoll{
		Ballot:       data.ID.String(),
		Read:         data.Options(),
		StoreCodes:   true,
		BesideOthers: data.Form.Value("beside") != "",
		Agreed:       data.Form.Value("agreed"),
		KeepMembers:  data.Form.Value("keep") != "",
	}
}

// rollOf returns the people of a file, or those of the member list if raw is nil.
func rollOf(raw []byte, ask registry.EnterRoll) ballotops.Roll {
	if raw == nil {
		return ballotops.Roll{EnterRoll: ask}
	}
	return ballotops.Roll{EnterRoll: ask, File: bytes.NewReader(raw)}
}

// enterList registers the previewed voters in a job. If that is quick, the user goes straight back
// to the vote's task list.
func (h *Handlers) enterList(x *web.Exchange) error {
	data, err := h.readListPage(x)
	if err != nil {
		return err
	}
	if h.Vault.Locked() {
		return vault.ErrLocked
	}
	var raw []byte
	if data.Form = x.TypedForm(); !data.FromMembers() {
		if data.Upload, raw, err = peoplefile.Read(h.Site, x); err != nil {
			return err
		}
		if data.NeedsAnswer() {
			return x.ShowPageAs(data.Form.Status(), "list", data)
		}
	}
	ask := h.enterRollRequest(&data)
	r := &registry.Registry{Elections: h.ElectionsFor(h.Writer(x)), Genesis: h.Reader().Genesis(), Names: h.Ballots.DeskNames(x), Commands: h.Commands}
	if err := h.setVotingPage(x, r); err != nil {
		return err
	}
	name, path := ballotpage.ListJobName(data.ID), "/elections/"+x.PathValue("ballot")
	caller := h.Caller(x)
	err = h.StartJob(name, func(ctx context.Context, p problem.Progress) (any, error) {
		var done *registry.Entered
		err := h.Vault.Use(func(open *vault.Vault) (err error) {
			r.Vault = open
			done, err = ballotops.EnterRoll.Run(ctx, caller.Showing(p), r, rollOf(raw, ask))
			return err
		})
		return done, err
	})
	if err != nil && err != site.ErrJobRunning {
		return err
	}
	if h.FailsSoon(x.Context(), name) {
		return x.Redirect(path + "/list")
	}
	return x.Redirect(path) // the task list shows the progress
}

// ShowsJob reports whether the last job is still of interest: it is running, or it has failed.
func (d listData) ShowsJob() bool { return d.Job != nil && (!d.Job.Over || d.Job.Problem != nil) }

// FromMembers reports whether the page is about the member list rather than a file.
func (d listData) FromMembers() bool { return d.Form.Value("source") == "members" }

// HiddenRows returns how many rows are not shown.
func (d listData) HiddenRows() int {
	if d.FromMembers() {
		return d.Entered.New - len(d.Entered.Preview)
	}
	return max(0, d.Entered.Rows-len(d.Entered.Preview)-len(d.Entered.Removed))
}

// Result returns the result of the last job.
func (d listData) Result() *registry.Entered {
	if d.Job == nil {
		return nil
	}
	done, _ := d.Job.Made.(*registry.Entered)
	return done
}
