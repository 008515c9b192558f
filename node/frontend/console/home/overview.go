package home

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/practice"
	"pyvnode/p2p/netstatus"
)

// overviewData is the data of the home page, "overview".
type overviewData struct {
	Practice           *practice.Meeting // set on a practice node
	Status             *health.Status
	Partners           partnerSummary
	Officer, Treasurer bool
	Admin              bool

	Invitation *founding.Invitation // set while the node waits to join

	Restore     *restoreNotice // nil unless a restore still needs attention
	Waiting     []pendingTask
	AllTasks    bool // the search for pending tasks finished in time
	Warnings    []health.Warning
	ForAdmin    *site.AdminNotice // nil unless the user must ask an administrator
	OfferFactor bool              // the user logs in with a password alone

	SeesVotes bool
	Votes     []ballots.ListedBallot
	Books     []homeBook
	Partial   bool // votes or books are missing, because counting them takes too long
}

// Needed returns the number of things that need the user.
func (d overviewData) Needed() int {
	needed := len(d.Waiting) + len(d.Warnings)
	if d.Restore != nil {
		needed++
	}
	if d.ForAdmin != nil {
		needed++
	}
	return needed
}

// NothingNeeded reports whether the page may say that nothing needs the user.
func (d overviewData) NothingNeeded() bool {
	return d.AllTasks && d.Needed() == 0 && d.Invitation == nil
}

// MayCreate reports whether the page offers to create votes, meetings and books.
func (d overviewData) MayCreate() bool {
	return d.Status.Signing != netstatus.SigningNever && d.Invitation == nil
}

// partnerSummary counts the other parties for the status line.
type partnerSummary struct {
	All, Offline int
	Connected    int
	// Declining counts the partners that answer, but do not share this node's ledger.
	Declining int
	Behind    int // cosigners that have not confirmed all entries of this node
	Confirmed int // cosigners that vouch for every record
}

func summarisePartners(s *health.Status) (sum partnerSummary) {
	for _, p := range s.Named {
		if p.Own {
			continue
		}
		sum.All++
		switch {
		case p.Declines():
			sum.Declining++
		case p.Away != nil || p.Silent != nil || s.Peers == 0:
			sum.Offline++
		case p.Peer != nil:
			sum.Connected++
		}
		if p.VouchesForAll && s.Signing != netstatus.SigningWaiting { // a waiting node may lack records
			sum.Confirmed++
		}
		if p.Unvouched > 0 {
			sum.Behind++
		}
	}
	return sum
}

// homeBook is a book and its balance.
type homeBook struct {
	books.ListedBook
	Balance  *books.BookBalance
	Warnings []string
}

// The numbers of votes and books that the home page shows.
const homeVotes, homeBooks = 6, 4

func (h *Handlers) showOverview(x *web.Exchange) error {
	data, err := h.readOverview(x)
	if err != nil {
		return err
	}
	return x.ShowPage("overview", data)
}

func (h *Handlers) followOverview(x *web.Exchange) error {
	return h.FollowParts(x, "overview", h.readOverview, "home")
}

