package registry

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/text/locale"
)

// describeBallot sets everything that letters say about the ballot itself.
func describeBallot(a *cards.About, b *ballots.BallotStatus) {
	d := b.Definition
	a.ID, a.First, a.Title, a.Test, a.BallotLanguage = b.ID, b.First(), b.Title, b.Test, locale.Spoken(b.Language)
	a.Opens, a.Closes, a.Zone, a.Contact = d.Opens, d.Closes, d.Zone, d.Contact
	a.Autoclose = d.ClosesItself()
	a.Secret, a.Weights, a.Overwrite, a.Questions = d.Sealed != nil, d.Weights, -1, nil
	if d.Overwrite != nil {
		a.Overwrite = *d.Overwrite
	}
	if a.Meeting, a.Mixed = d.Meeting != nil, false; a.Meeting { // its only question is attendance
		a.Secret, a.Mixed = d.Meeting.Secret, !d.Meeting.Secret && !d.Meeting.Recorded
		return
	}
	for _, q := range d.Questions {
		asked := cards.Question{Text: q.Text}
		for _, o := range q.Options {
			asked.Options = append(asked.Options, o.Label)
		}
		a.Questions = append(a.Questions, asked)
	}
}

// Refreshed lists the files that [CardFiles.Refresh] found out of date.
type Refreshed struct {
	Updated []string
	// Outdated are files that may describe the ballot as it was, and cannot be made again from their
	// own content. Their codes are still valid.
	Outdated []string
}

// Refresh rewrites the letters and the table of cards to describe the ballot as it is now, after an
// amendment or a new planned end. Codes stay the same, and files of other ballots are left alone.
// If names are given, only those files are looked at.
func (c CardFiles) Refresh(b *ballots.BallotStatus, only ...string) (done Refreshed, err error) {
	if len(b.Amends) == 0 && len(b.Moved) == 0 {
		return done, nil
	}
	names, err := c.List()
	if err != nil {
		return done, err
	}
	for _, name := range names {
		if len(only) > 0 && !slices.Contains(only, name) {
			continue
		}
		path := filepath.Join(c.Dir, name)
		old, err := durable.ReadFile(path, maxCards)
		if err != nil {
			return done, err
		}
		now, err := refreshed(name, old, b)
		switch {
		case errors.Is(err, cards.ErrNoSource):
			if namesFormerBallot(old, b) {
				done.Outdated = append(done.Outdated, name)
			}
		case err != nil:
			return done, err
		case now != nil:
			if err := replaceIfUnchanged(path, old, now); err != nil {
				return done, err
			}
			done.Updated = append(done.Updated, name)
		}
	}
	return done, nil
}

// replaceIfUnchanged does not overwrite cards that a roll has added since the file was read. That
// roll has written the current wording anyway.
func replaceIfUnchanged(path string, old, now []byte) error {
	return withCards(filepath.Dir(path), func() error {
		current, err := durable.ReadFile(path, maxCards)
		if err != nil || !bytes.Equal(current, old) {
			return err
		}
		return durable.WriteFile(path, now, 0o600)
	})
}

// refreshed returns the new content of a file, or nil if it is up to date.
func refreshed(name string, file []byte, b *ballots.BallotStatus) ([]byte, error) {
	if filepath.Ext(name) == ".csv" {
		return cards.Retitle(file, b.Title, b.Amends)
	}
	return cards.RefreshSheets(file, func(a *cards.About) {
		if a.First == b.First() {
			describeBallot(a, b)
		}
	})
}

// namesFormerBallot reports whether a file mentions a ballot that b has replaced, and not b itself.
func namesFormerBallot(file []byte, b *ballots.BallotStatus) bool {
	mentions := func(id record.ContentID) bool { return bytes.Contains(file, []byte((&cards.About{ID: id}).Short())) }
	return slices.ContainsFunc(b.Amends, mentions) && !mentions(b.ID)
}
