package p2p

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// session is the client side of a sync stream.
type session struct {
	*framer
	s        network.Stream
	patience *waitBudget // nil unless the session holds a pull turn
	until    time.Time   // overall deadline; zero for none
}

// waitBudget limits how long a peer may stall during its turn. The budget is [pullPatience], or
// [crowdPatience] while other peers are waiting, and is replenished by pullPatience for every
// [pullPace] bytes received. Only time spent waiting for the peer counts, not local processing.
type waitBudget struct {
	turns       *turns
	waited, all time.Duration
}

// deadline returns the time by which the peer must respond.
func (p *waitBudget) deadline(now time.Time) time.Time {
	most := pullPatience
	if p.turns.crowded() {
		most = crowdPatience
	}
	return now.Add(most - p.waited)
}

// record accounts for received bytes and the time spent waiting for them.
func (p *waitBudget) record(bytes int, waited time.Duration) {
	if p != nil {
		p.waited = max(0, p.waited+waited-pullPatience*time.Duration(bytes)/pullPace)
		p.all += waited
	}
}

func (n *Network) open(ctx context.Context, id peer.ID) (*session, error) {
	if n.compatibilityOf(id) != noNode { // for noNode, NewStream reports the error
		if err := n.checkCompatible(ctx, id); err != nil {
			return nil, err
		}
	}
	s, err := n.host.NewStream(network.WithNoDial(ctx, "neighbours are connected"), id, syncProtocols...)
	if err != nil {
		return nil, err
	}
	return newSession(s), nil
}

func newSession(stream network.Stream) *session {
	s := &session{s: stream}
	s.framer = newFramer(meteredStream{stream, s})
	return s
}

// meteredStream charges each read to a session's [waitBudget]. Charging whole frames would give up on
// a slow link in the middle of a large one.
type meteredStream struct {
	network.Stream
	session *session
}

func (m meteredStream) Read(p []byte) (int, error) {
	patience := m.session.patience
	if patience == nil {
		return m.Stream.Read(p)
	}

	begin := time.Now()
	_ = m.SetReadDeadline(patience.deadline(begin))
	n, err := m.Stream.Read(p)
	patience.record(n, time.Since(begin))
	return n, err
}

// close ends the session. If err is not nil, it resets the stream so that the peer can stop too.
func (s *session) close(err error) {
	if err != nil {
		_ = s.s.Reset()
		return
	}
	_ = s.s.Close()
}

// ask sends a request and returns the first frame of the response.
func (s *session) ask(kind frameKind, body []byte) (frameKind, []byte, error) {
	_ = s.s.SetDeadline(time.Now().Add(ioTimeout))
	if err := s.send(kind, body); err != nil {
		return 0, nil, err
	}
	return s.answer()
}

// answer reads the next frame. An error frame is returned as an error.
func (s *session) answer() (frameKind, []byte, error) {
	deadline := time.Now().Add(ioTimeout)
	if !s.until.IsZero() && s.until.Before(deadline) {
		deadline = s.until
	}
	_ = s.s.SetDeadline(deadline)
	kind, body, err := s.read()
	var late interface{ Timeout() bool }
	if s.patience != nil && errors.As(err, &late) && late.Timeout() {
		err = fmt.Errorf("the peer responds too slowly while others wait; will retry later: %w", err)
	}
	if err == nil && kind == frameError {
		err = remoteError(body)
	}
	return kind, body, err
}

func unexpected(kind frameKind) error { return fmt.Errorf("%w: unexpected kind %d", errFrame, kind) }

// haveResponse describes a peer's frontier: just the digest if it matches, all rows if there are
// few, or an outline.
type haveResponse struct {
	have
	rows    ledger.Frontier
	outline []chunk
}

// have exchanges digests and, if they differ, returns the peer's rows or outline.
func (s *session) have(own *have, known ledger.Frontier) (a haveResponse, err error) {
	kind, body, err := s.ask(frameHave, own.append(nil))
	if err != nil {
		return a, err
	}
	if kind != frameHave {
		return a, unexpected(kind)
	}
	if a.have, err = parseHave(body); err != nil {
		return a, err
	}
	if a.network != own.network {
		return a, fmt.Errorf("%w: %s", store.ErrOtherNetwork, a.network.Short())
	}
	if a.digest == own.digest {
		return a, nil
	}
	if kind, body, err = s.answer(); err != nil {
		return a, err
	}
	if kind == frameOutline {
		a.outline, err = s.readOutline(body)
		return a, err
	}
	list, changes, _, err := s.readRows(kind, body, cachedRows)
	if err != nil {
		return a, err
	}
	a.rows = ledger.Frontier(list)
	if changes {
		a.rows = merge(known, list)
	}
	if err := a.rows.Check(); err != nil {
		return a, fmt.Errorf("%w: %w", errFrame, err)
	}
	if a.rows.Digest(own.network) != a.digest {
		return a, fmt.Errorf("%w: rows do not match the digest", errFrame)
	}
	return a, nil
}

// readRows reads a response of up to most rows, given its first frame.
func (s *session) readRows(kind frameKind, body []byte, most int) (list []ledger.Row, changes, cut bool, err error) {
	size := 0
	for first := true; ; first = false {
		if kind != frameRows {
			return nil, false, false, unexpected(kind)
		}
		r, err := parseRows(body)
		if err != nil {
			return nil, false, false, err
		}
		if first {
			changes = r.changes
		}
		// Only a list of changes has tombstones, and only the last frame may be empty or truncated.
		inconsistent := r.changes != changes || (r.gone && !changes)
		unterminated := !r.last && (len(r.rows) == 0 || r.cut)
		if inconsistent || unterminated {
			return nil, false, false, fmt.Errorf("%w: inconsistent or unterminated rows", errFrame)
		}
		list = append(list, r.rows...)
		if size += len(body); len(list) > most || size > most*rowBytes {
			return nil, false, false, fmt.Errorf("%w: frontier exceeds %d rows or %d bytes", errFrame, most, most*rowBytes)
		}
		if r.last {
			return list, changes, r.cut, nil
		}
		if kind, body, err = s.answer(); err != nil {
			return nil, false, false, err
		}
	}
}

