// Package settings holds a node's configuration: the table of settings ([Table]) and their sources
// ([Load]), peer lists ([ReadPeers]) and log levels ([Levels]).
//
// This package is internal to pyvnode, and can change with every release.
//
// The table is the single definition of all settings. Configuration keys, environment variables,
// flags and the manual are derived from it. Flags override the environment, which overrides the
// configuration file, which overrides the defaults. Unknown settings are errors and are never
// ignored.
package settings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"filippo.io/age"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/legacy"
)

// Kind is the type of a setting's value.
type Kind int

// The kinds of settings.
const (
	KindPath    Kind = iota // a path; a leading "~/" means the home directory
	KindChoice              // one of Setting.Choices
	KindInteger             // a whole number from Setting.Min to Setting.Max
	KindBool                // true or false
	KindText                // a string that Setting.parse accepts
	KindList                // comma-separated strings that Setting.parse accepts; a JSON array in the file
)

// Setting describes one setting.
type Setting struct {
	Name    string // key in the configuration file
	Kind    Kind
	Default string // empty if the setting may be left unset
	Unset   string // describes the effect of leaving it unset
	Choices []string
	Min     int
	Max     int
	Run     bool   // applies only to a running node, so only "run" has the flag
	Help    string // one line
	Want    string // describes a valid value, for KindText and KindList

	parse func(text string) error    // validates a KindText value or a KindList element
	whole func(texts []string) error // validates a list as a whole; may be nil
}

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
	ViewAfter     = "view_after"
	Cast          = "cast"
	Metrics       = "metrics"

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
			Help: "peers to push every entry to"},
		{Name: MDNS, Kind: KindBool, Run: true, Default: "true",
			Help: "find nodes on the local network; off if the node listens only on loopback"},
		{Name: DHT, Kind: KindBool, Run: true, Default: "true",
			Help: "find nodes through other nodes; off if the node listens only on loopback"},
		{Name: Alone, Kind: KindBool, Run: true, Default: "false",
			Help: "write without first asking other nodes how far this node's log goes"},
		{Name: Confirmations, Kind: KindInteger, Run: true, Default: "1", Min: 1, Max: 64,
			Help: "number of other nodes that must report how far this node's log goes before it writes; " +
				"unless you set it, a restored node waits for all parties"},
		{Name: WitnessAfter, Kind: KindInteger, Run: true, Default: "0", Max: 3600,
			Help: "seconds after which a cosigner with nothing else to write vouches for others' entries; 0 means at once"},
		{Name: UserRate, Kind: KindInteger, Run: true, Default: "50", Max: 1_000_000,
			Help: "records a second that each user without a role may write where no proof of work is required; 0 means no limit"},
		{Name: ViewAfter, Kind: KindInteger, Run: true, Default: "60", Min: 1, Max: 86400,
			Help: "seconds that a cosigner waits for the desks of a closing ballot to shut before it states what it has seen"},
		{Name: Cast, Kind: KindBool, Run: true, Default: "true",
			Help: "accept votes by card from anybody who can reach this node"},
		{Name: Metrics, Kind: KindText, Run: true, Unset: "off", parse: checkHostPort, Want: "an address such as 127.0.0.1:9471",
			Help: "where Prometheus reads metrics"},
		{Name: AuditEvery, Kind: KindInteger, Run: true, Default: "7", Max: 365,
			Help: "days between automatic audits, which use one processor core; 0 turns them off"},
		{Name: BackupDir, Kind: KindPath, Run: true, Unset: "none",
			Help: "backup directory, on another disk; setting it turns on automatic backups"},
		{Name: BackupEvery, Kind: KindInteger, Run: true, Default: "24", Max: 24 * 365,
			Help: "hours between automatic backups; 0 turns them off"},
		{Name: BackupRecipients, Kind: KindList, Run: true, Unset: "no secrets in the backup", parse: checkRecipient, whole: checkRecipients, Want: "age public keys, such as age1…",
			Help: "keys that encrypt the secrets in the backup; keep the private keys off this machine"},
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
			Help: "public pages of other members, linked so that visitors can compare"},
		{Name: WebCastListen, Kind: KindText, Run: true, Default: Off, parse: checkListenOrOff, Want: "an address such as 0.0.0.0:4782, or off",
			Help: "where voters with cards vote in a browser; use TLS except in trials, or others on the network can change the page"},
		{Name: WebCastURL, Kind: KindText, Run: true, Unset: "where it listens", parse: checkURL, Want: "an address such as https://vote.example.org",
			Help: "the casting page's external address, used in links and printed on cards"},
		{Name: LegacyListen, Kind: KindText, Run: true, Default: legacy.DefaultAddress, parse: checkListenOrOff, Want: "an address such as 127.0.0.1:6666, or off",
			Help: "where original clients reach the node; their encryption is weak, so let only this machine connect. Unless set, it is off in a private network"},
		{Name: LegacyMode, Kind: KindChoice, Run: true, Default: LegacyDevelopment, Choices: []string{LegacyDevelopment, LegacyProduction},
			Help: "in production, original clients need a second factor to put and check records"},
		{Name: LegacyDir, Kind: KindPath, Run: true, Unset: LegacyDirName + " in the data directory",
			Help: "directory for the keys and users' files of original clients"},
		{Name: LegacyTimeout, Kind: KindInteger, Run: true, Default: "20", Min: 1, Max: 3600,
			Help: "seconds after which an idle original client is disconnected; unless you set it, a client that has logged in gets 120"},
		{Name: LegacyThrottle, Kind: KindBool, Run: true, Default: "true",
			Help: "make addresses that connect more than 6 times in 5 seconds wait 3 seconds"},
		{Name: LegacyUini, Kind: KindBool, Run: true, Default: "true",
			Help: "let the first original client on this machine create the first user; tunnelled clients count as local"},
		{Name: LegacyReplication, Kind: KindBool, Run: true, Default: "true",
			Help: "let administrators choose original servers to send records to and fetch them from"},
		{Name: LegacyUser, Kind: KindText, Run: true, Default: "admin", parse: func(string) error { return nil }, Want: "a user name",
			Help: "user name for logging in to the original servers that the node replicates to"},
		{Name: LegacyPassword, Kind: KindPath, Run: true, Unset: "no replication",
			Help: "file with that user's password; others must not be able to read it"},
	}
})

