package disclosure

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/durable"
	ledgerstore "pyvnode/ledger/store"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

const (
	transferTime = 5 * time.Minute
	// A missing envelope is requested again after a delay that doubles between these bounds.
	firstRetry, lastRetry = time.Second, time.Minute
	// keepFor is how long an envelope is kept, unless its proposal still waits for an answer.
	keepFor = 30 * 24 * time.Hour
	// maxStored bounds the bytes that other parties can make a node fetch.
	maxStored = 2 << 30
)

// Service serves a node's envelopes to their approvers, and fetches those meant for the node.
type Service struct {
	Reader *Reader
	Host   host.Host
	Ledger *records.Reader
	Books  books.Reader
	Log    *slog.Logger

	idle   *ledgerstore.IdleMark // set while no proposal with details is waiting
	loaded bool                  // the books have been read
}

// Run runs the service until ctx is done.
func (s *Service) Run(ctx context.Context) {
	s.Host.SetStreamHandler(p2p.DisclosureProtocolID, s.serve)
	defer s.Host.RemoveStreamHandler(p2p.DisclosureProtocolID)
	changed, stop := s.Ledger.Watch()
	defer stop()
	s.idle = ledgerstore.NewIdleMark(s.Ledger.Store(), "proposals", book.Kind)
	for delay := firstRetry; ; {
		var retry <-chan time.Time
		if err := s.update(ctx); err != nil {
			s.Log.Debug("the details of a proposal have not been fetched", "error", err)
			retry, delay = time.After(delay), min(2*delay, lastRetry)
		} else {
			delay = firstRetry
		}
		select {
		case <-changed:
		case <-retry:
		case <-ctx.Done():
			return
		}
		select { // a busy ledger changes all the time
		case <-time.After(firstRetry):
		case <-ctx.Done():
			return
		}
	}
}

// serve sends the requested envelope if it is meant for the peer, and otherwise nothing.
func (s *Service) serve(stream network.Stream) {
	if err := s.send(stream); err != nil {
		_ = stream.Reset()
	}
}

func (s *Service) send(stream network.Stream) error {
	approver, err := ledger.ParseOrigin(stream.Conn().RemotePeer().String())
	if err != nil {
		return err
	}
	if !durable.Exists(filepath.Dir(pathOf(s.Reader.data, approver, ledger.Hash{}))) {
		return stream.Close() // strangers get no time
	}
	if err := stream.SetDeadline(time.Now().Add(transferTime)); err != nil {
		return err
	}
	var commit ledger.Hash
	if _, err := io.ReadFull(stream, commit[:]); err != nil {
		return err
	}
	f, err := os.Open(pathOf(s.Reader.data, approver, commit))
	if err != nil {
		return err
	}
	_, err = io.Copy(stream, f)
	return errors.Join(err, f.Close(), stream.Close())
}

// update fetches the envelopes of the proposals that wait for this node, and removes old ones.
func (s *Service) update(ctx context.Context) error {
	// Most networks have no books, and reading them takes a pass over the ledger.
	if s.Ledger.Store().Count(book.Kind) == 0 {
		return nil
	}
	inputs := s.idle.Inputs()
	idle := s.idle.Idle()
	if idle && !s.loaded {
		_, err := s.prune(nil)
		return err
	}
	if !idle {
		var err error
		if idle, err = s.booksBacked(ctx); err != nil {
			return err
		}
	}

	s.loaded = true
	all, err := s.Books.List(ctx, books.ListBooks{}, nil)
	if err != nil {
		return err
	}
	waiting, wanted := map[string]bool{}, map[ledger.Hash]ledger.Origin{}
	for _, b := range all {
		for _, p := range b.Proposals {
			for _, commit := range slices.Concat(p.Commits, p.Attached) {
				waiting[commit.String()] = waiting[commit.String()] || p.State == books.ProposalWaits
				idle = idle && p.State != books.ProposalWaits
				if b.Official && p.Yours && !durable.Exists(pathOf(s.Reader.data, s.Reader.own, commit)) {
					wanted[commit] = b.Writer
				}
			}
		}
	}
	s.idle.Set(inputs, idle)

	stored, failed := s.prune(waiting)
	for commit, writer := range wanted {
		if stored > maxStored {
			return errors.New("too many are stored already")
		}
		size, err := s.fetch(ctx, writer, commit)
		if stored += size; err != nil {
			failed = err
		}
	}
	return failed
}

// prune removes the envelopes that are no longer needed, and returns the size of the others.
func (s *Service) prune(waiting map[string]bool) (stored int64, err error) {
	files, err := durable.Glob(filepath.Join(s.Reader.data, Dir), "*/*")
	for _, file := range files {
		info, gone := os.Lstat(file)
		switch {
		case gone != nil:
		case !waiting[info.Name()] && time.Since(info.ModTime()) > keepFor:
			err = errors.Join(err, os.Remove(file))
		default:
			stored += info.Size()
		}
	}
	return stored, err
}

// fetch asks a book's writer for an envelope, stores it if it opens the commitment, and returns its
// size.
func (s *Service) fetch(ctx context.Context, writer ledger.Origin, commit ledger.Hash) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, transferTime)
	defer cancel()
	ctx = network.WithAllowLimitedConn(network.WithNoDial(ctx, "the network connects to peers"), "parties may be behind a relay")
	stream, err := s.Host.NewStream(ctx, writer.PeerID(), p2p.DisclosureProtocolID)
	if err != nil {
		return 0, err
	}
	context.AfterFunc(ctx, func() { _ = stream.Reset() }) // at the latest when fetch returns
	if _, err := stream.Write(commit[:]); err != nil {
		return 0, err
	}
	envelope, err := io.ReadAll(io.LimitReader(stream, maxEnvelope))
	if err != nil {
		return 0, err
	}
	_, rest, err := s.Reader.open(bytes.NewReader(envelope), commit)
	if err == nil {
		_, err = io.Copy(io.Discard, rest) // authenticates the rest
	}
	if err != nil {
		return 0, err
	}
	return int64(len(envelope)), store(pathOf(s.Reader.data, s.Reader.own, commit), envelope)
}
