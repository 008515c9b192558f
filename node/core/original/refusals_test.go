package original

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// TestRefusals: what original servers bring and is refused is told, once each, over restarts, until
// it is taken. What their clients bring is told to them alone.
func TestRefusals(t *testing.T) {
	t.Parallel()
	p := newParty(t, 1)
	l := p.ledger()
	must(t, durable.MkdirAll(p.dir))
	open := func() {
		var err error
		l.not, err = openRefusals(p.dir, slog.New(slog.DiscardHandler))
		must(t, err)
	}
	open()
	register := ledgertest.Fresh(t, ledgertest.Texts("Action", "register", "ballot", strings.Repeat("ab", 32), "nuuid", "v1"))
	plain := ledgertest.Fresh(t, ledgertest.Texts("nuuid", "v1", "buuid", "b", "vprim", "Yes", "ndob", "0000/00/00", "name", "#17"))
	by := legacy.WithRequester(t.Context(), legacy.Requester{From: netip.MustParseAddr("192.0.2.7")})
	put := func(ctx context.Context, packed []byte, hops uint32) string {
		t.Helper()
		err := l.Put(ctx, "vote", packed, hops)
		if err == nil {
			return ""
		}
		var refused *legacy.RefusedError
		if !errors.As(err, &refused) && !errors.As(err, new(*record.Error)) {
			t.Fatal(err)
		}
		return err.Error()
	}
	if why := put(by, register, 0); !strings.Contains(why, "officer") {
		t.Fatalf("a client registers a voter: %q", why)
	}
	if told := l.not.summary(); told != nil {
		t.Fatalf("what a client was told is told again: %+v", told)
	}
	for range 3 {
		put(by, register, 1)
	}
	put(legacy.WithRequester(t.Context(), legacy.Requester{From: netip.MustParseAddr("192.0.2.8"), Server: true}), register, 0)
	put(by, []byte("no record"), 1)
	if why := put(by, plain, 1); why != "" {
		t.Fatalf("a vote that says nothing of the voter is refused: %s", why)
	}
	open()
	told := l.not.summary()
	if told == nil || told.Total != 3 || len(told.Last) != 3 || told.Last[2].Times != 3 || !strings.Contains(told.Last[2].Why, "officer") {
		t.Fatalf("after a restart %+v is told", told)
	}
	if lines := told.Lines(); len(lines) != 3 || !strings.Contains(lines[2], "1 record of kind vote from the original server at 192.0.2.7") {
		t.Fatalf("in words: %q", lines)
	}

	// It comes from elsewhere, so nobody waits for it any more.
	_, err := p.WriteOne(t.Context(), records.Input{Kind: "vote", Text: register})
	must(t, err)
	if err := l.Put(by, "vote", register, 1); !errors.Is(err, legacy.ErrDuplicate) {
		t.Fatalf("a record that is held: %v", err)
	}
	if told := l.not.summary(); told.Total != 2 {
		t.Fatalf("then %+v is told", told)
	}
}

// TestRefusalsBounded: whoever sends ever new records fills neither memory nor the disk.
func TestRefusalsBounded(t *testing.T) {
	t.Parallel()
	r := &refusals{file: t.TempDir() + "/refused.json", log: slog.New(slog.DiscardHandler)}
	by := legacy.WithRequester(t.Context(), legacy.Requester{Server: true})
	for i := range health.MaxNotTaken + 5 {
		r.note(by, strings.Repeat("k", i+1), uuid.UUID{}, nil, 0, &legacy.RefusedError{Reason: strings.Repeat("w", 2*maxWhy)})
	}
	if told := r.summary(); told.Total != health.MaxNotTaken+5 || len(told.Last) != health.MaxNotTaken {
		t.Fatalf("%d of %d are told", len(told.Last), told.Total)
	}
	if lines := r.summary().Lines(); !strings.Contains(lines[len(lines)-1], "5 records before") {
		t.Fatal(lines[len(lines)-1])
	}
}