func checkListen(text string) error {
	_, err := multiaddr.NewMultiaddr(text)
	return err
}

func checkAnnounce(text string) error {
	addr, err := multiaddr.NewMultiaddr(text)
	if err != nil {
		return err
	}
	for _, part := range addr {
		switch code := part.Protocol().Code; {
		case code == multiaddr.P_P2P:
			return errors.New("leave out /p2p and what follows: the node adds its own ID")
		case (code == multiaddr.P_TCP || code == multiaddr.P_UDP) && part.Value() == "0":
			return errors.New("port 0 cannot be dialled")
		case (code == multiaddr.P_IP4 || code == multiaddr.P_IP6) && net.ParseIP(part.Value()).IsUnspecified():
			return fmt.Errorf("%s cannot be dialled", part.Value())
		}
	}
	if _, err := addr.ValueForProtocol(multiaddr.P_TCP); err == nil {
		return nil
	}
	if _, err := addr.ValueForProtocol(multiaddr.P_QUIC_V1); err != nil {
		return errors.New("it has neither a TCP port nor QUIC")
	}
	return nil
}

func checkPeer(text string) error {
	_, err := peer.AddrInfoFromString(text)
	return err
}

// ErrPrivateKey reports a private key where a public key, a file name or another value is expected.
var ErrPrivateKey = errors.New("this is the private key of a backup, which does not belong here")

// HasPrivateKey reports whether text contains an age private key, and so must never be quoted.
func HasPrivateKey(text string) bool { return privateKey.MatchString(text) }

var privateKey = regexp.MustCompile(`(?i)SECRET-KEY-(PQ-)?1[0-9A-Z]{16}`)

// ParseRecipients parses age public keys. Unlike age's, its error never quotes the input, which may be
// a private key.
func ParseRecipients(in io.Reader) ([]age.Recipient, error) {
	all, err := age.ParseRecipients(in)
	if err != nil {
		return nil, errors.New("malformed recipient: each line must be a whole public key that begins with age1")
	}
	return all, nil
}

