package node

import (
	"context"
	"log/slog"
	"net/netip"
	"time"

	"pyvnode/legacy"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/original"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/p2p"
	"pyvnode/p2p/relay"
)

// RunOptions configures [Run].
type RunOptions struct {
	Options
	Version string // program version, for the status
	// Network configures the peer-to-peer layer. Run sets Store, Key, Alone, PeersFile, Logger and
	// Metrics.
	Network p2p.Options
	// Legacy configures the server for the original protocol; nil disables it. Run sets Logger.
	Legacy *legacy.Options
	// Web, Public and CastPage configure the console, the public pages and the voting page; nil
	// disables each. Run fills in the fields that come from the node.
	Web, Public, CastPage *web.Options
	Settings              []settings.Value // shown in the console
	PublicPages           []string         // URLs of other members' public pages, to link to
	// Address configures the public address, and Proxies are trusted there.
	Address reach.Config
	Proxies []netip.Prefix
	// PublicConsole serves the console at the public address too, below Web.Base.
	PublicConsole bool
	// Replication is the login for the original servers that the node replicates to.
	Replication original.Login
	Cast        bool             // accept votes by card
	Metrics     string           // listen address for Prometheus; empty disables metrics
	Pprof       bool             // serve profiles beside the metrics
	Levels      *settings.Levels // log levels; nil if they cannot be changed
	Commands    problem.Commands // command lines for hints in the console and its API; may be nil
	// WitnessAfter is the delay before a witness entry vouches for a new entry; 0 means none.
	WitnessAfter time.Duration
	// UserRate limits the records a second of each user without a role; 0 means no limit.
	UserRate int
	// FilesQuota limits the bytes of each party's files; 0 means no limit.
	FilesQuota int64
	// ViewAfter is how long this node waits for desks to shut before it publishes its view of a
	// ballot; 0 means the default.
	ViewAfter time.Duration
	// Backup and BackupEvery configure scheduled backups, which need both a directory and an
	// interval.
	Backup      recovery.BackupOptions
	BackupEvery time.Duration
	AuditEvery  time.Duration // interval of scheduled audits; 0 disables them
	// Sendmail and MailCA configure email; see [mail.Options].
	Sendmail, MailCA string
	// FallbackPorts lists the listen settings left at their defaults. If the port is taken, a free
	// one is used.
	FallbackPorts []string
	portsBefore   *listen.Ports // set by a restart
	// Progress is called while the proof of work for a new log is computed.
	Progress func(done uint64, expected float64)

	// Patience is the period after startup in which writes wait for the node to become ready,
	// instead of failing.
	Patience time.Duration

	// Disposable means that the node will be deleted soon, so it does not warn that it has no backup.
	Disposable bool

	practice *Practice // set if this is a practice node
	syncOnly bool      // see [RunOptions.SyncOnly]

	join func(context.Context, p2p.Options) (core.Network, error) // replaces p2p.New in tests
}