func (h *Handlers) readOverview(x *web.Exchange) (_ any, err error) {
	s := h.Status()
	data := overviewData{
		Status: s, Partners: summarisePartners(s), OfferFactor: !x.User.Enrolled, SeesVotes: x.HasRole(users.Officer | users.Desk),
		Officer: x.HasRole(users.Officer), Treasurer: x.HasRole(users.Treasurer), Admin: x.HasRole(users.Admin),
	}
	if data.Waiting, data.AllTasks, err = h.waitingFor(x, s); err != nil {
		return nil, err
	}
	data.Practice = h.Node.PracticeMeeting()
	if data.Practice == nil && x.HasRole(operations.VaultUsers) && vault.Exists(h.Data) && !vault.HasRecoveryKey(h.Data) {
		data.Waiting = append(data.Waiting, pendingTask{Do: x.Text("recoverykey.make"), Path: "/voters/recovery-key", Of: x.Text("voters.title"), What: x.Text("recoverykey.none")})
	}
	if j := h.Node.Founding().Awaited(); j != nil {
		data.Invitation = j.Invitation
	} else if data.Admin && h.SettingUp() {
		data.Waiting = append(data.Waiting, pendingTask{Do: x.Text("overview.set-up"), Path: "/setup", Of: x.Text("overview.vacant"), What: x.Text("overview.vacant-hint")})
	}
	data.Warnings = slices.DeleteFunc(slices.Clone(s.Warnings), func(w health.Warning) bool {
		if w.ToDo != nil && w.ToDo.Task == problem.Invite { // working alone is a choice, which the status line shows
			return true
		}
		if w.Reason == health.Invited { // the page shows the invitation
			return true
		}
		// An administrator already sees the backup among the pending tasks.
		return data.Admin && w.ToDo != nil && w.ToDo.Task == problem.BackUp
	})
	// A practice node needs neither partners nor backups.
	if data.Practice != nil {
		data.Warnings = nil
	}
	data.gatherRestore(health.ReadRestoreState(h.Data).RestoreReport)
	data.gatherTechnical()

	ctx, cancel := context.WithTimeout(x.Context(), waitingTime)
	defer cancel()
	mayHold := func(kind string) bool { return h.HasEarlier() || holdsKind(s, kind) }
	if data.SeesVotes && mayHold(election.KindBallot) {
		data.Votes, err = currentVotes(ctx, h.Elections(x))
	}
	if data.Treasurer && mayHold(book.Kind) && err == nil {
		data.Books, err = currentBooks(ctx, h.Books(x))
	}
	for i := 0; i < len(data.Books) && err == nil; i++ {
		q := books.BookQuestion{Book: data.Books[i].ID.String()}
		data.Books[i].Warnings, err = h.Treasuries.Checker(x).Warnings(ctx, q, books.Period{})
	}
	if data.Partial = err != nil; data.Partial && ctx.Err() == nil {
		return nil, err
	}
	return data, nil
}

// holdsKind reports whether the ledger may have records of a kind. The status lists only the most
// numerous kinds.
func holdsKind(s *health.Status, kind string) bool {
	return s.KindsAll > len(s.Kinds) || slices.ContainsFunc(s.Kinds, func(k health.KindInfo) bool { return k.Kind == kind })
}

// currentVotes returns the newest official ballots: first those under way, then those being
// prepared, then closed ones.
func currentVotes(ctx context.Context, e ballots.Elections) ([]ballots.ListedBallot, error) {
	all, err := e.List(ctx, ballots.ListBallots{Earlier: true}, nil)
	all = slices.DeleteFunc(all, func(b ballots.ListedBallot) bool { return !b.Official || b.Interrupted() })
	slices.Reverse(all)
	rank := map[election.Phase]int{election.PhaseOpen: -1, election.PhaseClosing: -1, election.PhaseClosed: 1}
	slices.SortStableFunc(all, func(a, b ballots.ListedBallot) int { return rank[a.Phase] - rank[b.Phase] })
	return all[:min(len(all), homeVotes)], err
}

// currentBooks returns the newest official books that are still in use, those of this node first.
func currentBooks(ctx context.Context, b books.Books) (shown []homeBook, err error) {
	all, err := b.List(ctx, books.ListBooks{}, nil)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(b books.ListedBook) bool { return !b.Official || b.Continued })
	slices.Reverse(all)
	rank := map[bool]int{true: -1}
	slices.SortStableFunc(all, func(a, b books.ListedBook) int { return rank[a.Own] - rank[b.Own] })
	for _, one := range all[:min(len(all), homeBooks)] {
		balance, err := b.Balance(ctx, books.BookQuestion{Book: one.ID.String()}, nil)
		if err != nil {
			return shown, err
		}
		shown = append(shown, homeBook{ListedBook: one, Balance: balance})
	}
	return shown, nil
}
