package electionapp

import (
	"context"
	"log/slog"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/core/records"
)

// CardOptions configures [App.ServeCards].
type CardOptions struct {
	Gate casting.Gate // nil in a public network
	// Count, if not nil, is called for each submitted statement.
	Count func(refused string, stored bool)
	Log   *slog.Logger
}

// ServeCards starts accepting card votes from any client. Statements need no role, because the card
// signed them. The caller must close the server.
func (a *App) ServeCards(o CardOptions) *casting.Server {
	held := a.host.Reader.Store()
	server := casting.Options{
		Host:     a.host.Streams,
		Genesis:  a.host.Genesis(),
		Counts:   noticeCounts{casting.Counted(a.tally, held), a.Reader()},
		Vouching: records.Counting(a.host.Live),
		Entry:    held.Exact,
		Writer:   a.host.Writer,
		Forward:  a.forwardVotesTo,
		Crowd:    a.venue.Crowd,
		Gate:     o.Gate,
		Log:      o.Log,
	}
	for e := range a.host.Reader.History(context.Background()) {
		server.Earlier = append(server.Earlier, casting.Options{
			Genesis:  e.Genesis(),
			Counts:   casting.Counted(ballots.TallyOf(e), e.Store()),
			Gate:     o.Gate,
			Vouching: records.Counting(e.Counted),
			Entry:    e.Store().Exact,
		})
	}
	if o.Count != nil {
		server.Count = func(refused casting.RefusalReason, stored bool) { o.Count(string(refused), stored) }
	}
	return casting.Serve(server)
}

// forwardVotesTo returns the parties in a fixed order if this node may not write, and otherwise none.
func (a *App) forwardVotesTo() (parties []peer.ID) {
	if !a.host.Observer() {
		return nil
	}
	for _, o := range a.host.Genesis().Named() {
		parties = append(parties, o.PeerID())
	}
	slices.Sort(parties)
	return parties
}

// ExtraConnections returns how many more connections the voting page accepts during meetings. All
// phones may connect at once, to wait for the next item and to vote.
func (a *App) ExtraConnections() int { return 2 * a.venue.Crowd().Present }

// Voting reports whether an official ballot is open.
func (a *App) Voting(ctx context.Context) bool {
	if livetally.Idle(a.tally) {
		return false
	}
	all, err := a.Reader().List(ctx, ballots.ListBallots{}, nil)
	return err != nil || slices.ContainsFunc(all, func(b ballots.ListedBallot) bool { return b.Official && b.Phase == election.PhaseOpen })
}

// CardPages returns the voting pages on the cards of the ballots that have not ended.
func (a *App) CardPages(ctx context.Context) (pages []string) {
	if livetally.Idle(a.tally) {
		return nil
	}
	all, _ := a.Reader().List(ctx, ballots.ListBallots{}, nil) // the next check tries again
	for _, b := range all {
		if b.Phase == election.PhaseDefined || b.Phase == election.PhaseOpen {
			pages = append(pages, registry.CardPages(registry.CardFilesOf(a.host.Data, b.First()))...)
		}
	}
	return pages
}

func (a *App) deleteSpentCodes(ctx context.Context) error {
	err := registry.DeleteSpentCodes(ctx, a.host.Data, a.Reader())
	if err != nil {
		a.host.Log.Warn("cannot delete the codes of a closed ballot", "error", err)
	}
	return err
}
