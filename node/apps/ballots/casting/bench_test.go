package casting

import (
	"fmt"
	"net/netip"
	"sync"
	"testing"

	"pyvnode/ledger/election"
)

// BenchmarkSecretVotes has a node take secret votes of ten options, each by another card, and count them. Many voters
// send theirs at once. What their devices do is not in the time.
func BenchmarkSecretVotes(b *testing.B) {
	const voters, atOnce = 200, 32
	q := election.Question{ID: "q", Text: "Who?", Max: 1, Seats: 1}
	for i := range 10 {
		q.Options = append(q.Options, election.Option{ID: fmt.Sprint("o", i), Label: fmt.Sprint("Option ", i)})
	}
	for b.Loop() {
		b.StopTimer()
		w, counts := following(b, worldOptions{cards: voters, secret: true, asks: []election.Question{q}})
		c := w.server.Client(netip.MustParseAddr("203.0.113.1"))
		statements := make(chan func() error, voters)
		for card := range voters {
			s := w.next(w.paper(c, card), card, election.ActionCast, election.Choices{"q": {"o1"}}, now)
			statements <- func() error {
				_, err := c.Send(b.Context(), w.g, s, w.card(card), Recorded)
				return err
			}
		}
		close(statements)
		b.StartTimer()
		var voting sync.WaitGroup
		for range atOnce {
			voting.Go(func() {
				for send := range statements {
					if err := send(); err != nil {
						b.Error(err)
					}
				}
			})
		}
		voting.Wait()
		b.StopTimer()
		r, err := counts.Brief(b.Context(), w.ballot.ID, false, nil)
		if err != nil || r.Questions[0].All.Sealed.Number < voters-atOnce {
			b.Errorf("%+v, %v", r, err)
		}
		b.StartTimer()
	}
	b.ReportMetric(float64(voters*b.N)/b.Elapsed().Seconds(), "votes/s")
}
