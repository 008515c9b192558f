package files

import (
	"context"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// The index has these rows for each file that a verified statement is about.
//
//	/f/ID ACTION PLACE       a statement of which only a party's first counts, because anybody can store it again
//	/d/ID ACTION PLACE       a decision to erase or keep that is bound to its record, of which the last counts
//	/s/LOG/HEIGHT ID PLACE   every undisputed statement, in the order of its log
//	/q/ID PLACE              every disputed statement

func firstsPrefix(id ledger.Hash) string    { return "/f/" + string(id[:]) }
func decisionsPrefix(id ledger.Hash) string { return "/d/" + string(id[:]) }

func newsPrefix(network ledger.Hash, writer ledger.Origin) string {
	return fmt.Sprintf("/s/%s/%x/", network.Short(), writer[:])
}

const disputedPrefix = "/q/"

var statementScope = logindex.Scope{Kind: notary.Kind}

// layoutFor returns the layout of a node's index. Its summaries depend on the node's network and key.
func layoutFor(network ledger.Hash, own ledger.Origin) logindex.Layout {
	return logindex.Layout{
		Name:    "index of files",
		Dir:     IndexDir,
		Version: fmt.Sprintf("v1-%s-%x", network.Short(), own[:6]),
		Derives: true,
		Rows: func(g *ledger.Genesis, e *ledger.Entry, rows *logindex.Rows) error {
			if g.Names(e.Header.Origin) || e.Header.Origin == own { // anybody can write to an open network
				addRows(e, rows)
			}
			return nil
		},
	}
}

func addRows(e *ledger.Entry, rows *logindex.Rows) {
	s := notary.Of(e)
	if s == nil {
		return
	}
	for _, id := range s.FileIDs() {
		if s.IDs != nil && s.Action != notary.Received {
			rows.Add(decisionsPrefix(id) + string(s.Action))
		} else {
			rows.Add(firstsPrefix(id) + string(s.Action))
		}

		if rows.IsDisputed {
			rows.Add(disputedPrefix + id.String())
		} else {
			rows.Add(fmt.Sprintf("%s%016x%v", newsPrefix(e.Header.Network, e.Header.Origin), e.Header.Height, id))
		}
	}
}

// claim locates a statement about a file. It is confirmed, or can still be.
type claim struct {
	logindex.Match
	action    notary.Action
	party     ledger.Origin // the writer's key in the current network
	confirmed bool
}

// statement is the claim that adds a file, with its contents.
type statement struct {
	*notary.Statement
	claim
	id         ledger.Hash // of the file
	network    ledger.Hash
	place      records.Place
	time       time.Time       // by the writer's clock
	recipients []ledger.Origin // the keys that To has in the current network
}

// concerns reports whether a party is the owner or a recipient of the file.
func (s *statement) concerns(party ledger.Origin) bool {
	return s.party == party || slices.Contains(s.recipients, party)
}

// history is what the ledger says about one file.
type history struct {
	add    *statement // nil if there is none
	claims []claim    // oldest first
}

// readHistory returns the history of a file in the chain that r reads.
func readHistory(ctx context.Context, r *records.Reader, v *logindex.View, id ledger.Hash) (h history, err error) {
	collect := func(prefix string, rows logindex.Span, wantsConfirmed bool) (all []claim, err error) {
		var lastLog string
		err = v.Walk(ctx, rows, func(at logindex.Row, rest *logindex.Span) error {
			confirmed, err := v.IsConfirmed(ctx, at.Match)
			if confirmed || (v.MayBeConfirmed(at.Match) && at.Log != lastLog) {
				party := r.CurrentKey(ctx, at.In.Genesis().Network(), at.Origin)
				all = append(all, claim{at.Match, notary.Action(at.Prefix[len(prefix):]), party, confirmed})
				lastLog = at.Log
			}
			if confirmed || (lastLog == at.Log && !wantsConfirmed) {
				rest.Skip(at.Log)
			}
			return err
		})
		return all, err
	}
	inOrder := func(a, b claim) int { return v.Compare(a.Match, b.Match) }

	firsts, err := collect(firstsPrefix(id), logindex.Forward(firstsPrefix(id)), false)
	if err != nil || firsts == nil {
		return h, err
	}
	for _, c := range slices.SortedFunc(slices.Values(firsts), inOrder) {
		if !h.has(c.party, c.action) {
			h.claims = append(h.claims, c)
		}
	}

	decisions, err := collect(decisionsPrefix(id), logindex.Backward(decisionsPrefix(id)), true)
	if err != nil {
		return h, err
	}
	h.claims = append(h.claims, decisions...)
	slices.SortFunc(h.claims, inOrder)

	if i := slices.IndexFunc(h.claims, func(c claim) bool { return c.action == notary.Add }); i >= 0 {
		h.add, err = readStatement(ctx, r, h.claims[i], id)
	}
	return h, err
}

func readStatement(ctx context.Context, r *records.Reader, c claim, id ledger.Hash) (*statement, error) {
	e, err := c.Read(ctx)
	if err != nil {
		return nil, fmt.Errorf("read entry %v: %w", c.Match, err)
	}
	s := &statement{
		claim:   c,
		id:      id,
		network: e.Header.Network,
		place:   records.PlaceOf(e),
		time:    ledger.EntryTime(&e.Header),
	}
	if s.Statement, err = notary.Decode(e); err != nil {
		return nil, err
	}
	for _, key := range s.To {
		s.recipients = append(s.recipients, r.CurrentKey(ctx, s.network, key))
	}
	return s, nil
}

// has reports whether a party has made a claim, which may be unconfirmed.
func (h history) has(party ledger.Origin, action notary.Action) bool {
	return slices.ContainsFunc(h.claims, func(c claim) bool { return c.party == party && c.action == action })
}

// last returns a party's last claim with one of some actions, or the zero value.
func (h history) last(party ledger.Origin, onlyConfirmed bool, actions ...notary.Action) claim {
	for _, c := range slices.Backward(h.claims) {
		if c.party == party && slices.Contains(actions, c.action) && (c.confirmed || !onlyConfirmed) {
			return c
		}
	}
	return claim{}
}

// decision returns the later of a party's claims to have erased and to keep the file. It may be unconfirmed.
func (h history) decision(party ledger.Origin) notary.Action {
	return h.last(party, false, notary.Erased, notary.Kept).action
}

// confirmedDecision is like [history.decision], for the confirmed claims.
func (h history) confirmedDecision(party ledger.Origin) claim {
	return h.last(party, true, notary.Erased, notary.Kept)
}

// isWithdrawn reports whether the owner's erasure of a recorded file is confirmed.
func (h history) isWithdrawn() bool { return h.confirmedDecision(h.add.party).action == notary.Erased }

// isOffered reports whether the owner lets the file be fetched. An erasure suspends that even before it is
// confirmed, because a node that has just synced counts the confirmations later.
func (h history) isOffered() bool {
	return h.add != nil && h.add.confirmed && !h.isWithdrawn() && h.decision(h.add.party) != notary.Erased
}
