package recordcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/localapi"
)

const reconnectPause = 500 * time.Millisecond

// follower implements "list --follow", "list --cursor" and "list --cursor-file".
type follower struct {
	keepGoing   bool
	cursor      string
	cursorGiven bool // an empty cursor means the beginning
	cursorFile  string
	unconfirmed bool
	skipWaiting bool
	hops        bool // text shows hop counts

	request    ledgerapi.FollowRequest
	saved      string // the cursor in the file
	connected  bool   // the node has answered at least once
	behind     bool
	waiting    bool
	outOfTouch bool
}

func (f *follower) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.keepGoing, "follow", false, "print confirmed records with their contents, and wait for more")
	flags.StringVar(&f.cursor, "cursor", "", `start after this cursor, or "now"; one that is saved in --cursor-file takes precedence`)
	flags.StringVar(&f.cursorFile, "cursor-file", "", "resume at the cursor in this file, and save the progress there")
	flags.BoolVar(&f.unconfirmed, "unconfirmed", false, "also follow records that are not confirmed, and so may be retracted")
	flags.BoolVar(&f.skipWaiting, "skip-waiting", false, "follow private records without waiting for their documents")
}

func (f *follower) wanted() bool { return f.keepGoing || f.cursorGiven || f.cursorFile != "" }

func (f *follower) checkFlags(flags *pflag.FlagSet) error {
	f.cursorGiven = flags.Changed("cursor")
	if f.unconfirmed && !f.wanted() {
		return terminal.UsageError("--unconfirmed requires --follow, --cursor or --cursor-file", "a plain list has all records")
	}
	if f.skipWaiting && !f.wanted() {
		return terminal.UsageError("--skip-waiting requires --follow, --cursor or --cursor-file", "")
	}
	for _, name := range []string{"from", "to", "by", "file", "network", "witness", "reverse", droppedFlag} {
		if f.wanted() && flags.Changed(name) {
			return terminal.UsageError(fmt.Sprintf("--%s cannot be used with --follow or a cursor", name), "to skip old records, give --cursor now")
		}
	}
	return nil
}

const cursorFileWithPipe = "--cursor-file cannot be used with a pipe, because the cursor would pass lines that were never read"

// run prints pages until it has printed limit records, if that is not 0.
func (f *follower) run(ctx context.Context, a *cli.App, kinds []string, limit int) error {
	f.request.Query = follow.Query{Kinds: kinds, Confirmed: new(!f.unconfirmed), Limit: limit, SkipWaiting: f.skipWaiting}
	f.request.Timeout = new(0.0)
	if f.cursorFile != "" && terminal.IsPipe(a.Stdout) {
		return terminal.UsageError(cursorFileWithPipe,
			`save the "cursor" of each line once it is processed, and give it with --cursor; or redirect the output to a file`)
	}
	if err := f.loadCursor(); err != nil {
		return err
	}

	for {
		page, err := f.next(ctx, a)
		if err != nil {
			return err
		}
		f.warn(a, page)
		printed, err := f.printPage(a, page)
		if err != nil {
			return err
		}
		if err := f.saveCursor(page.Cursor); err != nil {
			return err
		}

		if limit > 0 {
			f.request.Limit -= printed
		}
		reachedLimit := limit > 0 && f.request.Limit == 0
		reachedEnd := !f.keepGoing && !page.More
		if reachedLimit || reachedEnd {
			return nil
		}
		if f.keepGoing {
			f.request.Timeout = nil
			a.AllowRestarts()
		}
	}
}

