package console

import (
	"errors"

	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/web"
)

// overviewData is what the page "overview" shows.
type overviewData struct {
	Now    string // where live updates start
	Status *health.Status
	First  []firstStep // empty when all is done
	// Vacant is set while the user can still choose a network for the node.
	Vacant  bool
	Waiting []pendingTask // the user's pending tasks
}

// firstStep is something to do before the first election.
type firstStep struct {
	Done   bool
	Text   string // text key
	On     string // name of the user, if it is about one
	Action string // path to mark it as done
	Path   string // of the page where it is done; empty if the user cannot do it
}

// Hint returns the key of the instructions.
func (f firstStep) Hint() string { return f.Text + "-hint" }

func (c *console) showOverview(x *web.Exchange) error {
	data := overviewData{Now: c.feed.currentID(), Status: c.status(), Vacant: x.HasRole(users.Admin) && c.settingUp()}
	var err error
	if data.First, err = c.firstSteps(x, data.Status); err != nil {
		return err
	}
	if data.Waiting, err = c.waitingFor(x, data.Status); err != nil {
		return err
	}
	return x.ShowPage("overview", data)
}

// keySavedNote is the journal entry for an operator's confirmation that the key is backed up.
const keySavedNote = "key saved elsewhere"

func (c *console) firstSteps(x *web.Exchange, s *health.Status) (steps []firstStep, err error) {
	if c.firstStepsDone.Load() {
		return nil, nil
	}
	key := firstStep{Text: "overview.key"}
	for e, err := range c.Journal.Read(x.Context(), journal.Query{}) {
		if err != nil && !errors.As(err, new(*journal.LineError)) {
			return nil, err
		}
		key.Done = key.Done || e.What == keySavedNote && e.Outcome == journal.Done
	}
	key.Done = key.Done || s.Backups != nil && s.Backups.Last != nil && !s.Backups.Last.Secrets.IsZero()
	if !key.Done && x.HasRole(users.Admin) {
		key.Action, key.Path = "/overview/key-saved", "/backup"
	}
	last, _ := c.Node.Audits().Last() // the page shows a warning if it cannot be read
	steps = []firstStep{key, {Text: "overview.partner", Done: s.Peers > 0, Path: "/network/invite"}, {Text: "overview.audit", Done: last != nil, Path: "/audit"}}
	list, err := c.users.Users(x.Context())
	if err != nil {
		return nil, err
	}
	for _, u := range list {
		if !u.Flags.Has(users.Replicator) && !u.Flags.Has(users.Disabled) && u.Roles() != 0 && !u.Enrolled {
			step := firstStep{Text: "overview.factor", On: u.Name}
			if x.HasRole(users.Admin) {
				step.Path = "/administration"
			}
			steps = append(steps, step)
		}
	}
	for _, step := range steps {
		if !step.Done {
			return steps, nil
		}
	}
	c.firstStepsDone.Store(true)
	return nil, nil
}

func (c *console) confirmKeySaved(x *web.Exchange) error {
	if err := c.withJournal(x, keySavedNote, "identity.pem", "", func() error { return nil }); err != nil {
		return err
	}
	return x.Redirect("/")
}
