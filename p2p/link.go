package p2p

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"golang.org/x/sync/semaphore"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

const (
	framePush    frameKind = 32
	frameDone    frameKind = 33
	frameRefused frameKind = 34
)

// linkWindow is the maximum number of unacknowledged entries on a link.
const linkWindow = 256

// link pushes entries to a configured peer: this node's own, and those of others that are below the
// network's hop limit. Each connection starts from the peer's frontier, so no entry is lost for
// good.
type link struct {
	n       *Network
	to      peer.AddrInfo
	notSent atomic.Uint64

	mu        sync.Mutex
	connected bool
	sent      uint64
	failed    error
	next      time.Time
	theirs    map[ledger.Origin]uint64 // per log, the number of entries the peer has or need not be sent
}

func newLink(n *Network, to peer.AddrInfo) *link {
	return &link{n: n, to: to, theirs: map[ledger.Origin]uint64{}}
}

func (l *link) status() netstatus.LinkInfo {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := netstatus.LinkInfo{ID: l.to.ID, Connected: l.connected, Sent: l.sent, NotSent: l.notSent.Load(), NextTry: l.next}
	if l.failed != nil {
		s.LastError = oneLine(l.failed)
	}
	for _, row := range l.n.store.Held().Frontier {
		if size := row.Size(); size > l.theirs[row.Origin] {
			s.Pending += size - l.theirs[row.Origin]
		}
	}
	return s
}

// run keeps the link up, reconnecting with exponential backoff.
func (l *link) run(ctx context.Context) {
	l.n.host.Peerstore().AddAddrs(l.to.ID, l.to.Addrs, peerstore.PermanentAddrTTL)
	wait := retryMin
	for {
		began := time.Now()
		err := l.push(ctx)
		if ctx.Err() != nil {
			return
		}
		if time.Since(began) > retryMax {
			wait = retryMin // it was up for a while
		}
		pause := wait/2 + rand.N(wait)
		l.mu.Lock()
		level := slog.LevelDebug
		if !isDialBackoff(err) {
			if l.connected || l.failed == nil { // the link was up, or this is the first attempt
				level = slog.LevelWarn
			}
			l.failed = err
		}
		l.connected, l.next = false, time.Now().Add(pause)
		l.mu.Unlock()
		l.n.log.Log(ctx, level, "link is down; retrying", "peer", l.to.ID, "error", oneLine(err), "next", pause)
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		wait = min(2*wait, retryMax)
	}
}

// push connects and pushes entries until an error occurs or ctx is done.
func (l *link) push(ctx context.Context) (err error) {
	n := l.n
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	connecting, cancel := context.WithTimeout(ctx, ioTimeout)
	err = n.host.Connect(connecting, l.to)
	cancel()
	if err != nil {
		return err
	}
	if err := n.checkCompatible(ctx, l.to.ID); err != nil {
		return err
	}
	if err := l.ask(ctx); err != nil {
		return err
	}
	s, err := n.host.NewStream(ctx, l.to.ID, LinkProtocolID)
	if err != nil {
		return err
	}
	unhook := context.AfterFunc(ctx, func() { _ = s.Reset() })
	defer unhook()
	l.mu.Lock()
	l.connected, l.next = true, time.Time{}
	pushed := maps.Clone(l.theirs)
	l.mu.Unlock()

	p := &linkConn{link: l, framer: newFramer(s), s: s, pushed: pushed,
		window: make(chan store.Ref, linkWindow), ended: make(chan error, 1)}
	var reading sync.WaitGroup
	defer reading.Wait()
	defer func() { _ = s.Reset() }() // unblocks the reader
	reading.Go(func() { p.ended <- p.readAnswers() })
	return p.follow(ctx)
}

// linkConn is the sending side of a connected link.
type linkConn struct {
	*link
	*framer
	s      network.Stream
	pushed map[ledger.Origin]uint64 // per log, the number of entries pushed or skipped
	window chan store.Ref           // unacknowledged entries
	ended  chan error               // receives the reader's error
}

