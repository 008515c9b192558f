package p2p

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// serve handles one stream of the sync protocol.
func (n *Network) serve(s network.Stream) {
	leave, ok := n.enter(s)
	if !ok {
		return
	}
	defer leave()
	f := newFramer(s)
	id := s.Conn().RemotePeer()
	if err := s.Scope().SetService("sync"); err != nil {
		_ = s.Reset()
		return
	}
	a := &serverStream{n: n, s: s, framer: f, from: id}
	defer a.endPull()
	questions := n.limits.requests(id)
	for {
		_ = s.SetDeadline(time.Now().Add(ioTimeout))
		kind, body, err := f.read()
		if err == io.EOF {
			return
		}
		if err == nil {
			err = questions.WaitN(n.ctx, cost(kind, body))
		}
		if err == nil {
			_ = s.SetDeadline(time.Now().Add(ioTimeout))
			err = a.answer(kind, body)
		}
		if err != nil {
			n.log.Debug("a stream ended early", "peer", id, "error", err)
			why := err.Error()
			if errors.Is(err, errTooOld) {
				why = upgradeYours
			}
			refused := errors.Is(err, errFrame) || errors.Is(err, errBusy) || errors.Is(err, errTooOld)
			if refused && f.send(frameError, []byte(why)) == nil {
				_ = s.Close() // a reset would discard the error frame
			} else {
				_ = s.Reset()
			}
			if errors.Is(err, errFrame) {
				conns := n.host.Network().ConnsToPeer(id)
				n.ban(id, err)
				select {
				case <-time.After(closeDelay):
				case <-n.ctx.Done():
				}
				for _, c := range conns {
					_ = c.Close()
				}
			}
			return
		}
	}
}

// enter registers an inbound stream so that Close can reset it and wait for its handler. It refuses
// the stream if the node is closing or the peer has too many. leave closes the stream, which counts
// against the peer until this side has closed it, whatever the peer does.
func (n *Network) enter(s network.Stream) (leave func(), ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	id := s.Conn().RemotePeer()
	open, most := 0, peerStreams
	if s.Protocol() == LinkProtocolID {
		most = linkStreams
	}
	for _, c := range n.host.Network().ConnsToPeer(id) {
		for _, other := range c.GetStreams() {
			if sameService(other.Protocol(), s.Protocol()) && other.Stat().Direction == network.DirInbound {
				open++
			}
		}
	}
	known := n.known[id]
	tooManyStrangers := !known && n.streams >= allStreams
	if n.ctx.Err() != nil || open > most || n.banRemaining(id) > 0 || tooManyStrangers {
		_ = s.Reset()
		return nil, false
	}
	if !known {
		n.streams++
	}
	n.running.Add(1)
	stop := context.AfterFunc(n.ctx, func() { _ = s.Reset() })
	return func() {
		_ = s.Close()
		stop()
		if !known {
			n.mu.Lock()
			n.streams--
			n.mu.Unlock()
		}
		n.running.Done()
	}, true
}

// cost returns the token cost of a request, a rough upper bound on the work of serving it.
func cost(kind frameKind, body []byte) int {
	switch kind {
	case frameHave, frameEvidence:
		return 4
	case frameRows, framePull, frameAccuse:
		return 8
	case frameBranch:
		if q, err := parseBranchQuery(body); err == nil {
			return 1 + int(q.count)/16
		}
	}
	return 1
}

// serverStream is the server side of a sync stream.
type serverStream struct {
	*framer
	n    *Network
	s    network.Stream
	from peer.ID
	pull *servedPull // the pull request being received
}

func (a *serverStream) answer(kind frameKind, body []byte) error {
	switch kind {
	case frameFrom, frameRange, framePull:
		return a.answerPull(kind, body)
	}
	if a.pull != nil {
		return unexpected(kind)
	}
	n, f := a.n, a.framer
	switch kind {
	case frameHave:
		return n.answerHave(a, body)
	case frameRows:
		ranges, err := parseRanges(body)
		if err != nil {
			return err
		}
		return n.answerRows(f, ranges)
	case frameStatement:
		p, err := parseEntryRef(body)
		if err != nil {
			return err
		}
		return n.answerStatement(f, p)
	case frameBranch:
		q, err := parseBranchQuery(body)
		if err != nil {
			return err
		}
		return n.answerBranch(f, q)
	case frameEvidence:
		p, err := parseEntryRef(body)
		if err != nil {
			return err
		}
		return n.answerEvidence(f, p.origin)
	case frameAccuse:
		return n.answerAccuse(f, a.from, body)
	}
	return unexpected(kind)
}

