package node

import "pyvnode/node/apps/files"

// newFiles builds the application that notarises and shares files.
func (r *Running) newFiles() *files.App {
	host := &files.Host{
		Node:    r.host,
		Data:    r.host.Data,
		Log:     r.host.Log,
		Reader:  r.host.Reader,
		Live:    r.host.Live,
		Streams: r.host.Streams,
	}
	return files.New(host, files.Limits{PerOwner: r.o.FilesQuota, MinFree: r.o.MinFree})
}
