package audience

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
)

// The audiences of a subject.
const (
	Members  = string(readers.Members)
	Everyone = string(readers.Everyone)
)

// The kinds of subjects.
const (
	KindVote    = "vote"
	KindMeeting = "meeting"
	KindBook    = "book"
)

// Service lets officers choose audiences and manage the member link.
type Service struct {
	Gate    *Gate // nil in a public network
	Writer  records.Writer
	Ballots ballots.Reader
	Books   books.Reader
	Pages   func() string // the URL of the public pages, or ""
	// LinkWarnings returns the side effects that a call of [Service.Link] would have.
	LinkWarnings func(ctx context.Context, replace bool) ([]string, error)
}

// ListedSubject is a vote, meeting or book with its audience.
type ListedSubject struct {
	ID       record.ContentID `json:"subject"`
	Kind     string           `json:"kind"` // vote, meeting or book
	Title    string           `json:"title"`
	Audience string           `json:"audience"` // members or everyone
	Own      bool             `json:"own"`      // this party can change the audience
	// Lapsed means that it was open to everyone until its party's key was replaced.
	Lapsed bool `json:"lapsed,omitempty"`

	first record.ContentID
	owner ledger.Origin
	// cancelled is set if a change of parties ended the vote before it opened.
	cancelled bool
}

// Owner returns the current key of the party that chooses the audience. It is zero in a public network.
func (l *ListedSubject) Owner() ledger.Origin { return l.owner }

// List returns all subjects, including those of earlier networks.
func (s *Service) List(ctx context.Context) ([]ListedSubject, error) {
	votes, err := s.Ballots.List(ctx, ballots.ListBallots{Earlier: true}, nil)
	if err != nil {
		return nil, err
	}
	shelf, err := s.Books.List(ctx, books.ListBooks{Earlier: true}, nil)
	if err != nil {
		return nil, err
	}
	all := []ListedSubject{}
	for _, b := range votes {
		kind := KindVote
		if b.IsMeeting {
			kind = KindMeeting
		}
		if b.Official {
			all = append(all, ListedSubject{ID: b.ID, Kind: kind, Title: b.Title, cancelled: b.Cancelled()})
		}
	}
	for _, b := range shelf {
		if b.Official {
			all = append(all, ListedSubject{ID: b.ID, Kind: KindBook, Title: b.Title})
		}
	}
	for i := range all {
		if err := s.addAudience(ctx, &all[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (s *Service) addAudience(ctx context.Context, l *ListedSubject) error {
	if l.Audience = Everyone; s.Gate == nil {
		return nil
	}
	find := s.Gate.Ballot
	if l.Kind == KindBook {
		find = s.Gate.Book
	}
	subject, err := find(ctx, l.ID)
	if subject == nil || !subject.published {
		l.Audience = Members
	}
	if subject != nil {
		l.first = subject.ID
		l.owner = subject.Owner
		l.Own = subject.Owner == s.Gate.Node
		l.Lapsed = subject.lapsed
	}
	return err
}

// minPrefix is the shortest part of an ID that names a subject.
const minPrefix = 6

// Find returns the subject with a title or an ID prefix.
func (s *Service) Find(ctx context.Context, name string) (*ListedSubject, error) {
	all, err := s.List(ctx)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(l ListedSubject) bool {
		return l.Title != name && (len(name) < minPrefix || !strings.HasPrefix(l.ID.String(), name))
	})
	// A vote that a change cancelled is usually defined again with the same title.
	if standing := slices.DeleteFunc(slices.Clone(all), func(l ListedSubject) bool { return l.cancelled }); len(standing) > 0 {
		all = standing
	}

	switch len(all) {
	case 0:
		return nil, problem.Refuse(problem.ClassNotFound, "not-found", "give its whole title or its ID; an item has the audience of its meeting",
			"there is no vote, meeting or book %q", record.Shorten(name))
	case 1:
		return &all[0], nil
	}
	return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the ID", "%d votes, meetings or books match %q", len(all), record.Shorten(name))
}

// Set changes the audience of a subject from [Service.Find].
func (s *Service) Set(ctx context.Context, l *ListedSubject, audience string) error {
	switch {
	case audience != Members && audience != Everyone:
		return problem.Refuse(problem.ClassUsage, "usage", "give members or everyone", "%q is not an audience", record.Shorten(audience))
	case audience == l.Audience && !(l.Lapsed && l.Own):
		return nil
	case s.Gate == nil:
		return readers.RequirePrivate(s.Writer.Genesis())
	case !l.Own:
		return problem.Refuse(problem.ClassDenied, "denied", "ask that party", "%q belongs to another party, which chooses its audience", l.Title)
	}
	if err := readers.SetAudience(ctx, s.Writer, l.first, readers.Audience(audience)); err != nil {
		return err
	}
	l.Audience = audience
	l.Lapsed = false
	return nil
}

// MemberLink is this party's member link.
type MemberLink struct {
	Code string `json:"code"`           // works on any party's pages
	URL  string `json:"link,omitempty"` // empty without a public address
	// Warnings says if this request made a new link, which ended the links in result emails.
	Warnings []string `json:"warnings,omitempty"`
}

// Link returns the member link. It makes a new one if there is none, or to replace the old one.
func (s *Service) Link(ctx context.Context, replace bool) (*MemberLink, error) {
	if s.Gate == nil {
		return nil, readers.RequirePrivate(s.Writer.Genesis())
	}
	warnings, err := s.LinkWarnings(ctx, replace)
	if err != nil {
		return nil, err
	}

	code, ok, err := s.Gate.CurrentLink(ctx)
	if err == nil && (replace || !ok) {
		code, err = s.newLink(ctx)
	}
	if err != nil {
		return nil, err
	}
	link := &MemberLink{Code: code.Print(), Warnings: warnings}
	if pages := s.Pages(); pages != "" {
		link.URL = LinkURL(pages, code)
	}
	return link, nil
}

func (s *Service) newLink(ctx context.Context) (election.Code, error) {
	var random [16]byte
	_, _ = rand.Read(random[:]) // never fails
	salt := hex.EncodeToString(random[:])
	code, err := s.Gate.linkCode(salt)
	if err != nil {
		return code, err
	}
	key := election.CardKeyOf(LinkKey(code))
	return code, readers.SetLink(ctx, s.Writer, key[:], salt)
}
