package cli

import (
	"context"
	"os/user"

	"pyvnode/node/access/journal"
)

// NoteInJournal runs do and records it in the journal. The data directory must contain a ledger.
func (a *App) NoteInJournal(ctx context.Context, what, on, detail string, do func() error) error {
	if _, err := a.OwnGenesis(); err != nil {
		return err
	}
	j, err := journal.Open(a.Config.Data(), nil)
	if err != nil {
		return err
	}
	return j.Do(ctx, byCommand(what, on, detail), do)
}

// NoteInJournalAfter records a completed action, for commands that may start without a ledger.
func (a *App) NoteInJournalAfter(ctx context.Context, what, on, detail string) error {
	j, err := journal.Open(a.Config.Data(), nil)
	if err != nil {
		return err
	}
	return j.Note(ctx, byCommand(what, on, detail), nil)
}

// byCommand returns the journal entry for an action taken on the command line.
func byCommand(what, on, detail string) journal.Entry {
	return journal.Entry{Way: journal.Command, Who: systemUser(), What: what, On: on, Detail: detail}
}

// systemUser returns the name of the operating system user.
func systemUser() string {
	u, err := user.Current()
	switch {
	case err != nil:
		return "operator"
	case u.Username == "":
		return "user " + u.Uid
	}
	return u.Username
}
