package earlier

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/p2p"
)

// Limits of a download. A peer must send each minProgress bytes within idleTime and maxResumes, so it
// cannot hold a node for ever by trickling bytes or by resetting streams.
const (
	minProgress = 64 << 10 // bytes
	maxResumes  = 5
	resumePause = 250 * time.Millisecond // between attempts to reopen the stream
	// reconnectTime is how long to wait for a disconnected peer if there is another one to ask.
	reconnectTime = 20 * time.Second
)

var errTooSlow = errors.New("the peer sends too slowly")

// download reads a peer's response. If the stream breaks, it requests the rest on a new one, so that
// the reader keeps its state. A relay ends a visitor's connection long before a large ledger is through.
//
// It resumes only from the same peer, because two peers may export one ledger as different bytes.
type download struct {
	s      *Service
	ctx    context.Context
	peer   peer.ID
	wanted ledger.Hash

	stream network.Stream
	offset uint64 // bytes received
	err    error  // ends the download

	// The download last made minProgress at the offset mark. waited and resumes count from there.
	mark    uint64
	waited  time.Duration // spent in Read; a slow reader is not the peer's fault
	resumes int
}

// open requests the response from d.offset on. The stream is reset when d.ctx ends.
func (d *download) open() error {
	ctx := network.WithNoDial(d.ctx, "connected")
	stream, err := d.s.o.Host.NewStream(ctx, d.peer, p2p.EarlierProtocolID)
	if err != nil {
		return err
	}
	context.AfterFunc(d.ctx, func() { _ = stream.Reset() })
	d.stream = stream

	request := binary.BigEndian.AppendUint64(d.wanted[:], d.offset)
	_, err = idleStream{stream}.Write(request)
	return err
}

func (d *download) Read(b []byte) (n int, err error) {
	began := time.Now()
	deadline := began.Add(idleTime - d.waited)
	for n == 0 && len(b) > 0 && d.err == nil {
		_ = d.stream.SetReadDeadline(deadline) // if the stream is broken, the read fails too
		n, err = d.stream.Read(b)
		switch {
		case err == io.EOF:
			d.err = err
		case err != nil && n == 0: // otherwise the next read fails again
			d.err = d.resume(err, deadline)
		}
	}

	d.offset += uint64(n)
	d.waited += time.Since(began)
	if d.offset-d.mark >= minProgress {
		d.mark = d.offset
		d.waited = 0
		d.resumes = 0
	}
	return n, d.err
}

// resume replaces a stream that has failed with the error broken, or returns why the download ends.
func (d *download) resume(broken error, deadline time.Time) error {
	_ = d.stream.Reset()
	d.resumes++
	switch {
	case d.offset == 0, d.wanted == evidenceRequest: // evidence can change between two requests
		return broken
	case d.resumes > maxResumes, !time.Now().Before(deadline):
		return fmt.Errorf("%w: %w", errTooSlow, broken)
	}

	isOther := func(id peer.ID) bool { return id != d.peer }
	for began := time.Now(); ; {
		select {
		case <-time.After(resumePause):
		case <-d.ctx.Done():
			return context.Cause(d.ctx)
		}

		err := d.open()
		if err == nil {
			return nil
		}
		askAnother := time.Since(began) > reconnectTime && slices.ContainsFunc(d.s.o.Neighbours(), isOther)
		if askAnother || time.Now().After(deadline) {
			return fmt.Errorf("%w, and the peer has not reconnected: %w", broken, err)
		}
	}
}

// skipWriter drops the part of a response that the client already has.
type skipWriter struct {
	w        io.Writer
	skip     uint64    // bytes left to drop
	deadline time.Time // for dropping them; the client has given up by then
	skipped  func()    // called once no bytes are left to drop
}

func (s *skipWriter) Write(b []byte) (int, error) {
	dropped := int(min(s.skip, uint64(len(b))))
	s.skip -= uint64(dropped)
	if s.skip > 0 {
		if time.Now().After(s.deadline) {
			return 0, errors.New("skipping to the requested offset takes too long")
		}
		return dropped, nil
	}

	s.skipped()
	n, err := s.w.Write(b[dropped:])
	return dropped + n, err
}
