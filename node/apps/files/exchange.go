package files

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/core/records/logindex"
)

// Documents are fetched in batches. A request has their IDs. The response has the ID and the object of each that the
// holder sends, in the same order. The ledger has the sizes.
const (
	objectsPath   = "/objects"
	maxDocuments  = 256
	maxBatchBytes = 1 << 20 // bounds the queue in front of the ledger's own traffic
)

// serveDocuments sends those of the requested documents that the peer may have.
func (a *App) serveDocuments(w http.ResponseWriter, r *http.Request) {
	peer, allowed := a.peerOf(r)
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxDocuments*ledger.HashSize))
	if !allowed || err != nil || len(body)%ledger.HashSize != 0 {
		http.NotFound(w, r)
		return
	}
	if !a.upToDate() {
		http.Error(w, "this node is paused or behind", http.StatusServiceUnavailable)
		return
	}

	var ids []ledger.Hash
	for id := range slices.Chunk(body, ledger.HashSize) {
		ids = append(ids, ledger.Hash(id))
	}
	all, err := a.itemsOf(r.Context(), ids)
	if err != nil {
		http.Error(w, "this node cannot look the documents up", http.StatusServiceUnavailable)
		return
	}

	var response []byte
	for _, it := range all {
		if !it.mayBeSentTo(peer) || !it.isDocument() || len(response) >= maxBatchBytes {
			continue
		}
		if object, _, err := a.readDocument(r.Context(), it); err != nil {
			a.host.Log.Warn("cannot serve a document", "record", it.id, "error", err)
		} else {
			response = append(append(response, it.id[:]...), object...)
		}
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = w.Write(response) // The peer asks again.
}

// transferDocuments fetches some documents from one holder, and stores those that are right. It returns their IDs
// even with an error, which wraps [notary.ErrMismatch] if the holder has sent wrong bytes.
func (a *App) transferDocuments(ctx context.Context, holder ledger.Origin, wanted []item) ([]ledger.Hash, error) {
	response, err := a.requestDocuments(ctx, holder, wanted)
	if err != nil {
		return nil, err
	}

	var objects []packedObject
	var wrong error
	for _, it := range wanted {
		rest, isSent := bytes.CutPrefix(response, it.id[:])
		if !isSent {
			continue
		}
		size := min(int(it.add.Size), len(rest))
		response = rest[size:]
		if _, err := it.add.Document(rest[:size]); err != nil {
			wrong = err
			continue
		}
		objects = append(objects, packedObject{it.id, rest[:size]})
	}

	isRepair := slices.ContainsFunc(wanted, func(it item) bool { return it.state() != Waiting })
	ids, err := a.storeFetched(ctx, objects, isRepair)
	if err != nil {
		return nil, err
	}
	return ids, wrong
}

func (a *App) requestDocuments(ctx context.Context, holder ledger.Origin, wanted []item) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, rangeTimeout)
	defer cancel()
	transport := a.transportTo(holder)
	defer transport.CloseIdleConnections()

	var ids []byte
	for _, it := range wanted {
		ids = append(ids, it.id[:]...)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://peer"+objectsPath, bytes.NewReader(ids))
	if err != nil {
		return nil, err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the party responded with status %d", response.StatusCode)
	}
	return io.ReadAll(io.LimitReader(response.Body, maxBatchBytes+ledger.HashSize+notary.MaxDocumentObject))
}

// storeFetched stores those objects that no user has erased during their transfer, and returns the IDs of all.
func (a *App) storeFetched(ctx context.Context, objects []packedObject, isRepair bool) (ids []ledger.Hash, err error) {
	for _, o := range objects {
		ids = append(ids, o.id)
	}
	a.adding.Lock()
	defer a.adding.Unlock()

	var wanted []packedObject
	err = a.read(ctx, func(v *logindex.View) error {
		wanted = nil
		for _, o := range objects {
			held, err := a.holding(ctx, v, o.id)
			if err != nil {
				return err
			}
			if !held.hasMarker() {
				wanted = append(wanted, o)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := a.storeDocuments(ctx, wanted, isRepair); err != nil {
		return nil, err
	}
	_, err = a.itemsOf(ctx, ids)
	return ids, err
}