func checkRecipient(text string) error {
	_, err := ParseRecipients(strings.NewReader(text))
	return err
}

func checkRecipients(texts []string) error {
	all, err := ParseRecipients(strings.NewReader(strings.Join(texts, "\n")))
	if err != nil {
		return err
	}
	return CheckRecipients(all)
}

// CheckRecipients rejects age recipients that cannot be combined, such as a mix of post-quantum and
// classical keys.
func CheckRecipients(all []age.Recipient) error {
	_, err := age.Encrypt(io.Discard, all...)
	return err
}

func checkHostPort(text string) error {
	_, port, err := net.SplitHostPort(text)
	if err != nil {
		return err
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("%q is not a port: want a number from 0 to 65535", record.Shorten(port))
	}
	return nil
}

// checkListenOrOff validates a listen address or [Off].
func checkListenOrOff(text string) error {
	if text == Off {
		return nil
	}
	return checkHostPort(text)
}

// Env returns the name of the setting's environment variable.
func (s Setting) Env() string { return EnvPrefix + strings.ToUpper(s.Name) }

// Flag returns the name of the setting's flag on the command line, without the dashes.
func (s Setting) Flag() string { return strings.ReplaceAll(s.Name, "_", "-") }

// Allowed describes the setting's valid values.
func (s Setting) Allowed() string {
	switch s.Kind {
	case KindChoice:
		return strings.Join(s.Choices, " or ")
	case KindInteger:
		return fmt.Sprintf("a whole number from %d to %d", s.Min, s.Max)
	case KindBool:
		return "true or false"
	case KindText:
		return s.Want
	case KindList:
		return s.Want + ", separated by commas"
	}
	return "a path"
}

// DefaultText describes the setting's default.
func (s Setting) DefaultText() string {
	if s.Default == "" {
		return s.Unset
	}
	return "`" + s.Default + "`"
}

// check validates a value for the setting.
func (s Setting) check(value string) error {
	if value == "" && s.Default == "" {
		return nil
	}
	if HasPrivateKey(value) {
		return ErrPrivateKey
	}
	ok := value != ""
	switch s.Kind {
	case KindChoice:
		ok = slices.Contains(s.Choices, value)
	case KindInteger:
		n, err := strconv.Atoi(value)
		ok = err == nil && n >= s.Min && n <= s.Max && strconv.Itoa(n) == value
	case KindBool:
		ok = value == "true" || value == "false"
	case KindText, KindList:
		texts := []string{value}
		if s.Kind == KindList {
			texts = strings.Split(value, listSeparator)
		}
		for _, text := range texts {
			if err := s.parse(text); err != nil {
				return fmt.Errorf("%q is not allowed: want %s: %w", record.Shorten(text), s.Want, err)
			}
		}
		if s.whole != nil {
			if err := s.whole(texts); err != nil {
				return err
			}
		}
	}
	if !ok {
		return fmt.Errorf("%q is not allowed: want %s", record.Shorten(value), s.Allowed())
	}
	return nil
}

// listSeparator separates the elements of a [KindList].
const listSeparator = ","

// List returns the elements of a [KindList].
func (v Value) List() []string {
	if v.Text == "" {
		return []string{}
	}
	return strings.Split(v.Text, listSeparator)
}

// Source identifies where a value came from.
type Source string

// The sources of values, in increasing order of precedence.
const (
	FromDefault     Source = "default"
	FromConsole     Source = "console" // see [ChosenFile]
	FromNode        Source = "node"    // variables and flags that the node was started with; see [StartedFile]
	FromFile        Source = "file"
	FromEnvironment Source = "environment"
	FromFlag        Source = "flag"
)

// Value is the value of a setting and where it came from.
type Value struct {
	Setting
	Text   string
	Source Source
	Where  string // the file, variable or flag; empty for a default
}

// Config holds a value for every setting.
type Config struct {
	File   string // the configuration file that was read; empty when there is none
	values []Value
	noData error // set if there is no data directory

	peerList PeerList // see [Config.PeerList]
}

