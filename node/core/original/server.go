package original

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/legacy/replicate"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// OptionsOf returns the server options for the original protocol, or nil if it is disabled.
func OptionsOf(c *settings.Config) *legacy.Options {
	address := c.Text(settings.LegacyListen)
	if address == settings.Off {
		return nil
	}

	var timeout time.Duration
	if c.Explicit(settings.LegacyTimeout) { // otherwise it depends on whether the client has logged in
		timeout = time.Duration(c.Int(settings.LegacyTimeout)) * time.Second
	}
	return &legacy.Options{
		Address:        address,
		Dir:            c.LegacyDir(),
		Production:     c.Text(settings.LegacyMode) == settings.LegacyProduction,
		Timeout:        timeout,
		ThrottleOff:    !c.Bool(settings.LegacyThrottle),
		Uini:           uiniPolicy(c),
		ReplicationOff: !c.Bool(settings.LegacyReplication),
	}
}

func uiniPolicy(c *settings.Config) legacy.UiniPolicy {
	switch {
	case !c.Bool(settings.LegacyUini):
		return legacy.UiniOff
	case c.Explicit(settings.LegacyUini):
		return legacy.UiniOn
	}
	return legacy.UiniDefault
}

// Options configure [Start].
type Options struct {
	Data    string         // the data directory
	Server  legacy.Options // Logger is ignored
	Login   Login          // credentials for replication hosts
	Reader  *records.Reader
	Writer  *intake.Writer
	Users   *users.Accounts
	Journal *journal.Journal
	Log     *slog.Logger

	Commands problem.Commands // command lines for hints; may be nil
}

// Login holds a node's credentials for original servers. Without a password file, the node does not
// replicate.
type Login struct{ User, PasswordFile string }

// Server serves the original protocol and replicates to the configured original servers.
type Server struct {
	o           Options
	server      *legacy.Server
	replication *replicate.Replication // nil if replication is off
	ledger      Ledger
}

// Start starts the server.
func Start(ctx context.Context, o Options) (*Server, error) {
	s := &Server{o: o}
	accounts := legacyAccounts{o.Users, o.Journal}
	o.Server.Logger, o.Server.Audit = o.Log, accounts.audit
	o.Server.Private = o.Reader.Genesis().Private
	var err error
	s.ledger = NewLedger(o)
	if s.ledger.not, err = openRefusals(o.Server.Dir, o.Log); err != nil {
		return nil, err
	}
	if s.server, err = legacy.Start(ctx, o.Server, s.ledger, accounts); err != nil {
		return nil, err
	}
	if err := s.replicate(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Addr returns the address on which the server listens.
func (s *Server) Addr() net.Addr { return s.server.Addr() }

// Connections returns how many clients are connected.
func (s *Server) Connections() int { return s.server.Connections() }

// NotTaken returns the refused records from original servers, or nil if there are none.
func (s *Server) NotTaken() *health.NotTaken { return s.ledger.not.summary() }

// AddHost adds a replication host, given as host:port.
func (s *Server) AddHost(host string) error { return s.server.AddHost(host) }

// RemoveHost removes a replication host.
func (s *Server) RemoveHost(host string) error { return s.server.RemoveHost(host) }

// Files returns up to most of a user's files, and their total number.
func (s *Server) Files(user string, most int) ([]legacy.File, int, error) {
	return s.server.Files(user, most)
}

// OpenFile opens a user's file for reading.
func (s *Server) OpenFile(user, name string) (*os.File, int64, error) {
	return s.server.OpenFile(user, name)
}

// DeleteFile deletes a user's file.
func (s *Server) DeleteFile(user, name string) error { return s.server.DeleteFile(user, name) }

// Close stops replication and the server.
func (s *Server) Close() error {
	var err error
	if s.replication != nil {
		err = s.replication.Close()
	}
	return errors.Join(err, s.server.Close())
}

// Replication returns the status of every configured host, even if replication is off.
func (s *Server) Replication(ctx context.Context) ([]replicate.HostInfo, error) {
	if s.replication != nil {
		return s.replication.Hosts(ctx)
	}
	all := []replicate.HostInfo{}
	for _, host := range s.server.Hosts() {
		all = append(all, replicate.HostInfo{Host: host, State: replicate.HostOff, Why: "no password is configured (" + settings.LegacyPassword + ")"})
	}
	return all, nil
}

// maxPasswordFile is the maximum size of a password file in bytes.
const maxPasswordFile = 4096

// replicate starts replication to the configured original servers.
func (s *Server) replicate() error {
	if s.o.Server.ReplicationOff {
		return nil
	}
	if s.o.Login.PasswordFile == "" {
		if hosts := s.server.Hosts(); len(hosts) > 0 {
			s.o.Log.Warn("not replicating to original servers: no password is configured", "hosts", hosts, "setting", settings.LegacyPassword)
		}
		return nil
	}
	file := s.o.Login.PasswordFile
	info, err := os.Stat(file)
	if err == nil {
		err = durable.CheckPrivate(file, info)
	}
	if err != nil {
		return fmt.Errorf("password for original servers: %w", err)
	}
	password, err := durable.ReadFile(file, maxPasswordFile)
	if err == nil {
		err = records.CheckForm(password)
	}
	if err != nil {
		return fmt.Errorf("password for original servers: %s: %w", file, err)
	}
	s.replication, err = replicate.Start(replicate.Options{
		Dir: s.o.Server.Dir, Hosts: s.server.Hosts, User: s.o.Login.User, Password: strings.TrimRight(string(record.TrimMark(password)), "\r\n"),
		MaxHops: uint32(s.o.Reader.Genesis().MaxHops), Logger: s.o.Log,
	}, replicationSource{s.ledger})
	return err
}
