package settings

import (
	"strings"
	"sync"

	"pyvnode/legacy"
)

// Names of settings.
const (
	Data     = "data"
	Format   = "format"
	Workers  = "workers"
	CacheMiB = "cache_mib"
	MinFree  = "min_free_mib"
	LogLevel = "log_level"

	LogLevels     = "log_levels"
	Listen        = "listen"
	Announce      = "announce"
	Relays        = "relays"
	PortMapping   = "port_mapping"
	Peers         = "peers"
	Links         = "links"
	MDNS          = "mdns"
	DHT           = "dht"
	Alone         = "alone"
	Confirmations = "confirmations"
	WitnessAfter  = "witness_after"
	UserRate      = "user_rate"
	FilesQuota    = "files_quota_mib"
	ViewAfter     = "view_after"
	Cast          = "cast"
	Metrics       = "metrics"
	Pprof         = "pprof"

	AuditEvery = "audit_every"

	BackupDir        = "backup_dir"
	BackupEvery      = "backup_every"
	BackupRecipients = "backup_recipients"

	MailSendmail = "mail_sendmail"
	MailCA       = "mail_ca"

	WebListen  = "web_listen"
	WebURL     = "web_url"
	WebHosts   = "web_hosts"
	WebBase    = "web_base"
	WebProxies = "web_trusted_proxies"
	WebCert    = "web_tls_cert"
	WebKey     = "web_tls_key"

	PublicAddress = "public_address"
	PublicListen  = "public_listen"
	PublicTLS     = "public_tls"
	PublicConsole = "public_console"
	ACMEDirectory = "acme_directory"
	ACMEEmail     = "acme_email"
	ACMERoots     = "acme_roots"

	WebPublicListen = "web_public_listen"
	WebPublicURL    = "web_public_url"
	WebOthers       = "web_public_others"
	WebCastListen   = "web_cast_listen"
	WebCastURL      = "web_cast_url"

	LegacyListen      = "legacy_listen"
	LegacyMode        = "legacy_mode"
	LegacyDir         = "legacy_dir"
	LegacyTimeout     = "legacy_timeout"
	LegacyThrottle    = "legacy_throttle"
	LegacyUini        = "legacy_uini"
	LegacyReplication = "legacy_replication"
	LegacyUser        = "legacy_user"
	LegacyPassword    = "legacy_password_file"
)

// The values of the setting "legacy_mode".
const (
	LegacyDevelopment = "development"
	LegacyProduction  = "production"
)

// Off is the value of a listen setting that disables the listener.
const Off = "off"

// The values of the setting "format".
const (
	FormatText = "text"
	FormatJSON = "json"
)

// LegacyDirName is the name of the adapter directory for original clients inside a data directory,
// unless the setting "legacy_dir" overrides it.
const LegacyDirName = "legacy"

const (
	// EnvPrefix is the prefix of all environment variables that a node reads.
	EnvPrefix = "PYVNODE_"
	// EnvConfig names the environment variable that holds the path of the configuration file.
	EnvConfig = EnvPrefix + "CONFIG"
	// MaxFile is the maximum size of a configuration file in bytes.
	MaxFile = 1 << 20
)

