package mail

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/base/text/locale"
	"pyvnode/node/core/health"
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

	if suspended := s.MemberLinkWarning(); m.MemberLink && suspended != "" {
		a.Warnings = append(a.Warnings, suspended)
	}
}

// MemberLinkWarning returns a warning if this node would refuse an emailed member link, as it does
// after a restore. Otherwise it returns "".
func (s *Service) MemberLinkWarning() string {
	suspended := health.SuspendedWarnings(s.o.Data)
	if len(suspended) == 0 {
		return ""
	}
	return "an emailed member link does not work yet: " + suspended[0].Message +
		". Replacing the link also ends the emailed one, so replace it first, or send the result again afterwards"
}

// ResultLinksWarning is the warning for a request for which [Service.EndsResultLinks] is true.
const ResultLinksWarning = "a new member link ends the links in all result emails that were sent before it; " +
	"members who still need one must be emailed that result again"

// EndsResultLinks reports whether asking for the member link, or replacing it, would make a new link
// after results were emailed. The links in those emails would stop working.
func (s *Service) EndsResultLinks(ctx context.Context, replace bool) (bool, error) {
	if !s.o.Genesis.Private || !s.hasEmailedResults() {
		return false, nil
	}
	if replace {
		return true, nil
	}

	exists, err := s.o.HasMemberLink(ctx)
	if err != nil {
		return false, fmt.Errorf("read the member link: %w", err)
	}
	return !exists, nil
}

// hasEmailedResults reports whether any result email may have arrived. It needs no vault.
func (s *Service) hasEmailedResults() bool {
	for _, summaries := range []map[string]Summary{s.progress.Load().summaries, s.config.Load().Summaries} {
		for key, sum := range summaries {
			if strings.HasPrefix(key, string(Result)+"/") && sum.Accepted+sum.Unrecorded > 0 {
				return true
			}
		}
	}
	return false
}

// ensureMemberLink makes the member link for a mailing if there is none, and warns if that ends result
// links. A preview only warns.
func (s *Service) ensureMemberLink(ctx context.Context, a *audience, preview bool) error {
	ends, err := s.EndsResultLinks(ctx, false)
	if err != nil {
		return err
	}
	if ends {
		a.Warnings = append(a.Warnings, ResultLinksWarning)
	}

	if preview {
		return nil
	}
	return s.o.MakeMemberLink(ctx)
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
