package datadir

import (
	"crypto/rand"
	"math"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/p2p/netstatus"
)

// partyRig is a stopped party with three entries. Its partner bob has one.
type partyRig struct {
	rebuildRig
	own ledger.Origin
	// logs[n] is the party's log after n entries.
	logs   []*ledger.Log
	bobLog *ledger.Log
}

func newPartyRig(t *testing.T) *partyRig {
	r := &partyRig{rebuildRig: rebuildRig{T: t, Options: Options{Data: filepath.Join(t.TempDir(), "data"), Frugal: true}}}
	key, _, err := identity.Create(r.Data, rand.Reader)
	r.must(err)
	r.signer.Key = key
	r.own = ledger.OriginOf(key)

	doc := ledgertest.Doc("bob")
	doc.Members = append(doc.Members, r.own)
	r.genesis = ledgertest.Genesis(t, doc)
	r.must(store.CreateDir(t.Context(), r.Data, r.genesis))

	r.logs = []*ledger.Log{{Origin: r.own}}
	r.bobLog = &ledger.Log{Origin: ledgertest.Origin("bob")}
	r.withLedger(func(l *Ledger) {
		for seq := range 3 {
			e := r.sign(seq, seq)
			_, err := l.Store().Ingest(t.Context(), e)
			r.must(err)

			log := r.logs[seq].Clone()
			log.Advance(e)
			r.logs = append(r.logs, log)
		}
	})
	r.bobWrites()
	return r
}

// sign signs a record as the party's entry at a position.
func (r *partyRig) sign(seq, number int) *ledger.Entry {
	e, err := r.logs[seq].Sign(r.genesis, r.signer.Key, ledgertest.Draft(r, r.genesis, "vote", number), nil, 0, nil)
	r.must(err)
	return e
}

func (r *partyRig) bobWrites(seen ...ledger.Citation) {
	e := ledgertest.Sign(r, r.genesis, "bob", r.bobLog, 50+int(r.bobLog.Size()), seen...)
	r.bobLog.Advance(e)
	r.withLedger(func(l *Ledger) {
		_, err := l.Store().Ingest(r.Context(), e)
		r.must(err)
	})
}

// findRival records another entry at a position, as a running node does before it restarts.
func (r *partyRig) findRival(seq int) *ledger.Entry {
	rival := r.sign(seq, 100)
	r.must(health.UpdateRestoreState(r.Data, func(s *health.RestoreState) {
		s.Rival = health.RivalOf(rival)
		s.Replaced = true
	}))
	return rival
}

// wantEntries opens the ledger, and checks the number of the party's entries, and of the dropped ones.
func (r *partyRig) wantEntries(own, dropped uint64) {
	r.Helper()
	r.withLedger(func(l *Ledger) {
		var uncovered uint64
		remains := salvage.Remains{Sources: RemainsIn(r.Data), Warn: r.must}
		r.must(salvage.EachUncovered(r.Context(), l.Store(), remains, map[ledger.Hash]bool{}, func(*ledger.Entry) error {
			uncovered++
			return nil
		}))

		held := l.Store().Held()
		if held.Undisputed(r.own) != own || held.Entries != own+r.bobLog.Size() || uncovered != dropped {
			r.Errorf("the ledger has %v, and %d entries are dropped; want %d of its own and %d", held.Frontier, uncovered, own, dropped)
		}
	})
}

// wantStored checks the number of the party's entries, without letting the node set any aside.
func (r *partyRig) wantStored(own uint64) {
	r.Helper()
	l, err := OpenForReading(r.Context(), r.Options)
	r.must(err)
	if got := l.Store().Held().Undisputed(r.own); got != own {
		r.Errorf("the ledger has %d of the party's entries, want %d", got, own)
	}
	r.must(l.Close())
}

func TestContradictionIsRememberedUntilAllPartiesHaveAnswered(t *testing.T) {
	r := newPartyRig(t)
	rival := r.sign(1, 100)
	r.must(health.UpdateRestoreState(r.Data, func(s *health.RestoreState) { s.SetRival(health.RivalOf(rival)) }))

	r.wantEntries(3, 0)
	r.withLedger(func(l *Ledger) {
		if l.Rival == nil || l.Rival.Hash != rival.Hash {
			t.Errorf("the rival is %v", l.Rival)
		}
	})
}

