package mail

import (
	"encoding/base64"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
)

func TestLinkCarriesTheName(t *testing.T) {
	t.Parallel()
	s := &Service{o: Options{
		Genesis:  new(ledger.Genesis),
		Links:    func() (string, string) { return "https://vote.example.org", "" },
		Branding: func() Branding { return Branding{} },
	}}
	text := s.Preview(Sample{Name: "Ana", Draft: &ballots.BallotDraft{Title: "Roof"}}).Text()
	if name := "." + base64.RawURLEncoding.EncodeToString([]byte("Ana")); !strings.Contains(text, name) {
		t.Errorf("the link lacks %s:\n%s", name, text)
	}
}

func TestCardSaysWhereALocalLinkWorks(t *testing.T) {
	t.Parallel()
	for page, want := range map[string]bool{"http://192.168.1.20:4782": true, "https://vote.example.org": false} {
		s := &Service{o: Options{
			Genesis:  new(ledger.Genesis),
			Links:    func() (string, string) { return page, "" },
			Branding: func() Branding { return Branding{} },
		}}
		text := s.Preview(Sample{Draft: &ballots.BallotDraft{Title: "Roof"}}).Text()
		if got := strings.Contains(text, "only on the Wi-Fi"); got != want {
			t.Errorf("the card for %s mentions the Wi-Fi: %v, want %v", page, got, want)
		}
	}
}
