package disclosure

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/p2p"
)

// startService returns a party's service, which serves its envelopes on loopback.
func startService(t *testing.T, party string) *Service {
	t.Helper()
	key := ledgertest.Key(party)
	reader, err := NewReader(t.TempDir(), key)
	nodetest.Must(t, err)
	identity, err := crypto.UnmarshalEd25519PrivateKey(key)
	nodetest.Must(t, err)
	h, err := libp2p.New(libp2p.Identity(identity), libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"),
		libp2p.DisableRelay(), libp2p.DisableMetrics())
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, h.Close()) })

	s := &Service{Reader: reader, Host: h}
	h.SetStreamHandler(p2p.DisclosureProtocolID, s.serve)
	return s
}

func connect(t *testing.T, from, to *Service) {
	t.Helper()
	nodetest.Must(t, from.Host.Connect(t.Context(), peer.AddrInfo{ID: to.Host.ID(), Addrs: to.Host.Addrs()}))
}

// openVault creates a vault in a service's data directory.
func openVault(t *testing.T, s *Service) *vault.Vault {
	t.Helper()
	key, err := vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), s.Reader.data)
	nodetest.Must(t, err)
	nodetest.Must(t, vault.Create(t.Context(), s.Reader.data, ledger.Hash{1}, key))
	v, err := vault.Open(t.Context(), s.Reader.data, ledger.Hash{1}, key)
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, v.Close()) })
	return v
}

// sealInvoice seals an invoice for an approver, and returns its commitment.
func sealInvoice(t *testing.T, v *vault.Vault, approver *Service, content string) ledger.Hash {
	t.Helper()
	e := vault.NewFile(ledger.Hash{2}.String(), "invoice.pdf", []byte(content))
	nodetest.Must(t, v.PutFile(t.Context(), e, []byte(content)))
	nodetest.Must(t, Seal(v, e, approver.Reader.own))
	return e.Reveal(v.Network()).Commit
}

func wantNoEnvelope(t *testing.T, s *Service, commit ledger.Hash) {
	t.Helper()
	if _, _, err := s.Reader.File(commit); !errors.Is(err, vault.ErrNoFile) {
		t.Errorf("reading the envelope: got %v, want ErrNoFile", err)
	}
}

func TestEnvelopeIsSentOnlyToItsApprover(t *testing.T) {
	t.Parallel()
	treasurer, approver := startService(t, "treasurer"), startService(t, "approver")
	otherApprover, stranger := startService(t, "other approver"), startService(t, "stranger")
	v := openVault(t, treasurer)
	commit := sealInvoice(t, v, approver, "two pumps")
	sealInvoice(t, v, otherApprover, "a tent")

	// A fetch would fail on decryption even if the envelope were sent, so count the bytes instead.
	for name, s := range map[string]*Service{"another approver": otherApprover, "a stranger": stranger} {
		connect(t, s, treasurer)
		stream, err := s.Host.NewStream(t.Context(), treasurer.Host.ID(), p2p.DisclosureProtocolID)
		nodetest.Must(t, err)
		_, _ = stream.Write(commit[:]) // the treasurer may have closed the stream already
		if got, _ := io.ReadAll(stream); len(got) > 0 {
			t.Errorf("%s received %d bytes", name, len(got))
		}
	}

	connect(t, approver, treasurer)
	size, err := approver.fetch(t.Context(), treasurer.Reader.own, commit)
	nodetest.Must(t, err)
	if _, content, err := approver.Reader.File(commit); err != nil || string(content) != "two pumps" {
		t.Errorf("the approver reads %q, %v; want the invoice", content, err)
	}
	stored, err := os.ReadFile(pathOf(approver.Reader.data, approver.Reader.own, commit))
	nodetest.Must(t, err)
	if int64(len(stored)) != size {
		t.Errorf("fetch reported %d bytes, and stored %d", size, len(stored))
	}
	if bytes.Contains(stored, []byte("two pumps")) {
		t.Error("the invoice is stored unencrypted")
	}
}

func TestFetchStoresNoInvalidEnvelope(t *testing.T) {
	t.Parallel()
	treasurer, approver := startService(t, "treasurer"), startService(t, "approver")
	connect(t, approver, treasurer)
	v := openVault(t, treasurer)
	source := func(commit ledger.Hash) string { return pathOf(treasurer.Reader.data, approver.Reader.own, commit) }
	// The invoice spans several of age's chunks, so damage at its end leaves the revelation readable.
	commit := sealInvoice(t, v, approver, strings.Repeat("two pumps ", 30_000))
	valid, err := os.ReadFile(source(commit))
	nodetest.Must(t, err)
	other, err := os.ReadFile(source(sealInvoice(t, v, approver, "a yacht")))
	nodetest.Must(t, err)
	damaged := bytes.Clone(valid)
	damaged[len(damaged)-1] ^= 1

	for name, envelope := range map[string][]byte{
		"empty":              nil,
		"truncated":          valid[:len(valid)-1],
		"damaged":            damaged,
		"another commitment": other,
	} {
		t.Run(name, func(t *testing.T) {
			nodetest.Must(t, store(source(commit), envelope))
			if _, err := approver.fetch(t.Context(), treasurer.Reader.own, commit); err == nil {
				t.Error("fetch accepted the envelope")
			}
			wantNoEnvelope(t, approver, commit)
		})
	}
}

func TestPruneRemovesOnlyOldEnvelopesOfAnsweredProposals(t *testing.T) {
	t.Parallel()
	const content = "envelope"
	s := &Service{Reader: &Reader{data: t.TempDir()}}
	cases := []struct {
		age           time.Duration
		waiting, kept bool
	}{
		{age: keepFor - time.Hour, kept: true},
		{age: keepFor + time.Hour, waiting: true, kept: true},
		{age: keepFor + time.Hour},
	}
	path := func(i int) string { return pathOf(s.Reader.data, ledgertest.Origin("approver"), ledger.Hash{byte(i)}) }
	waiting := map[string]bool{}
	for i, c := range cases {
		written := time.Now().Add(-c.age)
		nodetest.Must(t, store(path(i), []byte(content)))
		nodetest.Must(t, os.Chtimes(path(i), written, written))
		waiting[filepath.Base(path(i))] = c.waiting
	}

	stored, err := s.prune(waiting)
	if want := int64(2 * len(content)); err != nil || stored != want {
		t.Errorf("prune returned %d, %v; want %d bytes", stored, err, want)
	}
	for i, c := range cases {
		if kept := durable.Exists(path(i)); kept != c.kept {
			t.Errorf("age %v, waiting %v: kept = %v, want %v", c.age, c.waiting, kept, c.kept)
		}
	}
}
