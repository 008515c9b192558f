package node

import (
	"pyvnode/node/apps/files"
	"pyvnode/node/core/records/intake"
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
	r.files = files.New(host, files.Limits{PerOwner: r.o.FilesQuota, MinFree: r.o.MinFree})
	r.host.Writer = r.host.Writer.WithPrivate(r.files.Put)
}

// ledger returns the service for programs, with the private records that the author of w may read.
func (r *Running) ledger(w *intake.Writer) *ledgerapi.Service {
	service := r.core.Ledger(w)
	service.Documents = r.files.Documents(w)
	return service
}
