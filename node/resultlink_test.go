package node

import (
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"pyvnode/ledger/record"
	"pyvnode/node/services/audience"
)

// openResult posts a secret to the result link of a ballot, as the link's page does.
func (s *markedSite) openResult(ballot record.ContentID, secret string) (status int, seen sightings) {
	s.Helper()
	link := s.nodes[0].pages.public.URL() + "/en" + audience.ResultPath(ballot)
	response, err := http.PostForm(link, url.Values{"secret": {secret}})
	must(s, err)
	defer func() { must(s, response.Body.Close()) }()
	body, err := io.ReadAll(response.Body)
	must(s, err)

	if cookies := response.Cookies(); len(cookies) > 0 {
		s.Errorf("a result link sets the cookies %v", cookies)
	}
	if policy := response.Header.Get("Cache-Control"); !strings.Contains(policy, "no-store") {
		s.Errorf("the answer to a result link may be cached: %q", policy)
	}
	seen = sightings{}
	seen.scan(link, body)
	return response.StatusCode, seen
}

func TestResultLinkOpensOnlyItsTotals(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := newMarkedSite(t, true)
	n := s.nodes[0]
	secretOf := func(ballot record.ContentID) string {
		secret, err := n.visitors.ResultSecret(t.Context(), ballot)
		must(t, err)
		return secret
	}
	opens := func(secret string) {
		t.Helper()
		_, seen := s.openResult(s.id, secret)
		seen.want(t, "the meeting's result link", "motion", "secret-item") // no voter and no note
	}
	refused := func(what string, ballot record.ContentID, secret string) {
		t.Helper()
		status, seen := s.openResult(ballot, secret)
		if seen.want(t, what); status != http.StatusForbidden {
			t.Errorf("%s gets the status %d", what, status)
		}
	}

	secret := secretOf(s.id)
	opens(secret)
	s.walk(secret, nil).want(t, "a result link that is used as a pass")
	for _, other := range s.ballotIDs {
		if other != s.id {
			refused("the link of another ballot", other, secret)
		}
	}
	refused("an empty secret", s.id, "")
	refused("half a secret", s.id, secret[:len(secret)/2])
	refused("the link of an open vote", s.otherVote, secretOf(s.otherVote))
	refused("the link of an unknown ballot", record.ContentID{1}, secret)

	memberLinkOf(t, n, false)
	refused("a link from before the member link was made", s.id, secret)
	secret = secretOf(s.id)
	memberLinkOf(t, n, false) // this only shows it
	opens(secret)
	memberLinkOf(t, n, true)
	refused("a link from before the member link was replaced", s.id, secret)
	opens(secretOf(s.id))
}
