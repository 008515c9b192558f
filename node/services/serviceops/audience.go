package serviceops

import (
	"context"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/services/audience"
)

// LinkKeepers may see and replace the member link.
const LinkKeepers = users.Admin

// AudienceChoice is the request to change who may read a vote, meeting or book.
type AudienceChoice struct {
	Subject  string `json:"subject"`  // its title, or a prefix of its ID
	Audience string `json:"audience"` // members or everyone
}

// AudienceRole returns the role that chooses the audience of a kind of subject.
func AudienceRole(kind string) users.Roles {
	if kind == audience.KindBook {
		return users.Treasurer
	}
	return users.Officer
}

// The operations on audiences and the member link.
var (
	ListAudiences = operations.Define(&Table, operations.Spec{Socket: "/v1/audiences", Route: "GET /audiences", Summary: "Who may read each vote, meeting and book."},
		func(ctx context.Context, _ *operations.Call, s *audience.Service, _ operations.None) ([]audience.ListedSubject, error) {
			return s.List(ctx)
		})
	SetAudience = operations.Define(&Table, operations.Changing("audience chosen", operations.VaultUsers).OnSocket("/v1/audiences/set").
			InAPI("POST /audiences", "Choose who may read a vote, meeting or book of a private network."), setAudience)
	Republish = operations.Define(&Table, operations.Changing("audiences restored", operations.VaultUsers).OnSocket("/v1/audiences/republish").
			InAPI("POST /audiences/republish", "Open to everyone again what closed when this party's key was replaced."), republish)

	ShowMemberLink = operations.Define(&Table, operations.Changing("member link shown", LinkKeepers).OnSocket("/v1/member-link").
			InAPI("POST /member-link", "Return this party's member link, making one if there is none. A new link ends the links in result emails."),
		func(ctx context.Context, _ *operations.Call, s *audience.Service, _ operations.None) (*audience.MemberLink, error) {
			return s.Link(ctx, false)
		})
	ReplaceMemberLink = operations.Define(&Table, operations.Changing("member link replaced", LinkKeepers).OnSocket("/v1/member-link/replace").
				InAPI("POST /member-link/replace", "Revoke this party's member link, and return a new one. That ends the links in result emails."),
		func(ctx context.Context, _ *operations.Call, s *audience.Service, _ operations.None) (*audience.MemberLink, error) {
			return s.Link(ctx, true)
		})
)

func setAudience(ctx context.Context, c *operations.Call, s *audience.Service, in AudienceChoice) (*audience.ListedSubject, error) {
	subject, err := s.Find(ctx, in.Subject)
	if err != nil {
		return nil, err
	}
	c.On = subject.ID.String()
	if err := c.Require(AudienceRole(subject.Kind)); err != nil {
		return nil, err
	}
	if err := s.Set(ctx, subject, in.Audience); err != nil {
		return nil, err
	}
	c.Detail = subject.Audience
	return subject, nil
}

// republish opens the party's lapsed subjects again, as far as the caller's roles allow, and returns them.
func republish(ctx context.Context, c *operations.Call, s *audience.Service, _ operations.None) ([]audience.ListedSubject, error) {
	all, err := s.List(ctx)
	if err != nil {
		return nil, err
	}

	opened := []audience.ListedSubject{}
	for _, subject := range all {
		if !subject.Lapsed || !subject.Own || c.Require(AudienceRole(subject.Kind)) != nil {
			continue
		}
		if err := s.Set(ctx, &subject, audience.Everyone); err != nil {
			return nil, err
		}
		opened = append(opened, subject)
		c.Detail = problem.Plural(len(opened), "subject", "subjects")
	}
	return opened, nil
}
