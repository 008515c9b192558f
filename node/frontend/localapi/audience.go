package localapi

import (
	"context"

	"pyvnode/node/services/audience"
	"pyvnode/node/services/operations"
)

// Audiences lists who may read each vote, meeting and book.
func Audiences(ctx context.Context, c *Client) ([]audience.ListedSubject, error) {
	return call(ctx, c, operations.ListAudiences, operations.None{}, nil)
}

// SetAudience changes who may read a vote, meeting or book.
func SetAudience(ctx context.Context, c *Client, choice operations.AudienceChoice) (*audience.ListedSubject, error) {
	return call(ctx, c, operations.SetAudience, choice, nil)
}

// Republish opens to everyone again what closed when the party's key was replaced.
func Republish(ctx context.Context, c *Client) ([]audience.ListedSubject, error) {
	return call(ctx, c, operations.Republish, operations.None{}, nil)
}

// MemberLink returns the party's member link, after replacing it if asked to.
func MemberLink(ctx context.Context, c *Client, replace bool) (*audience.MemberLink, error) {
	if replace {
		return call(ctx, c, operations.ReplaceMemberLink, operations.None{}, nil)
	}
	return call(ctx, c, operations.ShowMemberLink, operations.None{}, nil)
}
