package node

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/files"
	"pyvnode/node/client"
	"pyvnode/node/core"
	"pyvnode/node/core/identity"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// hinderedNetwork is a real network that reports its node as paused or behind on request.
type hinderedNetwork struct {
	core.Network
	paused atomic.Bool
	behind atomic.Bool
}

func (n *hinderedNetwork) join(ctx context.Context, o p2p.Options) (_ core.Network, err error) {
	n.Network, err = p2p.New(ctx, o)
	return n, err
}

func (n *hinderedNetwork) MaySign() error {
	if n.paused.Load() {
		return &netstatus.NotReadyError{State: netstatus.SigningBehind}
	}
	return n.Network.MaySign()
}

func (n *hinderedNetwork) Overview() netstatus.Overview {
	o := n.Network.Overview()
	if n.behind.Load() {
		o.Missing++
	}
	return o
}

func TestPausedOrBehindNodeTransfersNoFile(t *testing.T) {
	parties := fileParties(t, 3, 0)
	owner, hindered, other := parties[0], parties[1], parties[2]
	first := owner.add("first", "B")
	hindered.awaitState(first, files.Here)

	for _, hindrance := range []*atomic.Bool{&hindered.network.paused, &hindered.network.behind} {
		hindrance.Store(true)
		hindered.awaitStatus(owner.host.Streams, first, http.StatusServiceUnavailable)

		// The hindered node has had time to fetch a file once another has fetched a later one.
		id := owner.add("second", "B")
		hindered.awaitState(id, files.Waiting)
		other.awaitState(owner.add("third", "C"), files.Here)
		hindered.awaitState(id, files.Waiting)

		hindrance.Store(false)
		hindered.awaitState(id, files.Here)
		hindered.awaitStatus(owner.host.Streams, first, http.StatusOK)
	}
}

// A recipient that is no party now has left the network, or was never in it.
func TestRecipientOutsideTheNetworkGetsNoFile(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, party := parties[0], parties[1]
	outsider, err := p2p.NewClientHost()
	must(t, err)
	defer outsider.Close()
	key, err := ledger.ParseOrigin(outsider.ID().String())
	must(t, err)

	to := []ledger.Origin{key, party.host.Own}
	if to[0].String() > to[1].String() {
		to[0], to[1] = to[1], to[0]
	}
	object := append(notary.Header{Owner: owner.host.Own, Name: "a"}.Line(), "order"...)
	add := notary.Statement{Action: notary.Add, SHA256: sha256.Sum256(object), Size: int64(len(object)), To: to}
	owner.put(add.Sign(owner.key))
	id := add.FileID().String()
	must(t, os.MkdirAll(filepath.Join(owner.o.Data, files.OwnDir), 0o700))
	must(t, os.WriteFile(filepath.Join(owner.o.Data, files.OwnDir, id), object, 0o600))

	party.awaitState(id, files.Here)
	if status := owner.request(outsider, id); status != http.StatusNotFound {
		t.Errorf("the outsider gets the status %d", status)
	}
}

// addDraft returns a record by which a party of package ledgertest shares a file, and the file's ID.
func addDraft(t *testing.T, g *ledger.Genesis, party, content string, to ledger.Origin) (*ledger.Draft, string) {
	t.Helper()
	add := notary.Statement{Action: notary.Add, SHA256: sha256.Sum256([]byte(content)), Size: 1, To: []ledger.Origin{to}}
	payload, err := document.Payload(notary.Kind, add.Sign(ledgertest.Key(party)))
	must(t, err)
	header, err := record.NewHeader(time.Now(), rand.Reader)
	must(t, err)
	draft, err := livecount.DraftAs(t.Context(), g, header, notary.Kind, payload, nil, 1)
	must(t, err)
	return draft, add.FileID().String()
}

func TestOnlyTheConfirmedBranchOfAForkHasFiles(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	dir := shortTemp(t)
	key, _, err := identity.Create(dir, rand.Reader)
	must(t, err)
	recipient := ledger.OriginOf(key)
	doc := ledgertest.Cosigned(ledgertest.Doc("bob", "carol"))
	doc.Members = []ledger.Origin{recipient, ledgertest.Origin("bob"), ledgertest.Origin("carol"), ledgertest.Origin("mallory")}
	g := ledgertest.Genesis(t, doc)
	_, err = DataDir(dir).Join(ctx, g)
	must(t, err)
	r, _ := running(t, RunOptions{Options: Options{Data: dir}})
	p := &fileParty{Running: r, t: t}
	entries := r.host.Reader.Store()

	// The branch that arrives first is not the one that the cosigners confirm.
	draft, lost := addDraft(t, g, "mallory", "lost", recipient)
	first := ledgertest.NewNetwork(t, g).PutDraft("mallory", draft)
	_, err = entries.Ingest(ctx, first)
	must(t, err)

	cosigned := ledgertest.NewNetwork(t, g)
	draft, confirmed := addDraft(t, g, "mallory", "confirmed", recipient)
	branch := cosigned.PutDraft("mallory", draft)
	cosigned.Put("bob", "mallory")
	cosigned.Put("carol", "mallory")
	draft, honest := addDraft(t, g, "bob", "honest", recipient)
	cosigned.PutDraft("bob", draft)
	for range 2 { // a quorum must also have seen that a quorum cites the entries
		cosigned.Put("carol", "bob")
		cosigned.Put("bob", "carol")
	}

	evidence, err := proof.Fork(g, first, branch)
	must(t, err)
	_, err = entries.AddEvidence(ctx, evidence)
	must(t, err)
	_, err = entries.IngestDisputed(ctx, cosigned.Entries...)
	must(t, err)

	p.awaitState(honest, files.Waiting)
	p.awaitFile(confirmed, "the file's owner is frozen", func(f *client.File) bool { return f.Owner.CutOff })
	if f, err := p.service().Show(ctx, files.Ref{ID: lost}, nil); err == nil {
		t.Errorf("the unconfirmed branch has the file %+v", f)
	}
}