func TestRivalCanBeGivenUp(t *testing.T) {
	r := newPartyRig(t)
	r.findRival(1)
	loss, err := ReviewLoss(t.Context(), r.Options, func(*Loss) error { return nil })
	r.must(err)

	state := health.ReadRestoreState(r.Data)
	if loss == nil || !loss.Shown || state.Rival != (health.Rival{}) || !Restored(r.Data) {
		t.Errorf("the loss is %+v, and the state %+v", loss, state)
	}
}

func TestReplacedEntriesAreSetAside(t *testing.T) {
	for seq, names := range []string{"entries 0 to 2", "entries 1 to 2", "entry 2 "} {
		t.Run(names, func(t *testing.T) {
			r := newPartyRig(t)
			rival := r.findRival(seq)
			r.wantEntries(uint64(seq), uint64(3-seq))

			r.rebuild() // it must not take the dropped entries back, although their place is still empty
			r.wantStored(uint64(seq))
			r.wantEntries(uint64(seq), uint64(3-seq))

			state := health.ReadRestoreState(r.Data)
			if !state.AwaitsRival() || !netstatus.MayLackOwnEntries(state.Pause()) || state.Signed.Entries != uint64(seq+1) {
				t.Errorf("the state is %+v", state)
			}
			report := state.Warnings()[0].Message
			if strings.Count(report, names) != 1 || !strings.Contains(report, "stolen key") {
				t.Errorf("the report is %q", report)
			}
			if left := setAsideLedgers(r.Data); len(left) > 0 {
				t.Errorf("the old files remain in %v", left)
			}

			r.withLedger(func(l *Ledger) {
				_, err := l.Store().Ingest(t.Context(), rival)
				r.must(err)
			})
			r.rebuild() // it must not take the dropped entries back
			r.wantEntries(uint64(seq+1), uint64(3-seq))
			if short := health.ReadRestoreState(r.Data).Signed; short.Entries > 0 {
				t.Errorf("the log is still short: %+v", short)
			}
		})
	}
}

func TestCitedEntriesAreNeverSetAside(t *testing.T) {
	r := newPartyRig(t)
	r.bobWrites(ledger.Citation{Origin: r.own, Seq: 1, Hash: r.logs[2].Head, Height: r.logs[2].Height})
	r.findRival(1)
	r.wantEntries(3, 0)
}

func TestSettingAsideIsRepeatedAfterAFullDisk(t *testing.T) {
	r := newPartyRig(t)
	r.findRival(1)
	r.MinFree = math.MaxInt64
	r.wantEntries(3, 0)

	r.MinFree = 0
	r.wantEntries(1, 2)
}

func TestShownEntryCanBeGivenUp(t *testing.T) {
	r := newPartyRig(t)
	r.withLedger(func(l *Ledger) { r.must(l.Store().NoteSigned(t.Context(), r.sign(3, 100))) })
	if !MayLackEntries(t.Context(), r.Options) {
		t.Fatal("a rebuild would not look for the entry")
	}

	loss, err := ReviewLoss(t.Context(), r.Options, func(*Loss) error { return nil })
	r.must(err)
	if loss == nil || loss.Missing != 1 || !loss.Shown {
		t.Fatalf("the loss is %+v", loss)
	}
	if MayLackEntries(t.Context(), r.Options) || !Restored(r.Data) {
		t.Errorf("the entry is still awaited, or the node is not paused: %+v", health.ReadRestoreState(r.Data))
	}
}

func TestAlarmedNodeDoesNotExpectOwnEntries(t *testing.T) {
	r := newPartyRig(t)
	r.must(health.UpdateRestoreState(r.Data, func(s *health.RestoreState) { s.BeginPause(netstatus.PauseCopied) }))
	if !ExpectsOwnEntries(r.Data, r.own) || health.ReadRestoreState(r.Data).Behind.IsZero() {
		t.Error("a copy does not expect its entries back, or does not report its rollback")
	}

	r.must(health.Foreign{Network: r.genesis.Network(), Origin: r.own}.Raise(r.Data))
	if ExpectsOwnEntries(r.Data, r.own) {
		t.Error("a thief's signatures would pass for the node's own")
	}
}