func (s *session) readOutline(body []byte) (all []chunk, err error) {
	kind := frameOutline
	for {
		if kind != frameOutline {
			return nil, unexpected(kind)
		}
		chunks, last, err := parseOutline(body)
		if err != nil {
			return nil, err
		}
		all = append(all, chunks...)
		if len(all) > maxChunks {
			return nil, fmt.Errorf("%w: outline exceeds %d chunks", errFrame, maxChunks)
		}
		if last {
			break
		}
		if kind, body, err = s.answer(); err != nil {
			return nil, err
		}
	}
	if (all[0].from != ledger.Origin{}) {
		return nil, fmt.Errorf("%w: outline lacks its first chunk", errFrame)
	}
	for i := range all[1:] {
		if all[i].from.Compare(all[i+1].from) >= 0 {
			return nil, fmt.Errorf("%w: outline out of order", errFrame)
		}
	}
	return all, nil
}

// page requests the rows in ranges. It returns the rows received, the ranges they cover and the
// remaining ranges.
func (s *session) page(ranges []originRange) (rows ledger.Frontier, asked, left []originRange, err error) {
	asked, left = ranges[:min(len(ranges), maxRanges)], ranges[min(len(ranges), maxRanges):]
	kind, body, err := s.ask(frameRows, appendRanges(nil, asked))
	if err != nil {
		return nil, nil, nil, err
	}
	list, _, cut, err := s.readRows(kind, body, pageRows)
	if err != nil {
		return nil, nil, nil, err
	}
	rows = list
	if err := rows.Check(); err != nil {
		return nil, nil, nil, fmt.Errorf("%w: %w", errFrame, err)
	}
	at := 0 // index of the current range
	for i := range rows {
		for at < len(asked) && !asked[at].holds(rows[i].Origin) {
			at++
		}
		if at == len(asked) {
			return nil, nil, nil, fmt.Errorf("%w: unsolicited rows", errFrame)
		}
	}
	if !cut {
		return rows, asked, left, nil
	}
	if len(rows) == 0 {
		return nil, nil, nil, fmt.Errorf("%w: inconsistent or unterminated rows", errFrame)
	}
	// The rest begins after the last row.
	cutAt := after(rows[len(rows)-1].Origin)
	rest := slices.Clone(asked[at:])
	asked = slices.Clone(asked[:at+1])
	if asked[at].before = cutAt; rest[0].before == cutAt {
		rest = rest[1:]
	} else {
		rest[0].from = cutAt
	}
	return rows, asked, append(rest, left...), nil
}

// frontier returns the peer's complete frontier, requesting only rows that differ from mine, which
// may be nil. It accepts up to [clientRows] rows and is meant for audits and configured peers.
func (s *session) frontier(own *have, mine *view) (have, ledger.Frontier, error) {
	if mine == nil {
		mine = &view{Held: new(store.Held), network: own.network}
	}
	a, err := s.have(own, nil)
	switch {
	case err != nil:
		return have{}, nil, err
	case a.digest == own.digest:
		return a.have, mine.Frontier, nil
	case a.outline == nil:
		return a.have, a.rows, nil
	}
	var all ledger.Frontier
	from := ledger.Origin{}
	for left := mine.differing(a.outline); len(left) > 0 && len(all) <= clientRows; {
		if from != left[0].from {
			all = append(all, mine.rows(originRange{from, left[0].from})...)
		}
		rows, asked, rest, err := s.page(left)
		if err != nil {
			return have{}, nil, err
		}
		for i, r := range asked {
			if i > 0 && asked[i-1].before != r.from {
				all = append(all, mine.rows(originRange{asked[i-1].before, r.from})...)
			}
			for len(rows) > 0 && r.holds(rows[0].Origin) {
				all, rows = append(all, rows[0]), rows[1:]
			}
		}
		from, left = asked[len(asked)-1].before, rest
		if (from == ledger.Origin{}) {
			return a.have, all, nil
		}
	}
	if len(all) > clientRows {
		return have{}, nil, fmt.Errorf("%w: more than %d frontier rows", errFrame, clientRows)
	}
	return a.have, append(all, mine.rows(originRange{from: from})...), nil
}

// after returns the successor of o in sort order.
func after(o ledger.Origin) ledger.Origin {
	for i := len(o) - 1; i >= 0; i-- {
		if o[i]++; o[i] != 0 {
			break
		}
	}
	return o
}

// statement requests the signed header of an entry. It returns nil if the peer has no such entry.
func (s *session) statement(o ledger.Origin, seq uint64) (*ledger.Entry, error) {
	p := entryRef{origin: o, seq: seq}
	kind, body, err := s.ask(frameStatement, p.append(nil))
	switch {
	case err != nil:
		return nil, err
	case kind == frameNone:
		return nil, nil
	case kind != frameStatement:
		return nil, unexpected(kind)
	}
	e, err := parseStatement(body)
	if err != nil {
		return nil, err
	}
	if e.Header.Origin != o || (seq != newest && e.Header.Seq != seq) {
		return nil, fmt.Errorf("%w: wrong statement in response", errFrame)
	}
	return e, nil
}
