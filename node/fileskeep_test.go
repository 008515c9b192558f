package node

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files"
	"pyvnode/node/client"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/nodetest"
)

func (p *fileParty) keep(id string) {
	p.t.Helper()
	_, err := p.service().Keep(p.t.Context(), files.KeepRequest{Ref: files.Ref{ID: id}}, nil)
	must(p.t, err)
}

// wantLocked checks that the node gives out neither a file's content nor its name.
func (p *fileParty) wantLocked(id string) {
	p.t.Helper()
	ctx, ref := p.t.Context(), files.Ref{ID: id}
	_, errOpen := p.service().Open(ctx, ref)
	_, errReceipt := p.service().Receipt(ctx, ref, nil)
	f, err := p.service().Show(ctx, ref, nil)
	if nodetest.Reason(errOpen) != "file-erased" || nodetest.Reason(errReceipt) != "file-erased" || err != nil || f.Name != "" {
		p.t.Fatalf("opening gives %v, its receipt %v, and showing %+v, %v", errOpen, errReceipt, f, err)
	}
}

func (p *fileParty) pending() (ids []string) {
	page, err := p.service().List(p.t.Context(), files.ListRequest{Pending: true}, nil)
	must(p.t, err)
	for _, f := range page.Rows {
		ids = append(ids, f.ID)
	}
	return ids
}

func saysErased(f *client.File) bool   { return !f.Recipients[0].Erased.IsZero() }
func saysReceived(f *client.File) bool { return !f.Recipients[0].Received.IsZero() }

func TestLaterOfKeptAndErasedCounts(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, recipient := parties[0], parties[1]
	id := owner.add("invoice", "B")
	owner.awaitFile(id, "the recipient says received", saysReceived)
	if _, err := recipient.service().Keep(t.Context(), files.KeepRequest{Ref: files.Ref{ID: id}}, nil); err == nil {
		t.Error("a file can be kept before anybody has asked")
	}

	owner.erase(id)
	recipient.awaitWarning("files-to-erase")
	recipient.keep(id)
	recipient.awaitState(id, files.Kept)
	recipient.wantContent(id, "invoice")
	isWarning := func(w health.Warning) bool { return w.Reason == "files-to-erase" }
	if recipient.pending() != nil || slices.ContainsFunc(recipient.Status().Warnings, isWarning) {
		t.Error("a file that is kept is still to erase")
	}
	owner.awaitFile(id, "the recipient says kept", func(f *client.File) bool { return !f.Recipients[0].Kept.IsZero() })

	recipient.erase(id)
	owner.awaitFile(id, "the recipient says erased", func(f *client.File) bool { return saysErased(f) && f.Recipients[0].Kept.IsZero() })
}

func TestStoringAnErasureAgainDoesNotUndoKept(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, recipient := parties[0], parties[1]
	id := owner.add("contract", "B")
	recipient.awaitState(id, files.Here)
	hash, err := ledger.ParseHash(id)
	must(t, err)
	stolen := (&notary.Statement{Action: notary.Erased, ID: hash}).Sign(owner.key)

	owner.put(stolen)
	recipient.awaitState(id, files.ToErase)
	owner.keep(id)
	owner.put(stolen)
	recipient.awaitState(owner.add("later", "B"), files.Here)
	recipient.awaitState(id, files.Here)
	owner.wantContent(id, "contract")

	owner.erase(id)
	recipient.awaitState(id, files.ToErase)
}

func TestRecipientWithoutBytesAnswersAnErasure(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, recipient := parties[0], parties[1]
	lost := owner.add("lost", "B")
	owner.awaitFile(lost, "the recipient says received", saysReceived)

	recipient.network.behind.Store(true)
	recipient.awaitStatus(owner.host.Streams, lost, 503)
	must(t, os.Remove(filepath.Join(recipient.o.Data, files.ReceivedDir, lost)))
	unfetched := owner.add("unfetched", "B")
	owner.erase(lost)
	owner.erase(unfetched)

	owner.awaitFile(unfetched, "the recipient says erased", saysErased)
	recipient.awaitState(lost, files.ToErase) // A backup may have it.
	if got := recipient.pending(); !slices.Equal(got, []string{lost}) {
		t.Errorf("the files to erase are %q", got)
	}
}

func TestErasureIsAnnouncedBeforeAcknowledgements(t *testing.T) {
	parties := fileParties(t, 2, 0)
	office, sender := parties[0], parties[1]
	mistake := office.add("mistake", "B")
	sender.awaitState(mistake, files.Here)

	office.network.paused.Store(true)
	var received []string
	for range 40 {
		received = append(received, sender.add("scan", "A"))
	}
	must(t, os.MkdirAll(filepath.Join(office.o.Data, files.ReceivedDir), 0o700))
	for _, id := range received {
		must(t, os.Link(filepath.Join(sender.o.Data, files.OwnDir, id), filepath.Join(office.o.Data, files.ReceivedDir, id)))
	}
	office.erase(mistake)
	office.network.paused.Store(false)

	sender.awaitFile(received[0], "the office says received", saysReceived)
	if f, err := sender.service().Show(t.Context(), files.Ref{ID: mistake}, nil); err != nil || f.Owner.Erased.IsZero() {
		t.Errorf("the erasure comes after an acknowledgement: %+v, %v", f, err)
	}
}

func TestOwnerAnnouncesAnErasureBeforeTheRecordIsConfirmed(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, recipient := parties[0], parties[1]
	must(t, recipient.Close())

	private := owner.store(client.Recorded, invoice(`"SECRET"`, "B"))[0]
	file := owner.add("mistake", "B")
	for _, id := range []string{private, file} {
		owner.awaitState(id, files.Unconfirmed)
		owner.erase(id)
		eventually(t, "the ledger has the erasure", func() bool {
			var statements strings.Builder
			_, err := owner.host.Reader.ExportLines(t.Context(), &statements, notary.Kind, func(uint64) {})
			must(t, err)
			return slices.ContainsFunc(strings.Split(statements.String(), "\n"), func(line string) bool {
				return strings.Contains(line, string(notary.Erased)) && strings.Contains(line, id)
			})
		})
	}
}

func TestUndeliveredFileIsALooseEndOfItsOwner(t *testing.T) {
	parties := fileParties(t, 3, 0)
	owner, recipient, other := parties[0], parties[1], parties[2]
	looseEnds := func() []change.Unfinished {
		work, err := other.files.Unfinished(t.Context(), change.LooseEnd)
		must(t, err)
		return work
	}

	recipient.network.behind.Store(true)
	id := owner.add("order", "B")
	eventually(t, "a party that gets no copy lists it", func() bool {
		work := looseEnds()
		return len(work) == 1 && work[0].Party == owner.host.Own && strings.Contains(work[0].Text, id[:8])
	})
	recipient.network.behind.Store(false)
	eventually(t, "it is delivered", func() bool { return looseEnds() == nil })
}
