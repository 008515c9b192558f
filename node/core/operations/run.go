package operations

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"strings"

	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

// Sets of roles that several operations need.
const (
	anyUser users.Roles = 0
	// VaultUsers may unlock the vault.
	VaultUsers = users.Officer | users.Treasurer
	// Staff is everybody who manages the node, a vote or a book.
	Staff = users.Admin | VaultUsers
)

// Caller says who runs an operation, on which node, and through which front end.
type Caller struct {
	Name  string
	Roles users.Roles
	Way   journal.Way
	From  string // the network address, if any

	Data     string           // the data directory, which has the journal
	Vault    *vault.Keeper    // the console's vault; commands open their own
	Log      *slog.Logger     // for warnings
	Progress problem.Progress // may be nil
}

// Operator returns the owner of a data directory, who has the node's key and so every role.
func Operator(name string, way journal.Way, data string, log *slog.Logger) Caller {
	return Caller{Name: name, Roles: Staff | users.Desk | users.Files, Way: way, Data: data, Log: log}
}

// Showing returns c with a progress display.
func (c Caller) Showing(p problem.Progress) Caller {
	c.Progress = p
	return c
}

// Entry returns a journal entry that identifies the caller.
func (c Caller) Entry() journal.Entry { return journal.Entry{Way: c.Way, Who: c.Name, From: c.From} }

// Require returns an error unless the caller has one of the roles.
func (c Caller) Require(roles users.Roles) error {
	if roles == anyUser || c.Roles.Any(roles) {
		return nil
	}
	return problem.Refuse(problem.ClassDenied, "denied", "an administrator can give you the role",
		"this needs the role %s", strings.Join(roles.Names(), " or "))
}

// Note describes an action in the journal. It must not contain personal data or secrets.
type Note struct {
	What   string // [Spec.Journal] at first; clear it if there was nothing to do
	On     string // the target
	Detail string
}

// Call is an operation in progress. The operation completes the note as it learns the details.
type Call struct {
	Caller
	Note
}

// Serve runs the operation for a remote caller. in is a pointer to an Input. A single output is
// passed to each only once the operation has succeeded and is in the journal.
func (e *Entry) Serve(ctx context.Context, c Caller, service, in any, each func(any) error) error {
	if e.Streams {
		return e.run(ctx, c, service, in, each)
	}

	out, err := e.runSingle(ctx, c, service, in)
	if err != nil {
		return err
	}
	return each(out)
}

// runSingle runs an operation with one output, and returns that output.
func (e *Entry) runSingle(ctx context.Context, c Caller, service, in any) (out any, err error) {
	err = e.run(ctx, c, service, in, func(item any) error {
		out = item
		return nil
	})
	return out, err
}

// run is the one path that every operation takes.
func (e *Entry) run(ctx context.Context, caller Caller, service, in any, each func(any) error) error {
	if err := caller.Require(e.Needs); err != nil {
		return err
	}
	c := &Call{caller, Note{What: e.Journal}}
	if e.Journal == "" || isDryRun(in) {
		return e.do(ctx, c, service, in, each)
	}

	if c.Data == "" { // must not be taken for the working directory
		if e.Effect == Exports { // from an entry file, which has no names
			return e.do(ctx, c, service, in, each)
		}
		return problem.Refuse(problem.ClassUsage, "usage", "name it", "there is no data directory").Try(problem.GiveOption, "data", "DIR")
	}
	j, err := journal.Open(c.Data, nil)
	if err != nil {
		return err
	}
	creating := e.Effect == Creates && c.Way == journal.Command
	lenient := (e.Lenient || e.Effect == Exports) && c.Way != journal.Web
	if !creating {
		err = c.checkJournal(j)
	}
	if err != nil {
		if !lenient {
			return err
		}
		c.warnUnrecorded(err)
		return e.do(ctx, c, service, in, each)
	}

	err = e.do(ctx, c, service, in, each)
	if c.What == "" || (creating && err != nil) {
		return err
	}
	outcome := err
	if err != nil && e.Effect == Exports { // the message may quote a name
		outcome = errors.New(explain.Error(err).Reason)
	}
	entry := c.Entry()
	entry.What = c.What
	entry.On = c.On
	entry.Detail = c.Detail
	if noting := j.Note(ctx, entry, outcome); noting != nil {
		if !lenient {
			return errors.Join(err, noting)
		}
		c.warnUnrecorded(noting)
	}
	return err
}

// warnUnrecorded logs a journal failure. A missing ledger is for the operation to report.
func (c *Call) warnUnrecorded(err error) {
	if failed, ok := errors.AsType[*journal.WriteError](err); ok {
		c.Log.Warn("this is not recorded in the journal", "action", c.What, "error", failed.Err)
	}
}

// checkJournal returns an error if the action could not be journalled.
func (c *Call) checkJournal(j *journal.Journal) error {
	if c.Way == journal.Command { // a mistyped directory must not get a journal
		if _, err := records.OwnGenesis(c.Data); err != nil {
			return err
		}
	}
	return j.Ready(c.What)
}

// isDryRun reports whether in points to a struct whose field DryRun is set.
func isDryRun(in any) bool {
	v := reflect.ValueOf(in).Elem()
	if v.Kind() != reflect.Struct {
		return false
	}
	field := v.FieldByName("DryRun")
	return field.IsValid() && field.Bool()
}
