package mail

import (
	"context"
	"errors"
	"slices"
	"strings"

	"pyvnode/node/base/problem"
)

// outdatedError is the reason why a queued message no longer applies.
type outdatedError string

func (e outdatedError) Error() string { return string(e) }

// compose writes a queued message's letter from the ledger and the public address as they are now.
// It needs no vault. The caller must hold mu, and have swept the outbox.
func (s *Service) compose(ctx context.Context, o *outbox, d *delivery) (*Letter, error) {
	m := d.Message
	page, public := s.o.Links()
	if d.Kind.ForDonors() {
		return m.relinked(public), s.checkGifts(ctx, o, d)
	}
	if m.Voter == nil {
		return m.Letter, nil
	}

	view, read := o.ballots[d.Subject]
	switch {
	case !read:
		return nil, errors.New("the ballot cannot be read")
	case view == nil: // the parties have changed, and only results are still queued
		return m.relinked(public), nil
	}

	bm := &ballotMailing{s, view.status, s.o.Branding().Name, page, public}
	if p := bm.blocked(d.Kind); p != nil {
		if p.Reason == reasonNoPage {
			p.ToDo = problem.Do(problem.TestAddress)
			return nil, p
		}
		return nil, outdatedError(p.Message)
	}
	if d.Kind == Result && view.results == nil {
		counted, err := s.readResults(ctx, view.status)
		if err != nil {
			return nil, err
		}
		if p := counted.blocked(); p != nil {
			return nil, outdatedError(p.Message)
		}
		view.results = counted
	}

	l := voterLetter{
		voterFacts: *m.Voter,
		card:       d.Card,
		formerVote: view.voters[d.Recipient].formerVote,
		toProxy:    d.Proxy != "",
		note:       m.Note,
	}
	if l.toProxy && view.voters[d.Recipient].proxy != d.Proxy {
		return nil, outdatedError("the proxy has ended")
	}
	if view.voters[d.Recipient].proxy != l.Proxy { // only the vault has the new holder's name
		l.Holder = ""
	}
	return bm.letter(d.Kind, l, view.results, false), nil
}

// relinked returns the stored letter with links to the given public pages, or without links if there
// are none.
func (m *message) relinked(public string) *Letter {
	if m.Public == "" || m.Public == public {
		return m.Letter
	}
	relink := func(text *string) (keep bool) {
		path, isLink := strings.CutPrefix(*text, m.Public+"/")
		if isLink {
			*text = public + "/" + path
		}
		return !isLink || public != ""
	}

	l := *m.Letter
	l.Blocks = nil
	for _, b := range m.Letter.Blocks {
		rows := b.Rows
		b.Rows = nil
		for _, row := range rows {
			if row = slices.Clone(row); relink(&row[len(row)-1]) {
				b.Rows = append(b.Rows, row)
			}
		}
		if relink(&b.URL) {
			l.Blocks = append(l.Blocks, b)
		}
	}
	return &l
}
