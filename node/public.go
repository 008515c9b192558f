package node

import (
	"context"
	"net/netip"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/books"
	"pyvnode/node/core"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/web/public"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/motions"
	"pyvnode/p2p/netstatus"
)

// publicNode adapts a running node, read-only, for the public pages.
type publicNode struct{ r *Running }

func (n publicNode) RedactedBooks(g *audience.Gate) books.Reader {
	return n.r.books.Books(nil).WithMotions(g.Redact(motions.Finder{Ballots: n.Elections()}))
}

func (n publicNode) Ledger() public.Ledger { return n.r.host.Reader }

func (n publicNode) Status() health.Status { return n.r.Status() }

func (n publicNode) Writer() public.Writer {
	host := n.r.host
	inTouch := host.Genesis().OnlyWriter(host.Own) || n.r.core.OutOfTouch() == nil
	mayWrite := host.MayWrite() == nil
	return public.Writer{
		Origin:   host.Own,
		UpToDate: inTouch && mayWrite,
		Paused:   !mayWrite && !host.Observer(),
	}
}

func (n publicNode) Restores() ([]health.PastRestore, error) {
	host := n.r.host
	state := health.ReadRestoreState(host.Data) // first, because a gap moves from the state to the history
	all, err := health.ReadRestoreHistory(host.Data)
	if err != nil {
		return nil, err
	}

	gap := state.Gap.Union(state.Doubt)
	if gap.IsZero() && len(all) == 0 && state.RestoreReport != nil { // releases up to 0.6.0 kept no history
		gap.Until = state.Restored
	}
	if !gap.IsZero() {
		all = append(all, health.PastRestore{Origin: host.Own, Gap: gap})
	}
	return all, nil
}

func (n publicNode) Elections() ballots.Reader { return n.r.elections.Reader() }

func (n publicNode) Books() books.Reader { return n.r.books.Books(nil) }

func (n publicNode) Tiles() *tiles.Logs { return n.r.core.Tiles() }

func (n publicNode) Standings(ctx context.Context, places []records.Place) ([]records.Standing, error) {
	return records.Counting(n.r.host.Live).Standings(ctx, places)
}

func (n publicNode) PublicPages() string {
	_, pages := n.r.address.Links()
	return pages
}

func (n publicNode) Partners(visited string) []string {
	all := slices.Clone(n.r.o.PublicPages)
	for _, url := range n.r.address.Partners(visited) {
		if !slices.Contains(all, url) {
			all = append(all, url)
		}
	}
	return all
}

func (n publicNode) CastingPage() string {
	voting, _ := n.r.address.Links()
	return voting
}

// endedNode adapts an earlier network for the public pages.
type endedNode struct{ e *core.Earlier }

func (n endedNode) RedactedBooks(g *audience.Gate) books.Reader {
	return n.bookkeeping().WithMotions(g.Redact(motions.Finder{Ballots: n.Elections()}))
}

func (n endedNode) Ledger() public.Ledger { return n.e.Reader }

func (n endedNode) bookkeeping() *books.Local {
	return motions.Check(books.NewBooks(n.e.Reader, nil, books.BalancesOf(n.e.Earlier)), n.Elections())
}

func (n endedNode) Books() books.Reader { return n.bookkeeping() }

func (n endedNode) Writer() public.Writer { return public.Writer{} }

func (n endedNode) Restores() ([]health.PastRestore, error) { return nil, nil }

func (n endedNode) Certified() bool { return n.e.Certified() }

func (n endedNode) Tiles() *tiles.Logs { return n.e.Tiles }

func (n endedNode) PublicPages() string { return "" }

func (n endedNode) Partners(string) []string { return nil }

func (n endedNode) CastingPage() string { return "" }

func (n endedNode) Elections() ballots.Reader {
	return ballots.NewOfficeReader(n.e.Reader, ballots.TallyOf(n.e.Earlier))
}

func (n endedNode) Status() health.Status {
	g, held := n.e.Genesis(), n.e.Holding()
	own, _ := n.e.Own()
	s := health.Status{
		Name:     g.Name,
		Parties:  g.Parties,
		Network:  held.Network,
		Overview: netstatus.Overview{Digest: held.Digest, Entries: held.Entries, Logs: len(held.Logs)},
	}
	s.Named = slices.DeleteFunc(health.PartiesOf(n.e.Store(), n.e.Counted, own, &s.Overview, nil, nil), func(p health.Party) bool { return !g.Names(p.Origin) })
	return s
}

func (n endedNode) Standings(ctx context.Context, places []records.Place) ([]records.Standing, error) {
	all, err := n.e.Reader.Standings(ctx, places)
	some := make([]records.Standing, len(all))
	for i, s := range all {
		if s != nil {
			some[i] = *s
		}
	}
	return some, err
}

// ballotBox accepts card votes from the voting page.
type ballotBox struct{ r *Running }

func (b ballotBox) Ballot(ctx context.Context, from netip.Addr, ballot record.ContentID) (*casting.Paper, error) {
	return b.r.casting.Client(from).Ballot(ctx, b.r.host.Genesis().Network(), ballot)
}

func (b ballotBox) Card(ctx context.Context, from netip.Addr, ballot record.ContentID, card election.CardKey) (*casting.Paper, error) {
	return b.r.casting.Client(from).Card(ctx, b.r.host.Genesis().Network(), ballot, card)
}

func (b ballotBox) Cast(ctx context.Context, from netip.Addr, vote *election.Statement, card election.CardKey, wait casting.Level) (*casting.Receipt, error) {
	return b.r.casting.Client(from).Send(ctx, b.r.host.Genesis(), vote, card, wait)
}
