package mail

import (
	"cmp"
	"context"
	"crypto/cipher"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// Options configure a [Service]. All are required unless noted.
type Options struct {
	Data   string // the data directory
	Secret []byte // the seed of the node's key, which protects [File]
	// Sendmail is a command that replaces SMTP, and CAFile a PEM file of additional certificate
	// authorities for SMTP. Both are optional, and come only from the machine's own settings.
	Sendmail, CAFile string
	// HidesBook, if set, reports whether a book is for members, so that donors get no link to it.
	HidesBook func(context.Context, record.ContentID) bool
	// MemberLink returns the URL of this party's member link, or "" if it has none. MakeMemberLink
	// makes one if there is none.
	MemberLink     func(context.Context) (string, error)
	MakeMemberLink func(context.Context) error
	// HasMemberLink reports whether this party has a member link, even if it has no URL now.
	HasMemberLink func(context.Context) (bool, error)
	// ResultSecret returns the secret of the link to a result. Only a private network needs it.
	ResultSecret func(ctx context.Context, ballot record.ContentID) (string, error)

	Genesis   *ledger.Genesis
	Elections ballots.Elections
	Books     books.Books
	// Chain ends with Genesis. It may be nil if the parties have never changed.
	Chain *handover.Chain
	// Receipt returns the ledger receipt of an entry in this or an earlier network.
	Receipt func(ctx context.Context, network ledger.Hash, at records.Place) ([]byte, error)
	// Status provides the public addresses for links, and the warnings for notices.
	Status func() health.Status
	// Links returns the URLs of the voting page and the public pages, and Entries the size of the
	// ledger. They are called for every message.
	Links   func() (voting, pages string)
	Entries func() uint64
	// VerifyAddress returns an error if voters cannot reach the voting page.
	VerifyAddress func(context.Context) error
	// Branding returns the organisation's name and logo.
	Branding func() Branding
	// IsOfficer reports whether a user may still receive notices.
	IsOfficer func(ctx context.Context, user string) bool
	Log       *slog.Logger
}

// Branding identifies the organisation in its messages.
type Branding struct {
	Name string
	Logo []byte // a PNG image; optional
}

// Service sends a node's email. It is safe for concurrent use.
type Service struct {
	o    Options
	aead cipher.AEAD // for File
	wake chan struct{}

	configMu sync.Mutex // serialises updates
	config   atomic.Pointer[config]
	tasks    atomic.Pointer[TaskLister]
	counted  atomic.Pointer[fs.FileInfo] // the version of the vault that VaultUsed last handled
	progress atomic.Pointer[progress]    // lets Status avoid mu, which is held during slow ledger queries

	mu       sync.Mutex
	outbox   *outbox // nil unless it is in use or has queued messages
	failures int     // consecutive failures of the mailbox
	failure  *problem.Problem
	resumeAt time.Time // end of the pause after a failure
}

// progress is a snapshot of the queue.
type progress struct {
	queued    int
	summaries map[string]Summary
	failure   *problem.Problem
	resumeAt  time.Time
	refreshed fs.FileInfo
}

// New returns a service. It sends queued messages and notices only during [Service.Run].
func New(o Options) (*Service, error) {
	aead, err := configCipher(o.Secret)
	if err != nil {
		return nil, err
	}
	s := &Service{o: o, aead: aead, wake: make(chan struct{}, 1)}
	c, err := s.readConfig()
	if err != nil { // no reason to keep the node from starting
		o.Log.Error("the mailbox settings cannot be read; set up email again", "error", err)
	}
	s.config.Store(c)
	s.progress.Store(new(progress))
	return s, nil
}

// Run sends queued messages and notices until ctx is done.
func (s *Service) Run(ctx context.Context) {
	var notices sync.WaitGroup
	notices.Go(func() { s.sendNotices(ctx) })
	s.sendQueued(ctx)
	notices.Wait()
}

// Status describes the mailbox and the queue. It has no secrets.
type Status struct {
	Mailbox  *Mailbox `json:"mailbox"`            // null until email is set up
	Sendmail bool     `json:"sendmail,omitempty"` // the node's settings name a sendmail command
	Queued   int      `json:"queued"`             // messages that wait; 0 while NeedsUnlock is set
	// NeedsUnlock is set if messages wait, but the vault has not been unlocked since the node started.
	NeedsUnlock bool `json:"needs_unlock,omitempty"`
	// Problem is the reason why sending is paused until NextTry.
	Problem *problem.Problem `json:"problem,omitempty"`
	NextTry time.Time        `json:"next_try,omitzero"`
	// Notices has the addresses to which notices are sent, by user name.
	Notices map[string]string `json:"notices,omitempty"`
}

// Paused reports whether messages wait for the mailbox to work again, or for the vault after a restart.
func (s Status) Paused() bool { return s.NeedsUnlock || (s.Queued > 0 && s.Problem != nil) }

// Status returns the state of the mailbox and the queue. It needs no vault and does not block.
func (s *Service) Status() Status {
	c, p := s.config.Load(), s.progress.Load()
	status := Status{Sendmail: s.o.Sendmail != "", Queued: p.queued, Problem: p.failure, NextTry: p.resumeAt, Notices: maps.Clone(c.Subscribers)}
	status.NeedsUnlock = p.queued == 0 && vault.OutboxWaiting(s.o.Data) && s.progress.Load() == p
	if c.Setup != nil {
		status.Mailbox = new(c.Setup.Mailbox)
	}
	return status
}

// Reasons of the warnings about email.
const (
	reasonLocked = "mail-locked"
	reasonPaused = "mail-paused"
)

// Warnings returns the problems that keep queued messages from being sent.
func (s *Service) Warnings() []health.Warning {
	switch status := s.Status(); {
	case status.NeedsUnlock:
		return []health.Warning{{Reason: reasonLocked, Grave: true, Message: "emails are waiting to be sent since pyvnode was restarted",
			Hint: "give the passphrase of the private details, and sending continues", ToDo: problem.Do(problem.ResumeMail)}}
	case status.Problem != nil:
		task := problem.SetUpMail
		switch status.Problem.Reason {
		case causeLimit.reason, causeRepeated.reason, reasonDisk:
			task = problem.ResumeMail // other settings would not help
		}
		return []health.Warning{{Reason: reasonPaused, Message: problem.Plural(status.Queued, "email waits", "emails wait") + ": " + status.Problem.Message,
			Hint: status.Problem.Hint, ToDo: problem.Do(task)}}
	}
	return nil
}

// Resume continues sending after a restart, and erases what the outbox should no longer hold. Call
// it whenever the vault is unlocked, and after entries are forgotten.
func (s *Service) Resume(ctx context.Context, v *vault.Vault) error {
	if !vault.HasOutbox(s.o.Data) && !vault.OutboxWaiting(s.o.Data) {
		return nil
	}
	return s.withOutbox(ctx, v, func(*outbox) error { return nil })
}

// WithVault calls do with the vault opened by key, for a caller in another process.
func (s *Service) WithVault(ctx context.Context, key vault.Key, do func(*vault.Vault) error) error {
	v, err := vault.Open(ctx, s.o.Data, s.o.Genesis.Network(), key)
	if err != nil {
		return err
	}
	return errors.Join(do(v), v.Close())
}

// Discard calls remove, which must take the vault away, and drops the queued messages with it.
func (s *Service) Discard(remove func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.outbox = nil
	s.publish()
	return errors.Join(remove(), s.changeSummaries(func(all map[string]Summary) { clear(all) }))
}

// withOutbox calls do with the outbox, after sweeping and refreshing it.
func (s *Service) withOutbox(ctx context.Context, v *vault.Vault, do func(*outbox) error) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.outbox == nil {
		if !vault.HasOutbox(s.o.Data) {
			if err := s.markUnrecorded(); err != nil {
				return err
			}
		}
		if s.outbox, err = openOutbox(ctx, v); err != nil {
			return err
		}
	}
	defer s.signal()
	defer s.settle()
	if err := s.outbox.sweep(ctx, s.o.Elections, v); err != nil {
		return err
	}
	if err := s.refresh(ctx, v, s.outbox); err != nil { // the messages can still be listed and cancelled
		s.o.Log.Warn("cannot update the waiting emails", "error", err)
	}
	err = cmp.Or(do(s.outbox), s.outbox.countMoved(v), s.saveSummaries(), s.saveTraces(), s.dropSpentTraces(ctx))
	if failed := s.outbox.copySent(ctx, v); failed != nil { // the messages are queued regardless
		s.o.Log.Warn("cannot copy the list of sent letters to the vault; the next unlock tries again", "error", failed)
	}
	return err
}

// settle closes the outbox if nothing waits in it, so that no codes or addresses stay in memory,
// and publishes the queue's state. The caller must hold mu.
func (s *Service) settle() {
	if s.outbox != nil && len(s.outbox.queue) == 0 {
		if err := errors.Join(s.outbox.close(), s.saveSummaries(), s.saveTraces()); err != nil {
			s.pause(diskProblem(err))
		} else {
			s.outbox = nil
		}
	}
	s.publish()
}

func (s *Service) publish() {
	if s.outbox == nil {
		s.failures, s.failure, s.resumeAt = 0, nil, time.Time{}
		s.progress.Store(new(progress))
		return
	}
	s.progress.Store(&progress{len(s.outbox.queue), maps.Clone(s.outbox.summaries), s.failure, s.resumeAt, s.outbox.refreshed})
}

// signal wakes the sender.
func (s *Service) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// RetryNow ends the pause after a failure of the mailbox.
func (s *Service) RetryNow() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failures, s.failure, s.resumeAt = 0, nil, time.Time{}
	s.publish()
	s.signal()
}