// Error reports an invalid value or key in a source of settings.
type Error struct {
	Where  string // file, environment variable or flag
	Key    string // the key in a file; otherwise empty
	Detail string
	Hint   string // advice; may be empty
}

func (e *Error) Error() string {
	if e.Key != "" {
		return fmt.Sprintf("%s: key %q: %s", e.Where, e.Key, e.Detail)
	}
	return e.Where + ": " + e.Detail
}

// Sources are the inputs of [Load]. They are passed explicitly so that Load does not depend on
// process state.
type Sources struct {
	File      string            // explicitly requested configuration file, which must exist; may be empty
	Environ   []string          // as from os.Environ
	Flags     map[string]string // values of flags that were given, by setting name
	Defaults  map[string]string // defaults that differ for this command, by setting name
	ConfigDir string            // as from os.UserConfigDir; empty means no default file
	OfNode    bool              // fall back to the settings that the data directory's node was started with
	Home      string            // as from os.UserHomeDir
}

// Load merges the defaults, the file, the environment and the flags, in that order. Unknown
// settings are errors. The error is an [*Error] or a file system error.
func Load(src Sources) (*Config, error) {
	c := defaults()
	env, err := environment(src.Environ)
	if err != nil {
		return nil, err
	}
	if err := c.findFile(src, env[EnvConfig]); err != nil {
		return nil, err
	}
	for i := range c.values {
		v := &c.values[i]
		if text, ok := src.Defaults[v.Name]; ok && v.Source == FromDefault {
			v.Text = text
		}
		if text, ok := env[v.Env()]; ok {
			if err := v.set(text, FromEnvironment, v.Env()); err != nil {
				return nil, err
			}
		}
		if text, ok := src.Flags[v.Name]; ok {
			if err := v.set(text, FromFlag, "--"+v.Flag()); err != nil {
				return nil, err
			}
		}
		if v.Kind == KindPath && v.Text != "" {
			err := v.expand(src.Home)
			if err != nil && v.Name == Data && v.Source == FromDefault { // many commands need no data directory
				c.noData, v.Text, err = err, "", nil
			}
			if err != nil {
				return nil, err
			}
		}
	}
	if c.noData != nil {
		return c, nil
	}
	if src.OfNode {
		if err := c.addStarted(src.Home); err != nil {
			return c, err
		}
	}
	return c, c.addChosen()
}

func defaults() *Config {
	c := new(Config)
	for _, s := range Table() {
		c.values = append(c.values, Value{Setting: s, Text: s.Default, Source: FromDefault})
	}
	return c
}

func (v *Value) set(text string, source Source, where string) error {
	if err := v.check(text); err != nil {
		return &Error{Where: where, Detail: err.Error()}
	}
	v.Text, v.Source, v.Where = text, source, where
	return nil
}

// expand resolves the paths that the shell does not: "~/" is the home directory, and a relative
// path in a configuration file is relative to that file.
func (v *Value) expand(home string) error {
	if rest, ok := strings.CutPrefix(v.Text, "~/"); ok {
		if home == "" {
			return &Error{Where: cmp.Or(v.Where, "default of "+v.Name), Detail: fmt.Sprintf("%q: this user has no home directory", v.Text),
				Hint: fmt.Sprintf("name the directory with --%s or %s", v.Flag(), v.Env())}
		}
		v.Text = filepath.Join(home, rest)
	}
	if v.Source == FromFile && !filepath.IsAbs(v.Text) {
		v.Text = filepath.Join(filepath.Dir(v.Where), v.Text)
	}
	return nil
}

// environment returns the node's environment variables and rejects unknown ones.
func environment(environ []string) (map[string]string, error) {
	known := []string{EnvConfig}
	for _, s := range Table() {
		known = append(known, s.Env())
	}
	env := map[string]string{}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if !strings.HasPrefix(name, EnvPrefix) {
			continue
		}
		if !slices.Contains(known, name) {
			return nil, &Error{Where: "environment variable " + name, Detail: "not a setting of pyvnode", Hint: suggest(name, EnvPrefix, known)}
		}
		if value != "" { // an empty variable counts as unset
			env[name] = value
		}
	}
	return env, nil
}

