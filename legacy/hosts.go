package legacy

import (
	"context"
	"errors"

	"pyvnode/ledger/record"
	"pyvnode/legacy/dataroot"
)

// ihost manages the list of replication hosts (docs/design/original-protocol.md §8).
func (s *session) ihost(ctx context.Context, in request) reply {
	if s.state < statePassword || !s.account.Is(Administrator) {
		return refuse("Only admin can control / view ihosts")
	}
	if in.text(0) == "list" {
		return ok(s.server.site.hosts())
	}
	if !in.has(1) {
		return refuse("Must specify host:port.", in.name)
	}
	host := in.text(1)
	var change func(host string) error
	var what, done string
	switch in.text(0) {
	case "add":
		if !dataroot.IsHost(host) {
			return refuse("Entry must be in host:port format.", in.args[1])
		}
		if s.server.options.ReplicationOff {
			return refuse("Replication is off on this server.", host)
		}
		what, done, change = "host added", "Added replication host:port.", s.server.site.addHost
	case "del":
		what, done, change = "host deleted", "Deleted replication host:port.", s.server.site.deleteHost
	default:
		return refuse("Operation must be 'add', 'del or list'.", in.args[1])
	}
	err := s.server.options.Audit(ctx, what, host, func() error { return change(host) })
	switch {
	case errors.Is(err, errDuplicateHost):
		return refuse("Duplicate entry.", host)
	case errors.Is(err, errNoHost):
		return refuse("Cannot delete, entry not found.", host)
	case errors.Is(err, errManyHosts):
		return refuse("Too many entries, delete one first.", host)
	case err != nil:
		return s.internal("replication hosts", err)
	}
	s.log.Info(done, "host", host, "by", s.account.Name)
	return ok(done, record.Text(host))
}
