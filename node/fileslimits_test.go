package node

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/p2p/netstatus"
)

// emptyPromises records files for a recipient, without having their bytes, and returns their IDs.
func (p *fileParty) emptyPromises(count int, size int64, to *fileParty) (ids []string) {
	p.t.Helper()
	var all []records.ToMake
	for i := range count {
		add := notary.Statement{Action: notary.Add, SHA256: sha256.Sum256(fmt.Append(nil, i)), Size: size, To: []ledger.Origin{to.host.Own}}
		payload, err := document.Payload(notary.Kind, add.Sign(p.key))
		must(p.t, err)
		all = append(all, records.ToMake{Kind: notary.Kind, Payload: payload})
		ids = append(ids, add.FileID().String())
	}

	ctx := p.t.Context()
	summary, err := p.host.Writer.Write(ctx, records.MakeAll(ctx, p.host.Genesis(), all), true, func(records.Outcome) error { return nil })
	must(p.t, err)
	must(p.t, summary.Err())
	return ids
}

func TestFloodOfStatementsDelaysNoOtherParty(t *testing.T) {
	const flood = 20_000
	parties := fileParties(t, 3, 2<<30)
	flooder, owner, recipient := parties[0], parties[1], parties[2]
	flooder.emptyPromises(flood, notary.MaxSize, recipient)
	eventually(t, "the flood has arrived", func() bool { return recipient.host.Reader.Store().Count(notary.Kind) == flood })

	id := owner.add("invoice", "C")
	owner.awaitFile(id, "the recipient says received", func(f *client.File) bool { return !f.Recipients[0].Received.IsZero() })
	recipient.wantContent(id, "invoice")
}

func TestFileOverTheQuotaIsNotFetched(t *testing.T) {
	parties := fileParties(t, 2, 1<<20)
	owner, recipient := parties[0], parties[1]
	owner.emptyPromises(1, 2<<20, recipient)
	recipient.awaitWarning("files-not-fetched")
	recipient.awaitState(owner.add("small", "B"), files.Here)
}

func TestFileWithoutRecordKeepsItsBytes(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	r, network := running(t, RunOptions{Options: Options{Data: dir}})
	p := &fileParty{Running: r, t: t}

	network.refuseWith(&netstatus.NotReadyError{State: netstatus.SigningBehind})
	_, err := p.service().Add(t.Context(), files.Upload{Name: "a", Content: strings.NewReader("refused")})
	if left, _ := filepath.Glob(filepath.Join(dir, files.Dir, "*", "*")); err == nil || len(left) > 0 {
		t.Fatalf("a paused node answers %v, and keeps %v", err, left)
	}

	// An object is all that remains of a record that a handover dropped.
	id := ledger.Hash{1}.String()
	object := append(notary.Header{Owner: r.host.Own, Name: "a"}.Line(), "dropped"...)
	must(t, os.WriteFile(filepath.Join(dir, files.OwnDir, id), object, 0o600))
	p.awaitState(id, files.NotRecorded)
	p.wantContent(id, "dropped")
}

func TestGenesisRefusesFileBeforeUpload(t *testing.T) {
	t.Parallel()
	for want, doc := range map[string]ledger.GenesisDoc{
		"max_record": {MaxRecord: 400},
		notary.Kind:  {PrivateKinds: []string{notary.Kind}},
	} {
		dir := shortTemp(t)
		_, _, err := FoundNetwork(t.Context(), dir, doc)
		must(t, err)
		r, _ := running(t, RunOptions{Options: Options{Data: dir}})

		content := strings.NewReader("unread")
		_, err = (&fileParty{Running: r}).service().Add(t.Context(), files.Upload{Name: "a", Content: content})
		if err == nil || !strings.Contains(err.Error(), want) || content.Len() == 0 {
			t.Errorf("%s: %v, with %d bytes unread", want, err, content.Len())
		}
	}
}

func TestSmallFilesCountTowardsTheQuota(t *testing.T) {
	parties := fileParties(t, 3, 3*4096)
	owner, recipient, other := parties[0], parties[1], parties[2]
	var ids []string
	for range 3 {
		ids = append(ids, owner.add("x", "B"))
		recipient.awaitState(ids[len(ids)-1], files.Here)
	}

	content := strings.NewReader("unread")
	_, err := owner.service().Add(t.Context(), files.Upload{Name: "a", Content: content})
	if nodetest.Reason(err) != "file-limit" || content.Len() == 0 {
		t.Fatalf("one file too many: %v, with %d bytes unread", err, content.Len())
	}

	// Each node makes room by its own erasures.
	owner.erase(ids[0])
	recipient.awaitState(other.add("from another party", "B"), files.Here)
	id := owner.add("one more", "B")
	recipient.awaitWarning("files-not-fetched")
	recipient.awaitState(id, files.Waiting)
	recipient.erase(ids[0])
	recipient.awaitState(id, files.Here)
}