// RunOptionsOf returns the options for a configuration. It reads the list of peers.
func RunOptionsOf(c *settings.Config, logger *slog.Logger, levels *settings.Levels) (RunOptions, error) {
	o := RunOptions{
		Options:      datadir.OptionsOf(c, logger),
		Levels:       levels,
		Cast:         c.Bool(settings.Cast),
		Metrics:      c.Text(settings.Metrics),
		Pprof:        c.Bool(settings.Pprof),
		WitnessAfter: time.Duration(c.Int(settings.WitnessAfter)) * time.Second,
		UserRate:     c.Int(settings.UserRate),
		FilesQuota:   int64(c.Int(settings.FilesQuota)) << 20,
		ViewAfter:    time.Duration(c.Int(settings.ViewAfter)) * time.Second,
		Legacy:       original.OptionsOf(c),
		Backup:       recovery.BackupOptionsOf(c, Stores),
		BackupEvery:  time.Duration(c.Int(settings.BackupEvery)) * time.Hour,
		AuditEvery:   time.Duration(c.Int(settings.AuditEvery)) * 24 * time.Hour,
		Sendmail:     c.Text(settings.MailSendmail),
		MailCA:       c.Text(settings.MailCA),
		Settings:     c.Values(),
		Patience:     20 * time.Second, // several times the usual response time of peers
		PublicPages:  c.List(settings.WebOthers),
		Replication:  original.Login{User: c.Text(settings.LegacyUser), PasswordFile: c.Text(settings.LegacyPassword)},
		Network: p2p.Options{
			Listen:   c.List(settings.Listen),
			Announce: c.List(settings.Announce),
			MapPorts: c.Bool(settings.PortMapping),
			Serve:    true,
			MDNS:     c.Bool(settings.MDNS),
			DHT:      c.Bool(settings.DHT),
		},
	}
	if c.Explicit(settings.Confirmations) { // otherwise a restored node waits for all parties
		o.Network.Confirmations = c.Int(settings.Confirmations)
		o.Network.FullPause = c.Source(settings.Confirmations) != settings.FromFlag // It was not chosen for this restore.
	}
	for _, name := range []string{settings.Listen, settings.LegacyListen, settings.WebListen, settings.WebPublicListen, settings.WebCastListen} {
		if !c.Explicit(name) {
			o.FallbackPorts = append(o.FallbackPorts, name)
		}
	}
	var err error
	for _, l := range []struct {
		to              **web.Options
		listen, outside string
	}{{&o.Web, settings.WebListen, settings.WebURL}, {&o.Public, settings.WebPublicListen, settings.WebPublicURL}, {&o.CastPage, settings.WebCastListen, settings.WebCastURL}} {
		if *l.to, err = web.OptionsOf(c, l.listen, l.outside); err != nil {
			return o, err
		}
	}
	o.Proxies = web.ProxiesOf(c)
	if o.Address, err = reach.ConfigOf(c); err != nil {
		return o, err
	}
	if c.Bool(settings.PublicConsole) {
		if err := o.exposeConsole(); err != nil {
			return o, err
		}
	}
	if o.CastPage != nil && !o.Cast {
		return o, &settings.Error{
			Where:  settings.WebCastListen,
			Detail: "this node takes no votes by card",
			Hint:   "set " + settings.Cast + " to true, or leave the page out",
		}
	}
	if o.Pprof && o.Metrics == "" {
		return o, &settings.Error{
			Where:  settings.Pprof,
			Detail: "profiles are served beside the metrics, which are off",
			Hint:   "set " + settings.Metrics + " to an address such as 127.0.0.1:9471",
		}
	}
	if o.Network.Links, err = settings.ParsePeers(c.List(settings.Links)); err != nil {
		return o, &settings.Error{Where: settings.Links, Detail: err.Error()}
	}
	for _, text := range c.List(settings.Relays) {
		code, err := relay.ParseCode(text)
		if err != nil {
			return o, &settings.Error{Where: settings.Relays, Detail: err.Error()}
		}
		o.Network.Relays = append(o.Network.Relays, code)
	}
	list, err := c.PeerList()
	o.Network.Peers = list.Peers
	return o, err
}

// exposeConsole sets the options for serving the console at the public address. That address must be
// the operator's own, so that no choice in the console can move logins to plain HTTP or to a relay.
func (o *RunOptions) exposeConsole() error {
	if o.Address.Address.Proxy {
		return &settings.Error{
			Where:  settings.PublicConsole,
			Detail: "the console is never served at a proxy: address",
			Hint:   "leave this setting off, and use the console on this machine",
		}
	}

	u := o.Address.Address.URL
	if o.Web == nil || !o.Address.Fixed || u == nil || u.Scheme != "https" || o.Web.URL != nil || o.Web.Base != "" {
		return &settings.Error{Where: settings.PublicConsole, Detail: "the console cannot be served at the public address",
			Hint: "set " + settings.PublicAddress + " to a name with HTTPS, and leave " + settings.WebURL + " and " + settings.WebBase + " unset"}
	}
	o.PublicConsole, o.Web.URL, o.Web.Base = true, u, "/console"
	return nil
}

// SyncOnly returns the options for a short run that only catches up with the network. Such a node
// serves nobody but peers and commands, and starts no email, backup or audit.
func (o RunOptions) SyncOnly() RunOptions {
	o.Network.Serve = false
	return RunOptions{
		Options:       o.Options,
		Version:       o.Version,
		Network:       o.Network,
		Levels:        o.Levels,
		WitnessAfter:  o.WitnessAfter,
		ViewAfter:     o.ViewAfter,
		FilesQuota:    o.FilesQuota,
		FallbackPorts: o.FallbackPorts,
		Patience:      o.Patience,
		syncOnly:      true,
	}
}
