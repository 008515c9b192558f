package files

import (
	"context"
	"fmt"
	"slices"

	lru "github.com/hashicorp/golang-lru/v2"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// cachedStatements covers the documents that are on their way at one time. Each is looked up several times.
const cachedStatements = 4096

// historyReader reads the histories of files in a chain of networks.
type historyReader struct {
	reader  *records.Reader
	decoded *lru.Cache[logindex.Match, *statement] // without their claims and IDs
}

func newHistoryReader(r *records.Reader) *historyReader {
	decoded, _ := lru.New[logindex.Match, *statement](cachedStatements) // only a size below 1 fails
	return &historyReader{r, decoded}
}

// read returns the history of a file.
func (r *historyReader) read(ctx context.Context, v *logindex.View, id ledger.Hash) (h history, err error) {
	inOrder := func(a, b claim) int { return v.Compare(a.Match, b.Match) }
	firsts, err := r.readClaims(ctx, v, firstsPrefix(id), false)
	if err != nil {
		return h, err
	}
	isSimple := true
	for _, c := range slices.SortedFunc(slices.Values(firsts), inOrder) {
		if c.action == hasMore {
			isSimple = false
		} else if !h.has(c.party, c.action) {
			h.claims = append(h.claims, c)
		}
	}

	if !isSimple {
		decisions, err := r.readClaims(ctx, v, decisionsPrefix(id), true)
		if err != nil {
			return h, err
		}
		h.claims = append(h.claims, decisions...)
		slices.SortFunc(h.claims, inOrder)
	}

	i := slices.IndexFunc(h.claims, func(c claim) bool { return c.action == notary.Add || c.action == notary.Put })
	if i < 0 {
		return h, nil
	}
	if h.add, err = r.readStatement(ctx, h.claims[i], id); err != nil || isSimple {
		return h, err
	}
	err = r.readShares(ctx, v, &h)
	return h, err
}

// readClaims returns each log's first claim of each action under a prefix. With fromEnd, it returns the last, and
// also the last confirmed one.
func (r *historyReader) readClaims(ctx context.Context, v *logindex.View, prefix string, fromEnd bool) (all []claim, err error) {
	rows := logindex.Forward(prefix)
	if fromEnd {
		rows = logindex.Backward(prefix)
	}
	var lastLog string
	err = v.Walk(ctx, rows, func(at logindex.Row, rest *logindex.Span) error {
		confirmed, err := v.IsConfirmed(ctx, at.Match)
		if confirmed || (v.MayBeConfirmed(at.Match) && at.Log != lastLog) {
			all = append(all, claim{at.Match, notary.Action(at.Prefix[len(prefix):]), r.partyOf(ctx, at.Match), confirmed})
			lastLog = at.Log
		}
		if confirmed || (lastLog == at.Log && !fromEnd) {
			rest.Skip(at.Log)
		}
		return err
	})
	return all, err
}

// partyOf returns the key that an entry's writer has in the current network.
func (r *historyReader) partyOf(ctx context.Context, at logindex.Match) ledger.Origin {
	return r.reader.CurrentKey(ctx, at.In.Genesis().Network(), at.Origin)
}

// readShares sets h.shares.
func (r *historyReader) readShares(ctx context.Context, v *logindex.View, h *history) error {
	own, _ := r.reader.Own()
	var pending []*statement
	read := map[string]int{}
	err := v.Walk(ctx, logindex.Forward(sharesPrefix(h.add.id)), func(at logindex.Row, rest *logindex.Span) error {
		if read[at.Log]++; read[at.Log] == maxShares {
			rest.Skip(at.Log)
		}
		confirmed, err := v.IsConfirmed(ctx, at.Match)
		isOwn := at.Origin == own && v.MayBeConfirmed(at.Match)
		if err != nil || (!confirmed && !isOwn) {
			return err
		}
		s, err := r.readStatement(ctx, claim{at.Match, notary.Share, r.partyOf(ctx, at.Match), confirmed}, h.add.id)
		pending = append(pending, s)
		return err
	})

	// A recipient that one share adds can share the file in turn.
	for err == nil {
		i := slices.IndexFunc(pending, func(s *statement) bool { return h.concerns(s.party) })
		if i < 0 {
			break
		}
		h.shares = append(h.shares, pending[i])
		pending = slices.Delete(pending, i, i+1)
	}
	return err
}

// readStatement returns a claim about a file with its contents.
func (r *historyReader) readStatement(ctx context.Context, c claim, id ledger.Hash) (_ *statement, err error) {
	decoded, isCached := r.decoded.Get(c.Match)
	if !isCached {
		if decoded, err = r.decode(ctx, c.Match); err != nil {
			return nil, err
		}
		r.decoded.Add(c.Match, decoded)
	}

	s := *decoded
	s.claim = c
	s.id = id
	return &s, nil
}

func (r *historyReader) decode(ctx context.Context, at logindex.Match) (*statement, error) {
	e, err := at.Read(ctx)
	if err != nil {
		return nil, fmt.Errorf("read entry %v: %w", at, err)
	}
	s := &statement{network: e.Header.Network, place: records.PlaceOf(e), time: ledger.EntryTime(&e.Header)}
	if s.Statement, err = notary.Decode(e); err != nil {
		return nil, err
	}
	s.IDs = nil // A share can have hundreds.
	for _, key := range s.To {
		s.recipients = append(s.recipients, r.reader.CurrentKey(ctx, s.network, key))
	}
	return s, nil
}