// follow pushes pending entries, and again after each change to the ledger.
func (p *linkConn) follow(ctx context.Context) error {
	changed, unwatch := p.n.store.Watch()
	defer unwatch()
	for {
		for e, err := range p.due(ctx) {
			if err == nil {
				err = p.pushEntry(ctx, e)
			}
			if err != nil {
				return err
			}
		}
		if err := p.flush(); err != nil {
			return err
		}
		select {
		case <-changed:
		case err := <-p.ended:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// pushEntry pushes an entry once the window has room. It skips entries at the hop limit.
func (p *linkConn) pushEntry(ctx context.Context, e *store.Stored) error {
	if !p.n.mayForward(e) {
		p.notSent.Add(1)
		p.markHeld(e.Ref(), false)
		return nil
	}
	select {
	case p.window <- e.Ref():
	case err := <-p.ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
	_ = p.s.SetWriteDeadline(time.Now().Add(ioTimeout))
	return p.write(framePush, e.Append([]byte{byte(e.Hops + 1)}))
}

// mayForward reports whether an entry may be pushed over a link: it is known to be below the hop
// limit, or it was imported. An imported entry is pushed with a hop count of 1. The peer treats
// that count as unknown, because a true count of 1 can only come from the entry's origin.
func (n *Network) mayForward(e *store.Stored) bool {
	return e.Hops < uint32(n.genesis.MaxHops) && (e.Hops == 0 || e.HopsKnown(n.own))
}

// ask fetches the peer's frontier.
func (l *link) ask(ctx context.Context) (err error) {
	n := l.n
	s, err := n.open(ctx, l.to.ID)
	if err != nil {
		return err
	}
	defer func() { s.close(err) }()
	mine := n.view()
	own := mine.have()
	_, f, err := s.frontier(&own, mine)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.theirs)
	for i := range f {
		l.theirs[f[i].Origin] = f[i].Size()
	}
	return nil
}

// due yields the verified entries that have not been pushed yet, in canonical order, and marks them
// as pushed.
func (p *linkConn) due(ctx context.Context) iter.Seq2[*store.Stored, error] {
	m := p.n.store.NewMerge()
	for _, log := range p.n.store.Logs() {
		size := min(log.Verified, log.Undisputed, p.n.withheld.limit(log.Origin))
		if from := p.pushed[log.Origin]; from < size {
			p.pushed[log.Origin] = size
			m.Add(log.Origin, from, size)
		}
	}
	return m.All(ctx)
}

// readAnswers processes acknowledgements until an error occurs.
func (p *linkConn) readAnswers() error {
	for {
		kind, body, err := p.read()
		if err != nil {
			return err
		}
		var ref store.Ref
		select {
		case ref = <-p.window:
		default:
			return fmt.Errorf("%w: unsolicited acknowledgement", errFrame)
		}
		switch kind {
		case frameDone:
			p.markHeld(ref, true)
		case frameRefused:
			p.markHeld(ref, false) // do not resend; the peer can fetch it by sync
			p.mu.Lock()
			p.failed = fmt.Errorf("entry %v: %w", ref, remoteError(body))
			p.mu.Unlock()
		default:
			return unexpected(kind)
		}
	}
}

// markHeld records that the peer has an entry or need not be sent it.
func (l *link) markHeld(ref store.Ref, sent bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if sent {
		l.sent++
	}
	l.theirs[ref.Origin] = max(l.theirs[ref.Origin], ref.Seq+1)
}

// servedLink is the receiving side of a link.
type servedLink struct {
	*framer
	n      *Network
	s      network.Stream
	from   peer.ID
	pushes chan push           // pushes awaiting a reply, in order
	room   *semaphore.Weighted // limits the bytes in flight
}

// push is a received entry that is awaiting its reply.
type push struct {
	bytes int
	done  chan error // buffered; receives one value, nil if the entry is durable
}

// serveLink handles one stream of the link protocol.
func (n *Network) serveLink(s network.Stream) {
	leave, ok := n.enter(s)
	if !ok {
		return
	}
	defer leave()
	l := &servedLink{framer: newFramer(s), n: n, s: s, from: s.Conn().RemotePeer(),
		pushes: make(chan push, linkWindow), room: semaphore.NewWeighted(linkBytes)}
	var answering sync.WaitGroup
	defer answering.Wait()
	defer close(l.pushes)
	answering.Go(l.answer)
	for {
		kind, body, err := l.read()
		if err != nil {
			if !errors.Is(err, io.EOF) {
				_ = s.Reset()
			}
			return
		}
		if err := l.take(kind, body); err != nil {
			_ = s.Reset()
			n.drop(l.from, err)
			return
		}
	}
}

// take passes a pushed entry to the intake. It returns an error only for invalid data, which honest
// nodes never push.
func (l *servedLink) take(kind frameKind, body []byte) error {
	hops, raw, err := parsePush(kind, body)
	if err != nil {
		return err
	}
	in, p := l.n.intake, push{bytes: len(raw), done: make(chan error, 1)}
	_ = l.room.Acquire(context.Background(), int64(p.bytes)) // answer releases every push, even at shutdown
	excess, err := in.admit(l.from, len(raw))
	if l.n.incompatible(l.from) {
		err = errors.New(upgradeYours)
	}
	if err != nil {
		p.done <- err
		l.pushes <- p
		return nil
	}
	e, err := ledger.DecodeEntry(slices.Clone(raw))
	if err != nil {
		return err
	}
	a := &arrival{run: []*ledger.Entry{e}, from: l.from, route: store.ByLink, hops: []uint8{hops}, counts: &l.n.received.links,
		answer: func(err error) { p.done <- err }, excess: excess}
	switch outcome, err := in.prepare(a); outcome {
	case outcomeInvalid:
		return err
	case outcomeTaken:
		in.submit(l.n.ctx, a)
	case outcomeHeld, outcomeRefused:
		p.done <- err
	}
	l.pushes <- p
	return nil
}

// parsePush parses a push frame into the hop count and the encoded entry. raw is valid until the
// next frame is read.
func parsePush(kind frameKind, body []byte) (hops uint8, raw []byte, err error) {
	if kind != framePush || len(body) < 2 || body[0] < 1 || body[0] > ledger.MaxHops {
		return 0, nil, fmt.Errorf("%w on a link", errFrame)
	}
	return body[0], body[1:], nil
}

// answer replies to pushes in order. If the peer stops reading, it still waits for the pending
// pushes to finish.
func (l *servedLink) answer() {
	broken := false
	for p := range l.pushes {
		var refusal error
		select {
		case refusal = <-p.done:
		case <-l.n.ctx.Done():
			refusal = l.n.ctx.Err()
		}
		l.room.Release(int64(p.bytes))
		if broken {
			continue
		}
		_ = l.s.SetWriteDeadline(time.Now().Add(ioTimeout))
		var err error
		if refusal == nil {
			err = l.write(frameDone, nil)
		} else {
			err = l.write(frameRefused, []byte(refusal.Error()))
		}
		if err == nil && len(l.pushes) == 0 {
			err = l.flush()
		}
		if err != nil {
			broken = true
			_ = l.s.Reset()
		}
	}
}
