package node

import (
	"context"
	"errors"
	"fmt"
	"net"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/metrics"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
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
	ledger := r.ledger(writer)
	elections := r.elections.Office(writer)
	fileService := r.files.Service(ledger)
	services := []localapi.Service{
		localapi.NewService(operations.Table, ledger),
		localapi.NewService[operations.Address](operations.Table, r.address),
		localapi.NewService[change.Service](operations.Table, r.core.Parties()),
		localapi.NewService[ballots.Elections](ballotops.Table, elections),
		localapi.NewService(ballotops.Table, ballots.MeetingsOf(elections)),
		localapi.NewService[books.Books](bookops.Table, r.books.Books(writer)),
		localapi.NewService[treasury.BacklogReader](bookops.Table, treasury.Checker{Books: r.books.Books(writer), Dir: r.o.Data}),
		localapi.NewService(fileops.Table, fileService),
		localapi.NewService(serviceops.Table, r.audiences(writer)),
		localapi.NewService(serviceops.Table, r.mail).Explaining(),
		localapi.NewService(serviceops.Table, mail.Sender{Service: r.mail, Elections: elections}).Explaining(),
	}

	o := localapi.Options{
		Services:         services,
		Version:          r.o.Version,
		Writer:           writer,
		Files:            fileService,
		Importer:         r.core.Importer(),
		Vouching:         records.Counting(r.host.Live),
		Ledger:           ledger,
		Snapshot:         r.host.Reader.Store().Snapshot,
		Status:           r.Status,
		Peers:            r.core.Peers,
		Holdings:         r.core.Holdings,
		Links:            r.core.Links,
		Replication:      r.core.Replication,
		Welcome:          r.WelcomeLink,
		Stopping:         r.stopping.Load,
		Levels:           r.o.Levels,
		Log:              r.logger(settings.PartAPI),
		ConfirmOnlyCopy:  r.core.ConfirmOnlyCopy,
		SyncState:        r.SyncState,
		Connect:          r.core.AddPeers,
		Stop:             r.requestStop,
		Receipts:         r.core.Tiles().ReceiptsIn,
		EarliestReceipts: r.core.Tiles().EarliestReceiptsIn,
		Data:             r.o.Data,
		Budget:           r.budget,
		Count:            r.metrics.CountRequests(),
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
