package mail

import (
	"encoding/base64"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
)

func TestLinkToAnOlderPageHasNoName(t *testing.T) {
	t.Parallel()
	name := "." + base64.RawURLEncoding.EncodeToString([]byte("Ana"))
	for _, isOld := range []bool{false, true} {
		s := &Service{o: Options{
			Genesis:   new(ledger.Genesis),
			Links:     func() (string, string) { return "https://vote.example.org", "" },
			PageIsOld: func() bool { return isOld },
			Branding:  func() Branding { return Branding{} },
		}}
		text := s.Preview(Sample{Name: "Ana", Draft: &ballots.BallotDraft{Title: "Roof"}}).Text()
		if hasName := strings.Contains(text, name); hasName == isOld {
			t.Errorf("the page is old: %v, and the link has a name: %v", isOld, hasName)
		}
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