// next returns the next page. With --follow, it waits for a node that restarts.
func (f *follower) next(ctx context.Context, a *cli.App) (page *follow.Page, err error) {
	for attempt := 0; ; attempt++ {
		err = a.WithClient(ctx, func(c *localapi.Client) (err error) {
			page, err = localapi.Call(ctx, c, operations.FollowByEvent, f.request, nil)
			return err
		})
		f.connected = f.connected || err == nil
		if err == nil || !f.keepGoing || !f.connected || !isOutage(err) {
			return page, err
		}

		if attempt == 0 {
			a.Talk("Waiting for the node: %v", err)
		}
		select {
		case <-time.After(reconnectPause):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func isOutage(err error) bool {
	p := explain.Error(err)
	return p.Class == problem.ClassUnreachable || p.Reason == problem.EarlierMissing || p.Reason == ledgerapi.NotAdmitted ||
		errors.Is(err, problem.ErrConnectionLost) || errors.Is(err, problem.ErrStopping) || errors.Is(err, problem.ErrBusy)
}

func (f *follower) loadCursor() error {
	f.request.Cursor = f.cursor
	if f.cursorFile == "" {
		return nil
	}
	raw, err := durable.ReadFile(f.cursorFile, follow.MaxCursor)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the cursor: %w", err)
	}
	f.saved = strings.TrimSpace(string(raw))
	f.request.Cursor = cmp.Or(f.saved, f.cursor)
	return nil
}

func (f *follower) saveCursor(cursor string) error {
	if f.cursorFile != "" && cursor != f.saved {
		if err := writeCursor(f.cursorFile, cursor); err != nil {
			return err
		}
		f.saved = cursor
	}
	f.request.Cursor = cursor
	return nil
}

func writeCursor(file, cursor string) error {
	if err := durable.WriteFile(file, []byte(cursor+"\n"), 0o600); err != nil {
		return fmt.Errorf("save the cursor: %w", err)
	}
	return nil
}

// warn reports changes in the node's state.
func (f *follower) warn(a *cli.App, page *follow.Page) {
	if page.Behind && !f.behind {
		a.Talk("This node lacks entries that the cursor has passed. Their logs continue once it has caught up.")
	}
	f.behind = page.Behind

	// Documents usually arrive within moments, so a follower that keeps going says so only after a whole wait.
	isWaiting := page.Waiting != nil && (!f.keepGoing || len(page.Events) == 0)
	if isWaiting && !f.waiting {
		a.PrintWarning(health.Warning{
			Reason:  "waiting-for-document",
			Message: "the document of the private record " + page.Waiting[0] + " has not arrived, so its writer's later records wait",
			Hint:    "to go on without it, give --skip-waiting",
		})
	}
	f.waiting = isWaiting

	switch {
	case page.OutOfTouch && !f.outOfTouch:
		a.PrintWarning(health.Warning{
			Reason:  "out-of-touch",
			Message: "this node is out of touch, so newer records may be missing: " + page.Warning,
			Hint:    "see why with pyvnode doctor, or continue with the same cursor at another node",
		})
	case !page.OutOfTouch && f.outOfTouch:
		a.Talk("This node is in touch with the others again.")
	}
	f.outOfTouch = page.OutOfTouch
}

// printPage prints a page, and returns its number of records.
func (f *follower) printPage(a *cli.App, page *follow.Page) (records int, err error) {
	err = a.Buffered(func(w io.Writer) error {
		for i, e := range page.Events {
			if e.Type == client.EventRecord {
				records++
			}
			if err := f.printEvent(a, w, &e, cursorAfter(page, i)); err != nil {
				return err
			}
		}
		return nil
	})
	return records, err
}

// cursorAfter returns the cursor of a page's i-th event. That of the last event also skips the records
// that the page left out after it.
func cursorAfter(page *follow.Page, i int) string {
	if i == len(page.Events)-1 {
		return page.Cursor
	}
	return page.Cursors[i]
}

// followedEvent is a line of the JSON output.
type followedEvent struct {
	*client.Event
	Cursor string `json:"cursor,omitempty"`
}

func (f *follower) printEvent(a *cli.App, w io.Writer, e *client.Event, cursor string) error {
	switch {
	case a.JSON():
		return terminal.PrintJSON(w, followedEvent{Event: e, Cursor: cursor})
	case e.Type == client.EventNetwork:
		return terminal.PrintLine(w, "network %s", e.Network)
	case e.Type == client.EventStatement:
		return terminal.PrintLine(w, "statement %s %s %s", terminal.Printable(cmp.Or(e.Party, e.Origin)), e.Action, strings.Join(e.IDs, ","))
	case e.Type != client.EventRecord:
		return terminal.PrintLine(w, "%s %s/%d", e.Type, e.Origin, e.Seq)
	case f.hops:
		hops := hopsText(e.Hops, e.HopsKnown)
		return terminal.PrintLine(w, "%s %s hops=%s %s %s", stateText(&e.Entry), e.Ref, hops, e.Kind, contentText(&e.Entry))
	}
	return terminal.PrintLine(w, "%s %s %s %s", stateText(&e.Entry), e.Ref, e.Kind, contentText(&e.Entry))
}
