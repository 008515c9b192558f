package earlier

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"testing"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

var testNetwork = ledger.Hash{1}

// exportFunc is a [Ledger].
type exportFunc func(io.Writer) error

func (f exportFunc) ExportEntries(_ context.Context, w io.Writer, _ func(uint64)) (uint64, error) {
	return 0, f(w)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startService(t *testing.T, l Ledger) *Service {
	t.Helper()
	h, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableRelay(), libp2p.DisableMetrics())
	must(t, err)

	s := Start(Options{
		Host:       h,
		Ledgers:    map[ledger.Hash]Ledger{testNetwork: l},
		MayFetch:   func(peer.ID, ledger.Hash) bool { return true },
		Neighbours: h.Network().Peers,
		Log:        slog.New(slog.DiscardHandler),
	})
	t.Cleanup(func() {
		s.Close()
		must(t, h.Close())
	})
	return s
}

func TestDownloadAcrossConnections(t *testing.T) {
	t.Parallel()
	const perConnection = 1<<20 + 7
	file := make([]byte, 24<<20) // more than a stream buffers
	_, _ = rand.NewChaCha8([32]byte{}).Read(file)

	client := startService(t, nil)
	server := startService(t, exportFunc(func(w io.Writer) error {
		_, err := io.Copy(w, io.LimitReader(bytes.NewReader(file), int64(len(file)))) // in many writes
		return err
	})).o.Host
	connect := func() { must(t, client.o.Host.Connect(t.Context(), *host.InfoFromHost(server))) }
	connect()

	var got bytes.Buffer
	must(t, client.Fetch(t.Context(), testNetwork, func(_ context.Context, in io.Reader) error {
		for range maxResumes + 1 {
			if _, err := io.CopyN(&got, in, perConnection); err != nil {
				return err
			}
			must(t, client.o.Host.Network().ClosePeer(server.ID()))
			connect()
		}
		_, err := io.Copy(&got, in)
		return err
	}))
	if !bytes.Equal(got.Bytes(), file) {
		t.Errorf("the %d bytes received differ from the %d sent", got.Len(), len(file))
	}
}

func TestDownloadEndsIfResumingMakesNoProgress(t *testing.T) {
	t.Parallel()
	received := make(chan struct{})
	client := startService(t, nil)
	server := startService(t, exportFunc(func(w io.Writer) error {
		_, err := w.Write([]byte("start"))
		<-received
		return errors.Join(err, errors.New("damaged"))
	})).o.Host
	must(t, client.o.Host.Connect(t.Context(), *host.InfoFromHost(server)))

	err := client.Fetch(t.Context(), testNetwork, func(_ context.Context, in io.Reader) error {
		close(received)
		_, err := io.ReadAll(in)
		return err
	})
	if !errors.Is(err, errTooSlow) {
		t.Errorf("got %v, want %v", err, errTooSlow)
	}
}
