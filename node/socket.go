package node

import (
	"context"
	"errors"
	"fmt"
	"net"

	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/metrics"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

// socket is the server through which commands reach the node.
type socket struct {
	server   *localapi.Server
	listener net.Listener
	where    localapi.Endpoint
	served   bool // the server owns the listener
}

func (s *socket) close() (err error) {
	if s.listener != nil && !s.served {
		err = s.listener.Close()
	}
	if s.server != nil {
		err = errors.Join(err, s.server.Shutdown())
	}
	return err
}

func (r *Running) listenSocket(context.Context) error {
	r.socket.server = localapi.NewServer(r.socketOptions())
	l, where, err := localapi.Listen(r.o.Data)
	if err != nil {
		return fmt.Errorf("local API: %w", err)
	}
	r.socket.listener, r.socket.where = l, where
	return nil
}

func (r *Running) socketOptions() localapi.Options {
	writer := r.host.Writer.Noting(r.host.Journal, journal.Entry{Way: journal.Socket, Who: "operator"})
	o := localapi.Options{
		Version:         r.o.Version,
		Writer:          writer,
		Elections:       r.elections.Office(writer),
		Books:           r.books.Books(writer),
		Files:           r.files.Service(r.core.Ledger(writer)),
		Audiences:       r.audiences(writer),
		Mail:            r.mail,
		Parties:         r.core.Parties(),
		Importer:        r.core.Importer(),
		Vouching:        records.Counting(r.host.Live),
		Ledger:          r.core.Ledger(writer),
		Snapshot:        r.host.Reader.Store().Snapshot,
		Status:          r.Status,
		Peers:           r.core.Peers,
		Holdings:        r.core.Holdings,
		Links:           r.core.Links,
		Replication:     r.core.Replication,
		Address:         r.address,
		Welcome:         r.WelcomeLink,
		Stopping:        r.stopping.Load,
		Levels:          r.o.Levels,
		Log:             r.logger(settings.PartAPI),
		ConfirmOnlyCopy: r.core.ConfirmOnlyCopy,
		SyncState:       r.core.SyncStateSince,
		Connect:         r.core.AddPeers,
		Stop:            r.requestStop,
		Receipts:        r.core.Tiles().ReceiptsIn,
		Data:            r.o.Data,
		Budget:          r.budget,
		Count:           r.metrics.CountRequests(),
	}
	if r.pages.console != nil {
		o.WebLogin = r.pages.console.LoginCode
	}
	return o
}

func (r *Running) serveMetrics(context.Context) (err error) {
	if r.metrics == nil {
		return nil
	}
	r.metrics.WatchBackups(r.o.Data)
	if r.exporter, err = metrics.Listen(r.o.Metrics, r.metrics, r.ready); err != nil {
		return listen.WrapError(settings.Metrics, err)
	}
	if r.o.Pprof {
		r.exporter.EnableProfiles()
	}
	r.serve(r.exporter.Serve)
	return nil
}

func (r *Running) closeMetrics() error {
	if r.exporter == nil {
		return nil
	}
	return r.exporter.Shutdown()
}