// findFile reads the requested configuration file, or the default one if it exists.
func (c *Config) findFile(src Sources, fromEnv string) error {
	file, hint := src.File, "give the right path"
	if file == "" && fromEnv != "" {
		file, hint = fromEnv, "give the right path in "+EnvConfig
	}
	named := file != ""
	if !named {
		if src.ConfigDir == "" {
			return nil
		}
		file = filepath.Join(src.ConfigDir, "pyvnode", "config.json")
	}
	raw, err := durable.ReadFile(file, MaxFile)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !named, !named && inaccessible(file):
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return &Error{Where: "config file " + file, Detail: "does not exist", Hint: hint}
	case err != nil:
		return fmt.Errorf("config file %s: %w", file, err)
	}
	c.File = file
	return c.parse(file, raw)
}

// inaccessible reports whether a file is in a directory that this user cannot search. That happens
// when root runs a command as another user.
func inaccessible(file string) bool {
	_, err := os.Lstat(file)
	return errors.Is(err, fs.ErrPermission)
}

// parse reads a configuration file: one JSON object of settings.
func (c *Config) parse(file string, raw []byte) error {
	where := "config file " + file
	fail := func(key, format string, args ...any) error {
		return &Error{Where: where, Key: key, Detail: fmt.Sprintf(format, args...)}
	}
	raw = record.TrimMark(raw)
	if what, hint := record.ForeignForm(raw); what != "" {
		return &Error{Where: where, Detail: "it is " + what, Hint: hint}
	}
	if !utf8.Valid(raw) {
		return fail("", "not UTF-8 text")
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	if tok, err := dec.Token(); err != nil || tok != json.Delim('{') {
		return fail("", "want one JSON object, such as {\"workers\": 2}")
	}
	seen := map[string]bool{}
	for dec.More() {
		tok, err := dec.Token()
		if err != nil {
			return fail("", "not JSON: %s", record.ExplainJSON(raw, err))
		}
		key, _ := tok.(string)
		var value json.RawMessage
		if err := dec.Decode(&value); err != nil {
			return fail(key, "not JSON: %s", record.ExplainJSON(raw, err))
		}
		i := slices.IndexFunc(c.values, func(v Value) bool { return v.Name == key })
		switch {
		case i < 0:
			var known []string
			for _, v := range c.values {
				known = append(known, v.Name)
			}
			return &Error{Where: where, Key: record.Shorten(key), Detail: "not a setting", Hint: suggest(key, "", known)}
		case seen[key]:
			return fail(key, "given twice")
		}
		seen[key] = true
		v := &c.values[i]
		text, err := scalar(v.Kind, value)
		if err == nil {
			err = v.check(text)
		}
		if err != nil {
			return fail(key, "%v", err)
		}
		v.Text, v.Source, v.Where = text, FromFile, file
	}
	if _, err := dec.Token(); err != nil {
		return fail("", "the JSON ends too early")
	}
	if _, err := dec.Token(); err != io.EOF {
		return fail("", "text after the JSON object")
	}
	return nil
}

// scalar checks that a JSON value has the type for a kind of setting, and converts it to text.
func scalar(kind Kind, value json.RawMessage) (string, error) {
	switch kind {
	case KindInteger:
		if value[0] != '-' && (value[0] < '0' || value[0] > '9') {
			return "", fmt.Errorf("%s is not allowed: want a number", record.Shorten(string(value)))
		}
		return string(value), nil
	case KindBool:
		if value[0] != 't' && value[0] != 'f' {
			return "", fmt.Errorf("%s is not allowed: want true or false", record.Shorten(string(value)))
		}
		return string(value), nil
	case KindList:
		var texts []string
		if value[0] != '[' || json.Unmarshal(value, &texts) != nil || slices.ContainsFunc(texts, unfitForList) {
			return "", fmt.Errorf("%s is not allowed: want a list of strings, such as [\"a\", \"b\"]", record.Shorten(string(value)))
		}
		return strings.Join(texts, listSeparator), nil
	}
	if value[0] != '"' {
		return "", fmt.Errorf("%s is not allowed: want a quoted string", record.Shorten(string(value)))
	}
	var text string
	err := json.Unmarshal(value, &text)
	return text, err
}

func unfitForList(text string) bool { return text == "" || strings.Contains(text, listSeparator) }

// Values returns all settings with their values, in the order of the table.
func (c *Config) Values() []Value { return slices.Clone(c.values) }

func (c *Config) value(name string) Value {
	return c.values[slices.IndexFunc(c.values, func(v Value) bool { return v.Name == name })]
}

// Text returns the value of a setting as text, or "" if it is unset. name must be in the table.
func (c *Config) Text(name string) string { return c.value(name).Text }

// Bool returns the value of a boolean setting.
func (c *Config) Bool(name string) bool { return c.Text(name) == "true" }

// Int returns the value of an integer setting.
func (c *Config) Int(name string) int {
	n, _ := strconv.Atoi(c.Text(name)) // validated when it was set
	return n
}

// List returns the elements of a list setting.
func (c *Config) List(name string) []string { return c.value(name).List() }

// Given reports whether a setting's value comes from a source other than the default.
func (c *Config) Given(name string) bool { return c.value(name).Source != FromDefault }

// ChangedSince returns the names of the settings whose values differ from those in old.
func (c *Config) ChangedSince(old *Config) (names []string) {
	for _, v := range c.values {
		if v.Text != old.Text(v.Name) {
			names = append(names, v.Name)
		}
	}
	return names
}

// DataError returns an error if there is no data directory, because none was given and the user has
// no home directory for the default.
func (c *Config) DataError() error { return c.noData }

// Data returns the data directory. It is empty if [Config.DataError] returns an error.
func (c *Config) Data() string { return c.Text(Data) }

// LegacyDir returns the adapter directory for original clients.
func (c *Config) LegacyDir() string {
	if dir := c.Text(LegacyDir); dir != "" {
		return dir
	}
	return filepath.Join(c.Data(), LegacyDirName)
}

// Format returns [FormatText] or [FormatJSON].
func (c *Config) Format() string { return c.Text(Format) }

// Workers returns how many processor cores to use; 0 means all.
func (c *Config) Workers() int { return c.Int(Workers) }

// CacheBytes returns the size of the database's cache.
func (c *Config) CacheBytes() int64 { return int64(c.Int(CacheMiB)) << 20 }

// MinFreeBytes returns the space to keep free on a disk of the given size.
func (c *Config) MinFreeBytes(disk uint64) uint64 {
	least := uint64(c.Int(MinFree)) << 20
	if c.Given(MinFree) {
		return least
	}
	return min(least, disk/4)
}

// Recipients returns the age recipients that can decrypt the secrets in a backup.
func (c *Config) Recipients() (all []age.Recipient) {
	for _, text := range c.List(BackupRecipients) {
		one, _ := ParseRecipients(strings.NewReader(text)) // validated when it was set
		all = append(all, one...)
	}
	return all
}

// LogLevel returns the minimum log level.
func (c *Config) LogLevel() slog.Level {
	var level slog.Level
	_ = level.UnmarshalText([]byte(c.Text(LogLevel))) // validated when it was set
	return level
}

// LogLevels returns the per-part log levels in the form that [Levels.Set] accepts.
func (c *Config) LogLevels() []string { return c.List(LogLevels) }

// suggest returns a hint with the known name closest to name, or all known names if none is close.
// The shared prefix is ignored when comparing.
func suggest(name, prefix string, known []string) string {
	name = strings.TrimPrefix(name, prefix)
	best, at := len(name)/2+1, -1
	for i, k := range known {
		if d := Distance(name, strings.TrimPrefix(k, prefix)); d < best {
			best, at = d, i
		}
	}
	if at < 0 {
		return "known settings: " + strings.Join(known, ", ")
	}
	return fmt.Sprintf("did you mean %s?", known[at])
}

// Distance returns the Levenshtein distance between the first 64 bytes of a and b.
func Distance(a, b string) int {
	a, b = a[:min(len(a), 64)], b[:min(len(b), 64)]
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := diagonal
			if a[i] != b[j] {
				change++
			}
			diagonal = row[j+1]
			row[j+1] = min(change, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