// Table returns the table of all settings. Callers must not change it.
var Table = sync.OnceValue(func() []Setting {
	return []Setting{
		{Name: Data, Kind: KindPath, Default: "~/.pyvnode",
			Help: "data directory: identity key, genesis document and ledger"},
		{Name: Format, Kind: KindChoice, Default: FormatText, Choices: []string{FormatText, FormatJSON},
			Help: "output format of results, errors and the log"},
		{Name: Workers, Kind: KindInteger, Default: "0", Max: 1024,
			Help: "processor cores to use; 0 means all"},
		{Name: CacheMiB, Kind: KindInteger, Default: "32", Min: 1, Max: 1 << 16,
			Help: "size of the database cache, in MiB"},
		{Name: MinFree, Kind: KindInteger, Default: "256", Max: 1 << 20,
			Help: "disk space to keep free, in MiB: with less, the node stores nothing; 0 turns this off; the default is at most a quarter of the disk"},
		{Name: LogLevel, Kind: KindChoice, Default: "info", Choices: []string{"debug", "info", "warn", "error"},
			Help: "lowest level that is logged"},
		{Name: LogLevels, Kind: KindList, Unset: "same as log_level", parse: checkLevel, Want: "PART=LEVEL, where PART is one of " + strings.Join(LogParts(), ", "),
			Help: "lowest level that is logged for a part of the node"},
		{Name: Listen, Kind: KindList, Run: true, parse: checkListen, Want: "multiaddrs such as /ip4/0.0.0.0/tcp/4711",
			Default: "/ip4/127.0.0.1/udp/4711/quic-v1,/ip4/127.0.0.1/tcp/4711",
			Help:    "where other nodes reach this one; port 0 picks a free port"},
		{Name: Announce, Kind: KindList, Run: true, Unset: "only where it listens", parse: checkAnnounce, Want: "multiaddrs such as /ip4/203.0.113.5/tcp/4711 or /dns4/node.example.org/tcp/4711",
			Help: "other addresses where this node can be reached, such as that of a router that forwards a port"},
		{Name: Relays, Kind: KindList, Run: true, Unset: "none", parse: checkRelay, Want: "codes as relays print them",
			Help: "relays through which this node is reached; parties learn them from each other"},
		{Name: PortMapping, Kind: KindBool, Run: true, Default: "true",
			Help: "ask the router to forward the ports, by UPnP or NAT-PMP; off if the node listens only on loopback"},
		{Name: Peers, Kind: KindPath, Run: true, Unset: BootstrapFile + " in the data directory, if it exists",
			Help: "peer list: the nodes to connect to, and optionally their network's ID"},
		{Name: Links, Kind: KindList, Run: true, Unset: "none", parse: checkPeer, Want: "multiaddrs that end in /p2p/PEERID",
			Help: "peers to push every ledger entry to"},
		{Name: MDNS, Kind: KindBool, Run: true, Default: "true",
			Help: "find nodes on the local network; off if the node listens only on loopback"},
		{Name: DHT, Kind: KindBool, Run: true, Default: "true",
			Help: "find nodes through other nodes; off if the node listens only on loopback"},
		{Name: Alone, Kind: KindBool, Run: true, Default: "false",
			Help: "write without first asking other nodes how far this node's log goes"},
		{Name: Confirmations, Kind: KindInteger, Run: true, Default: "1", Min: 1, Max: 64,
			Help: "number of other nodes that must report how far this node's log goes before it writes; " +
				"unless you give it as a flag, a restored node waits for all parties"},
		{Name: WitnessAfter, Kind: KindInteger, Run: true, Default: "0", Max: 3600,
			Help: "seconds after which a cosigner with nothing else to write vouches for others' entries; 0 means at once if a client waits, and otherwise within a budget"},
		{Name: UserRate, Kind: KindInteger, Run: true, Default: "50", Max: 1_000_000,
			Help: "records a second that each user without a role may write where no proof of work is required; 0 means no limit"},
		{Name: FilesQuota, Kind: KindInteger, Run: true, Default: "2048", Max: 1 << 30,
			Help: "disk space for the files of each party, this one included, in MiB; 0 means no limit"},
		{Name: ViewAfter, Kind: KindInteger, Run: true, Default: "60", Min: 1, Max: 86400,
			Help: "seconds that a cosigner waits for the desks of a closing ballot to shut before it states what it has seen"},
		{Name: Cast, Kind: KindBool, Run: true, Default: "true",
			Help: "accept votes by card from anybody who can reach this node"},
		{Name: Metrics, Kind: KindText, Run: true, Unset: "off", parse: checkHostPort, Want: "an address such as 127.0.0.1:9471",
			Help: "where Prometheus reads metrics"},
		{Name: Pprof, Kind: KindBool, Run: true, Default: "false",
			Help: "serve Go's profiles beside the metrics, to this machine only"},
		{Name: AuditEvery, Kind: KindInteger, Run: true, Default: "7", Max: 365,
			Help: "days between automatic audits, which use one processor core; 0 turns them off"},
		{Name: BackupDir, Kind: KindPath, Run: true, Unset: "none",
			Help: "backup directory, on another disk; setting it turns on automatic backups"},
		{Name: BackupEvery, Kind: KindInteger, Run: true, Default: "24", Max: 24 * 365,
			Help: "hours between automatic backups; 0 turns them off"},
		{Name: BackupRecipients, Kind: KindList, Run: true, Unset: "none, so automatic backups fail", parse: checkRecipient, whole: checkRecipients, Want: "age public keys, such as age1…",
			Help: "keys that backups are encrypted for; keep the private keys off this machine"},
		{Name: MailSendmail, Kind: KindPath, Run: true, Unset: "SMTP",
			Help: "sendmail program that email is handed to, such as /usr/sbin/sendmail; cannot be set in the console"},
		{Name: MailCA, Kind: KindPath, Run: true, Unset: "only the system's",
			Help: "PEM file with more certificate authorities to trust for the SMTP server"},
		{Name: WebListen, Kind: KindText, Run: true, Default: "127.0.0.1:4780", parse: checkListenOrOff, Want: "an address such as 127.0.0.1:4780, or off",
			Help: "where browsers reach the operator's console; other machines need TLS or a trusted proxy"},
		{Name: WebURL, Kind: KindText, Run: true, Unset: "where it listens", parse: checkURL, Want: "an address such as https://node.example.org",
			Help: "the console's external address, used in login links"},
		{Name: WebHosts, Kind: KindList, Run: true, Unset: "none", parse: checkHost, Want: "host names such as node.example.org",
			Help: "more host names for the pages, besides this machine's own and those in their external addresses"},
		{Name: WebBase, Kind: KindText, Run: true, Unset: "none", parse: checkBase, Want: "a path such as /north",
			Help: "path under which a proxy serves the console"},
		{Name: WebProxies, Kind: KindList, Run: true, Unset: "none", parse: checkPrefix, Want: "addresses or address prefixes such as 127.0.0.1",
			Help: "proxies whose X-Forwarded headers are trusted"},
		{Name: WebCert, Kind: KindPath, Run: true, Unset: "no TLS",
			Help: "PEM file with the pages' TLS certificate chain; reloaded when it changes"},
		{Name: WebKey, Kind: KindPath, Run: true, Unset: "no TLS",
			Help: "PEM file with the certificate's private key"},
		{Name: PublicAddress, Kind: KindText, Run: true, Unset: "none", parse: checkAddress, Want: "lan, a name such as vote.example.org, an IP address, proxy:NAME, via:PARTY or via:relay",
			Help: "where voters vote and everybody sees results; a name or IP address gets a certificate by ACME, which accepts the CA's terms"},
		{Name: PublicListen, Kind: KindText, Run: true, Unset: "the port of the public address", parse: checkHostPort, Want: "an address such as 0.0.0.0:8443",
			Help: "where the node listens for the public address, if a router or proxy forwards it to another port"},
		{Name: PublicTLS, Kind: KindChoice, Run: true, Default: TLSByACME, Choices: []string{TLSByACME, TLSByFiles, TLSByProxy},
			Help: "how the public address gets HTTPS: by ACME, from web_tls_cert, or from a proxy in front of the node"},
		{Name: PublicConsole, Kind: KindBool, Run: true, Default: "false",
			Help: "also serve the console at the public address, below /console; needs HTTPS and second factors"},
		{Name: ACMEDirectory, Kind: KindText, Run: true, Default: LetsEncrypt, parse: checkDirectory, Want: "the URL of an ACME directory",
			Help: "the certificate authority"},
		{Name: ACMEEmail, Kind: KindText, Run: true, Unset: "none", parse: checkEmail, Want: "an email address",
			Help: "contact address that is given to the certificate authority"},
		{Name: ACMERoots, Kind: KindPath, Run: true, Unset: "only the system's",
			Help: "PEM file with more root certificates, for a private certificate authority"},
		{Name: WebPublicListen, Kind: KindText, Run: true, Default: Off, parse: checkListenOrOff, Want: "an address such as 0.0.0.0:4781, or off",
			Help: "where everybody can see elections, books, and what became of each vote and gift; read-only"},
		{Name: WebPublicURL, Kind: KindText, Run: true, Unset: "where it listens", parse: checkURL, Want: "an address such as https://results.example.org",
			Help: "the external address of the public pages, used in links"},
		{Name: WebOthers, Kind: KindList, Run: true, Unset: "none", parse: checkURL, Want: "addresses such as https://results.oak-party.example",
			Help: "public pages of other parties, linked so that visitors can compare"},
		{Name: WebCastListen, Kind: KindText, Run: true, Default: Off, parse: checkListenOrOff, Want: "an address such as 0.0.0.0:4782, or off",
			Help: "where voters with cards vote in a browser; use TLS except in trials, or others on the network can change the page"},
		{Name: WebCastURL, Kind: KindText, Run: true, Unset: "where it listens", parse: checkURL, Want: "an address such as https://vote.example.org",
			Help: "the casting page's external address, used in links and printed on cards"},
		{Name: LegacyListen, Kind: KindText, Run: true, Default: legacy.DefaultAddress, parse: checkListenOrOff, Want: "an address such as 127.0.0.1:6666, or off",
			Help: "where original clients reach the node; their encryption is weak, so let only this machine connect"},
		{Name: LegacyMode, Kind: KindChoice, Run: true, Default: LegacyDevelopment, Choices: []string{LegacyDevelopment, LegacyProduction},
			Help: "in production, original clients need a second factor to put and check records"},
		{Name: LegacyDir, Kind: KindPath, Run: true, Unset: LegacyDirName + " in the data directory",
			Help: "directory for the keys and users' files of original clients"},
		{Name: LegacyTimeout, Kind: KindInteger, Run: true, Default: "20", Min: 1, Max: 3600,
			Help: "seconds after which an idle original client is disconnected; unless you set it, a client that has logged in gets 120"},
		{Name: LegacyThrottle, Kind: KindBool, Run: true, Default: "true",
			Help: "make addresses that connect more than 6 times in 5 seconds wait 3 seconds"},
		{Name: LegacyUini, Kind: KindBool, Run: true, Default: "true",
			Help: "let the first original client on this machine create the first user; tunnelled clients count as local. Unless you set it, a private network allows this only while it has no name and no records"},
		{Name: LegacyReplication, Kind: KindBool, Run: true, Default: "true",
			Help: "let administrators choose original servers to send records to and fetch them from"},
		{Name: LegacyUser, Kind: KindText, Run: true, Default: "admin", parse: func(string) error { return nil }, Want: "a user name",
			Help: "user name for logging in to the original servers that the node replicates to"},
		{Name: LegacyPassword, Kind: KindPath, Run: true, Unset: "no replication",
			Help: "file with that user's password; others must not be able to read it"},
	}
})
