package mail

import (
	"bytes"
	"cmp"
	"context"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode"

	"golang.org/x/crypto/chacha20poly1305"
	"golang.org/x/net/idna"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// File is the file in a data directory that holds the mailbox settings and the officers'
// addresses. Its key is derived from the node's key, not the vault's, because a node must be able
// to tell its officers that the vault needs unlocking.
const File = "mailbox"

const (
	fileHeader = "pyvnode-mailbox 1\n"
	maxFile    = 256 << 20 // a card that is out has a trace of 38 bytes
	maxField   = 1000
)

// Limits of [Mailbox.PerMinute]. The default stays below the limits of the common providers.
const (
	DefaultPerMinute = 20
	MaxPerMinute     = 600_000
)

// The values of [Mailbox.Security]. There is no way to send without TLS.
const (
	StartTLS    = "starttls"
	ImplicitTLS = "tls"
)

// Mailbox is the account that the node sends through. With a sendmail command, only From, Name
// and PerMinute apply.
type Mailbox struct {
	From      string `json:"from"`               // the sender's address
	Name      string `json:"name,omitempty"`     // the sender's name; defaults to the organisation's
	Host      string `json:"host,omitempty"`     // the SMTP server
	Port      int    `json:"port,omitempty"`     // defaults to 587, or 465 with implicit TLS
	Security  string `json:"security,omitempty"` // starttls or tls; defaults to tls on port 465, and starttls otherwise
	User      string `json:"user,omitempty"`     // empty if the server needs no login
	PerMinute int    `json:"per_minute,omitempty"`
}

// Setup is a request to change the mailbox.
type Setup struct {
	Mailbox
	// Password may be left empty to keep the stored one, unless the server or the user changes.
	Password string `json:"password,omitempty"`
}

// A Provider has the SMTP settings of a well-known email service.
type Provider struct {
	ID, Name, Host string
	Port           int
}

// Providers returns the presets that the console and the command line offer.
func Providers() []Provider {
	return []Provider{
		{"gmail", "Gmail or Google Workspace", "smtp.gmail.com", 465},
		{"microsoft", "Microsoft 365, if its administrator allows it", "smtp.office365.com", 587},
		{"icloud", "iCloud Mail", "smtp.mail.me.com", 587},
		{"yahoo", "Yahoo Mail", "smtp.mail.yahoo.com", 465},
		{"fastmail", "Fastmail", "smtp.fastmail.com", 465},
	}
}

// UseProvider fills in the server of the provider with an ID, and reports whether there is one.
func (m *Mailbox) UseProvider(id string) bool {
	for _, p := range Providers() {
		if p.ID == id {
			m.Host, m.Port, m.Security, m.User = p.Host, p.Port, "", cmp.Or(m.User, m.From)
			return true
		}
	}
	return false
}

var errNoMailbox = problem.New(problem.ClassFailure, "no-mailbox", "email is not set up", "set up the mailbox that it is sent from", problem.Do(problem.SetUpMail))

// FieldError reports an invalid setting of the mailbox.
type FieldError struct {
	Field         string // its JSON name
	Message, Hint string
}

func (e *FieldError) Error() string { return e.Message }

// Explain implements [problem.Explained].
func (e *FieldError) Explain() *problem.Problem {
	return problem.Because(problem.ClassUsage, "bad-mailbox", e.Hint)
}

func badMailbox(field, hint, format string, args ...any) error {
	return &FieldError{field, fmt.Sprintf(format, args...), hint}
}

// normalise validates the settings and fills in their defaults.
func (s *Setup) normalise(sendmail bool) (err error) {
	if s.From, err = parseAddress(s.From); err != nil || strings.HasPrefix(s.From, "-") {
		return badMailbox("from", "give the mailbox's own address, such as office@example.org", "the sender is not an email address")
	}
	for field, text := range map[string]string{"name": s.Name, "host": s.Host, "user": s.User, "password": s.Password} {
		if len(text) > maxField || strings.ContainsFunc(text, unicode.IsControl) {
			return badMailbox(field, "", "the %s must be one line of at most %d bytes", field, maxField)
		}
	}
	if s.PerMinute = cmp.Or(s.PerMinute, DefaultPerMinute); s.PerMinute < 1 || s.PerMinute > MaxPerMinute {
		return badMailbox("per_minute", "", "the number of emails a minute must be from 1 to %d", MaxPerMinute)
	}
	if sendmail {
		*s = Setup{Mailbox: Mailbox{From: s.From, Name: s.Name, PerMinute: s.PerMinute}}
		return nil
	}
	if _, notIP := netip.ParseAddr(s.Host); notIP != nil {
		if s.Host, err = idna.Lookup.ToASCII(s.Host); err != nil || s.Host == "" {
			return badMailbox("host", "give only its name, such as smtp.example.org", "the mail server is missing or not a host name")
		}
	}
	if s.Security == "" && s.Port == 465 {
		s.Security = ImplicitTLS
	}
	switch s.Security = cmp.Or(s.Security, StartTLS); s.Security {
	case StartTLS:
		s.Port = cmp.Or(s.Port, 587)
	case ImplicitTLS:
		s.Port = cmp.Or(s.Port, 465)
	default:
		return badMailbox("security", "choose starttls or tls", "email is never sent without encryption")
	}
	if s.Port < 1 || s.Port > 65535 {
		return badMailbox("port", "it is usually 465 or 587", "the port must be from 1 to 65535")
	}
	return nil
}

// config is the content of [File].
type config struct {
	Setup       *Setup                      `json:"mailbox,omitempty"`
	Subscribers map[string]string           `json:"subscribers,omitempty"` // addresses for notices, by user name
	Notified    map[string]time.Time        `json:"notified,omitempty"`    // see [Service.notify]
	Summaries   map[string]Summary          `json:"summaries,omitempty"`
	Traces      map[record.ContentID]traces `json:"traces,omitempty"` // by ballot
	// Restored holds the keys of the summaries whose deliveries were lost in a restore. Unlike
	// [Summary.Unrecorded], it outlasts a new mailing, which skips the cards whose codes are lost.
	Restored map[string]bool `json:"restored,omitempty"`
}

func configCipher(secret []byte) (cipher.AEAD, error) {
	key, err := hkdf.Key(sha256.New, secret, nil, fileHeader, chacha20poly1305.KeySize)
	if err != nil {
		return nil, err
	}
	return chacha20poly1305.NewX(key)
}

func (s *Service) readConfig() (*config, error) {
	path, c := filepath.Join(s.o.Data, File), new(config)
	raw, err := durable.ReadFile(path, maxFile)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}
	if err != nil {
		return c, err
	}
	if sealed, ok := bytes.CutPrefix(raw, []byte(fileHeader)); ok && len(sealed) > s.aead.NonceSize() {
		plain, err := s.aead.Open(nil, sealed[:s.aead.NonceSize()], sealed[s.aead.NonceSize():], nil)
		if err == nil && json.Unmarshal(plain, c) == nil {
			return c, nil
		}
	}
	return new(config), &durable.DamageError{Path: path, Detail: "this node's key does not open it"}
}

