package nodetest

import (
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/admission"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// Party is a test node: an on-disk ledger with its reader, importer and writer.
type Party struct {
	*records.Reader
	*intake.Importer
	*intake.Writer
	S     *store.Store
	Dir   string
	Own   ledger.Origin
	Close func() error // idempotent
}

func (p *Party) Genesis() *ledger.Genesis { return p.S.Genesis() }

var networks atomic.Uint64

// NewNode creates a network in which only this node may write.
func NewNode(t testing.TB) *Party {
	t.Helper()
	doc := ledgertest.Doc("alice")
	doc.PrivateKinds = []string{"voter"}
	doc.Nonce = binary.BigEndian.AppendUint64(make([]byte, 8), networks.Add(1))
	return Opened(t, ledgertest.Genesis(t, doc), store.Options{Key: ledgertest.Key("alice")})
}

// Opened creates and opens an empty ledger.
func Opened(t testing.TB, g *ledger.Genesis, o store.Options) *Party {
	t.Helper()
	p := &Party{Dir: t.TempDir(), Own: ledgertest.Origin("alice")}
	Must(t, store.CreateDir(t.Context(), p.Dir, g))
	d, _, err := store.OpenDir(t.Context(), p.Dir, store.DirOptions{Options: o})
	Must(t, err)
	p.S, p.Close = d.Store, sync.OnceValue(d.Close)
	p.Reader, p.Importer = records.NewReader(p.S, &p.Own), intake.NewImporter(p.S)
	p.Writer = admission.NewWriter(g, intake.SubmitTo(p.S.Submit), authority.Operator())
	t.Cleanup(func() { Must(t, p.Close()) })
	return p
}

func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Reason returns the reason code that the front ends report for err, or "" if err is nil.
func Reason(err error) string {
	if err == nil {
		return ""
	}
	return explain.Error(err).Reason
}

func InputReason(err error) records.InputReason {
	if e, ok := errors.AsType[*records.InputError](err); ok {
		return e.Reason
	}
	return ""
}
