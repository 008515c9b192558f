package node

import (
	"context"
	"time"

	"pyvnode/node/apps/files"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/ledgerapi"
)

// openFiles builds the application for files and private records, and makes the node's writer pass those to it.
func (r *Running) openFiles() {
	host := &files.Host{
		Node:    r.host,
		Data:    r.host.Data,
		Key:     r.core.Key(),
		Log:     r.host.Log,
		Reader:  r.host.Reader,
		Live:    r.host.Live,
		Keys:    r.core.Ledger(r.host.Writer).Keys,
		Access:  r.core.Access().Records,
		Streams: r.host.Streams,
	}
	if host.LastCopy = r.core.LastCopy(); host.LastCopy != nil {
		host.Keys = keyindex.New(host.LastCopy, "", r.host.Log) // It has no files to close.
	}
	r.files = files.New(host, files.Limits{PerOwner: r.o.FilesQuota, MinFree: r.o.MinFree})
	r.host.Writer = r.host.Writer.WithPrivate(r.files.Put)
}

// ledger returns the service for programs, with the private records that the author of w may read.
func (r *Running) ledger(w *intake.Writer) *ledgerapi.Service {
	service := r.core.Ledger(w)
	service.Documents = r.files.Documents(w)
	return service
}

// SyncState reports how far the node has caught up with the peers that have answered since began. Once the ledger is
// complete, that includes the files.
func (r *Running) SyncState(ctx context.Context, began time.Time) (health.SyncState, error) {
	state := r.core.SyncStateSince(began)
	if !state.Complete() {
		return state, nil
	}
	var err error
	state.Files, err = r.files.SyncState(ctx)
	return state, err
}