// updateConfig applies change to a copy of the configuration, and stores and publishes the copy.
func (s *Service) updateConfig(change func(*config) error) error {
	s.configMu.Lock()
	defer s.configMu.Unlock()
	old := s.config.Load()
	c := &config{old.Setup, map[string]string{}, map[string]time.Time{}, old.Summaries, old.Traces, old.Restored}
	maps.Copy(c.Subscribers, old.Subscribers)
	maps.Copy(c.Notified, old.Notified)
	if err := change(c); err != nil {
		return err
	}
	plain, err := json.Marshal(c)
	if err != nil {
		return err
	}
	nonce := make([]byte, s.aead.NonceSize())
	_, _ = rand.Read(nonce) // never fails
	if err := durable.WriteFile(filepath.Join(s.o.Data, File), s.aead.Seal(append([]byte(fileHeader), nonce...), nonce, plain, nil), 0o600); err != nil {
		return err
	}
	s.config.Store(c)
	return nil
}

// CheckFile reports whether the node's secret fails to open the settings in a data directory.
func CheckFile(data string, secret []byte) (err error) {
	s := &Service{o: Options{Data: data}}
	if s.aead, err = configCipher(secret); err != nil {
		return err
	}
	_, err = s.readConfig()
	return err
}

// Rekey encrypts the settings in a data directory for the node's next key. It does nothing if the old
// secret does not open them, as when it is called again.
func Rekey(data string, old, next []byte) (err error) {
	s := &Service{o: Options{Data: data}}
	if s.aead, err = configCipher(old); err != nil {
		return err
	}
	if _, err := os.Lstat(filepath.Join(data, File)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	c, err := s.readConfig()
	if errors.As(err, new(*durable.DamageError)) {
		return nil
	}
	if err != nil {
		return err
	}
	s.config.Store(c)
	if s.aead, err = configCipher(next); err != nil {
		return err
	}
	return s.updateConfig(func(*config) error { return nil })
}

// Configure stores the mailbox settings. Waiting messages are sent through the new mailbox.
func (s *Service) Configure(setup Setup) error {
	if err := setup.normalise(s.o.Sendmail != ""); err != nil {
		return err
	}
	defer s.RetryNow()
	return s.updateConfig(func(c *config) error {
		// The stored password is never sent to another server, where it could be captured.
		if old := c.Setup; setup.Password == "" && old != nil && old.Host == setup.Host && old.Port == setup.Port && old.User == setup.User {
			setup.Password = old.Password
		}
		if (setup.User == "") != (setup.Password == "") {
			return badMailbox("password", "after a change of server or user, give the password again", "a login needs both a user name and a password")
		}
		c.Setup = &setup
		return nil
	})
}

// RemoveMailbox deletes the mailbox settings and the password. Queued messages stay queued.
func (s *Service) RemoveMailbox() error {
	defer s.RetryNow()
	return s.updateConfig(func(c *config) error {
		c.Setup = nil
		return nil
	})
}

// Test sends a test message at once, bypassing the queue.
func (s *Service) Test(ctx context.Context, address string) error {
	l := newOfficeLetter("test.subject")
	l.say("test.body")
	if err := s.sendNow(ctx, address, l.Letter); err != nil {
		return err
	}

	s.mu.Lock()
	if s.outbox != nil {
		s.outbox.streak.succeeded()
	}
	s.mu.Unlock()
	s.RetryNow() // the mailbox works again
	return nil
}