func (n *Network) answerHave(a *serverStream, body []byte) error {
	f, from := a.framer, a.from
	theirs, err := parseHave(body)
	if err != nil {
		return err
	}
	if n.compatibilityOf(from) == tooOld {
		if err := n.checkCompatible(n.ctx, from); err != nil {
			return err
		}
	}
	n.noteNetwork(from, theirs.network)
	mine := n.view()
	if theirs.network == mine.network && theirs.intactSince > 0 { // the request of a link leaves it out
		n.headCheck.noteIntact(from, theirs.intactSince)
	}
	// The peer may not be registered as a neighbour yet, and its have message would then be lost.
	if n.neighbour(from) == nil {
		n.assignSlot(from, theirs.digest != mine.Digest)
	}
	n.history.note(mine)
	own, b, news := mine.have(), n.neighbour(from), false
	if b != nil && theirs.network == own.network {
		if theirs.digest == own.digest {
			n.backlog.note(from, new(want), theirs.entries)
		}
		b.hearRun(theirs.run, a.s.Conn())
		news = b.hear(&theirs)
		// If the digest matches none of this node's recent frontiers, this node asks for the rows
		// next.
		if held, ok := n.history.find(theirs.digest); ok {
			n.noteReport(from, FrontierReport{At: time.Now(), Frontier: held})
		}
		own = b.have(mine)
	}
	if err := f.write(frameHave, own.append(nil)); err != nil {
		return err
	}
	if theirs.network != own.network {
		return f.flush()
	}
	if news && theirs.digest != own.digest {
		b.kick()
	}
	if theirs.digest != own.digest {
		if err := n.writeHeld(f, mine, theirs.known); err != nil {
			return err
		}
	}
	return f.flush()
}

// writeHeld sends the local frontier: the changes since a frontier that the peer knows, all rows if
// there are few, or an outline.
func (n *Network) writeHeld(f *framer, mine *view, known *ledger.Hash) error {
	if known != nil {
		if changed, ok := n.history.changes(mine.Frontier, *known); ok && len(changed) <= fewRows {
			return f.writeRows(changed, true)
		}
	}
	if len(mine.Frontier) <= fewRows {
		return f.writeRows(mine.Frontier, false)
	}
	return f.writeOutline(mine.outline())
}

// answerRows sends the first page of rows in the ranges. A peer that does not read them pins only
// their encoded bytes.
func (n *Network) answerRows(f *framer, ranges []originRange) error {
	v := n.view()
	var list []ledger.Row
	cut := false
	for _, r := range ranges {
		rows := v.rows(r)
		if room := pageRows - len(list); len(rows) > room {
			rows, cut = rows[:room], true
		}
		if list = append(list, rows...); cut {
			break
		}
	}
	if err := f.writeAll(appendRows(nil, list, false, cut)); err != nil {
		return err
	}
	return f.flush()
}

func (n *Network) answerStatement(f *framer, p entryRef) error {
	if p.seq == newest {
		row, ok := n.store.Row(p.origin)
		size := min(row.Size(), n.withheld.limit(p.origin))
		if !ok || size == 0 {
			return f.send(frameNone, nil)
		}
		p.seq = size - 1
	}
	if n.withheld.hides(p.origin, p.seq) {
		return f.send(frameNone, nil)
	}

	e, err := n.store.Get(n.ctx, store.Ref{Origin: p.origin, Seq: p.seq})
	switch {
	case errors.Is(err, store.ErrNotFound):
		return f.send(frameNone, nil)
	case err != nil:
		return err
	}
	return f.send(frameStatement, appendStatement(nil, e.Entry))
}

// answerBranch sends an entry and its disputed predecessors, up to the requested count or the batch
// size.
func (n *Network) answerBranch(f *framer, q branchQuery) error {
	if n.withheld.hides(q.origin, q.seq) {
		return f.send(frameNone, nil)
	}

	ref, hash, bytes := store.Ref{Origin: q.origin, Seq: q.seq}, q.hash, 0
	for count := range q.count {
		e, err := n.store.Exact(n.ctx, ref, hash)
		if errors.Is(err, store.ErrNotFound) && count == 0 {
			return f.send(frameNone, nil)
		}
		if err != nil {
			return err // predecessors of a stored entry are always stored
		}
		if bytes += e.Len(); count > 0 && bytes > store.RangeBytes {
			break
		}
		if err := f.write(frameEntry, e.Append(nil)); err != nil {
			return err
		}
		before, ok := predecessor(e)
		if ref, hash = (store.Ref{Origin: before.Origin, Seq: before.Seq}), before.Hash; !ok || !n.store.Disputed(ref) {
			break
		}
	}
	return f.send(frameEnd, nil)
}
