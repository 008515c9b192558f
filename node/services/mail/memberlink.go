package mail

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/node/base/text/locale"
)

// checkMemberLink clears m.MemberLink unless the mailing can carry the link, and tells the sender
// what follows from their choice.
func (s *Service) checkMemberLink(a *audience, m *Mailing) {
	if !m.MemberLink || m.Kind != Result {
		m.MemberLink = false
		return
	}

	warning := "each email carries the member link, which opens every book and recorded vote"
	switch {
	case !s.o.Genesis.Private:
		warning = "the emails carry no member link, because everybody can read this network"
		m.MemberLink = false
	case a.public == "":
		warning = "the emails carry no member link, because there are no public pages to link to"
		m.MemberLink = false
	}
	a.Warnings = append(a.Warnings, warning)
}

// addMemberLink returns a letter with the current member link, if there is one. The outbox never
// stores the link, which can be replaced while a message waits.
func (s *Service) addMemberLink(ctx context.Context, l *Letter) (*Letter, error) {
	link, err := s.o.MemberLink(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the member link: %w", err)
	}
	if link == "" {
		return l, nil
	}
	return withMemberLink(l, link), nil
}

// withMemberLink returns a copy of a letter that offers the recount. A preview has an empty link.
func withMemberLink(l *Letter, link string) *Letter {
	c := composer{new(*l), translations()[locale.Spoken(l.Language)], "mail."}
	c.Blocks = slices.Clip(c.Blocks)

	c.say("result.recount")
	if link == "" {
		c.say("result.link-hidden")
	} else {
		c.add(Block{Text: c.text("result.link"), URL: link})
	}
	c.say("result.link-private")
	return c.Letter
}
