package explorer

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/compare"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/services/recount"
)

// checkedCopy is the result of checking an uploaded copy, and comparing it with this node's ledger.
type checkedCopy struct {
	Report  *audit.Report
	Verdict *health.Verdict
	Ballots []comparedBallot
	Books   []comparedBook

	OtherNetwork  bool     // the copy belongs to a different network
	Superseded    bool     // it ends before the latest change of parties
	Conflicts     []string // the writers whose entries in it contradict those here
	LacksEvidence bool     // this node has evidence that the copy has not
	Lacks         uint64   // entries that only this node has
	Extra         uint64   // entries that only the copy has

	Took  bool // entries missing here were imported
	Taken int  // entries
}

// localMatch says how a recounted ballot or book compares with this node's.
type localMatch struct {
	Known bool // this node holds it too
	Same  bool // and has the same result
}

type comparedBallot struct {
	ballots.Recounted
	localMatch
}

type comparedBook struct {
	books.Recounted
	localMatch
}

// checkCopy audits and recounts an entry file, as "audit --recount" does.
func (h *Handlers) checkCopy(ctx context.Context, path string, p problem.Progress) (*checkedCopy, error) {
	options := audit.Options{Workers: 1, Progress: func(now audit.Progress) {
		p.Tell(problem.Work{What: "checking", Unit: "entries", Done: now.Done, Total: now.Total})
	}}
	report, err := compare.Audit(ctx, path, compare.Auditing{Logger: h.Log, Options: options})
	if err != nil {
		return nil, err
	}

	signed := !report.Network.IsZero()
	known := report.Network == h.Reader().InNetwork(ctx, report.Network).Genesis().Network()
	found := &checkedCopy{Report: report, OtherNetwork: signed && !known}
	checks := health.Checks{Report: report, Acknowledged: h.acknowledgements(), KnownNetwork: known}

	if signed && report.Clean() && !health.CheckedNothing(report) {
		recounted, err := h.recountCopy(ctx, path, found, p)
		if err != nil {
			return nil, err
		}
		checks.Recount = recounted.Summary()
		checks.Compared = known
	}

	found.Verdict = health.Judge(checks)
	return found, nil
}

// recountCopy recounts an undamaged entry file, and adds its differences from this node to found.
func (h *Handlers) recountCopy(ctx context.Context, path string, found *checkedCopy, p problem.Progress) (_ *recount.Report, err error) {
	r, err := intake.OpenEntries(ctx, path, store.DirOptions{Options: store.Options{Logger: h.Log}, Frugal: true}, nil, nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()

	recounted, err := recount.Run(ctx, r.Reader, path, p)
	if err != nil {
		return nil, err
	}
	for _, b := range recounted.Ballots {
		found.Ballots = append(found.Ballots, comparedBallot{b, h.matchBallot(ctx, b)})
	}
	for _, b := range recounted.Books {
		found.Books = append(found.Books, comparedBook{b, h.matchBook(ctx, b)})
	}

	if found.OtherNetwork {
		return recounted, nil
	}
	return recounted, found.compareEntries(ctx, r.Reader, h.Reader().InNetwork(ctx, found.Report.Network))
}

// compareEntries finds what no audit of one copy can: that it is stale, or was rewritten as a whole.
func (c *checkedCopy) compareEntries(ctx context.Context, copied, ours *records.Reader) error {
	diff, err := compare.Compare(ctx, c.Report.Network, copied.Side(), ours.Side(), 0)
	if err != nil {
		return fmt.Errorf("compare the copy with this node's ledger: %w", err)
	}

	c.Superseded = !ours.Ended().IsZero()
	c.Lacks = diff.A.Lacks
	c.Extra = diff.B.Lacks
	c.LacksEvidence = slices.ContainsFunc(diff.Logs, func(l compare.LogComparison) bool {
		return l.FrozenA == nil && l.FrozenB != nil
	})
	for _, l := range diff.Logs {
		if l.Verdict == compare.Forked {
			c.Conflicts = append(c.Conflicts, c.Report.Parties.Of(l.Origin))
		}
	}
	return nil
}

func (h *Handlers) matchBallot(ctx context.Context, b ballots.Recounted) localMatch {
	here, q := h.ElectionsFor(nil), ballots.BallotQuestion{Ballot: b.ID.String()}
	own, err := here.Tally(ctx, ballots.TallyQuestion{BallotQuestion: q}, nil)
	if err != nil {
		return localMatch{}
	}
	if !b.IsMeeting {
		return localMatch{Known: true, Same: own.Digest == b.Digest}
	}

	summary, err := ballots.SummaryOf(ctx, here, q, nil)
	return localMatch{Known: true, Same: err == nil && summary.Digest == b.Digest}
}

func (h *Handlers) matchBook(ctx context.Context, b books.Recounted) localMatch {
	// A copy that lacks the earlier networks has only the book's newest part.
	joined := b.Balance.Forward != nil && b.Balance.Forward.Joined
	own, err := h.BooksFor(nil).Balance(ctx, books.BookQuestion{Book: b.ID.String(), Unjoined: !joined}, nil)
	if err != nil {
		return localMatch{}
	}
	return localMatch{Known: true, Same: reflect.DeepEqual(own.Balances, b.Balance.Balances)}
}
