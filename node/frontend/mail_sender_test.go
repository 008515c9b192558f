package frontend_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pyvnode/node/core/backup"

	"filippo.io/age"
	"github.com/emersion/go-smtp"

	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
	"pyvnode/node/services/serviceops"
)

func smtpError(code int, enhanced smtp.EnhancedCode, message string) error {
	return &smtp.SMTPError{Code: code, EnhancedCode: enhanced, Message: message}
}

// TestKill kills the node after the server has taken a message, but before it has said so.
func TestKill(t *testing.T) {
	t.Parallel()
	const voters, fatal = 30, 11
	var received atomic.Int32
	inFlight, killed := make(chan struct{}), make(chan struct{})
	o := newMailOffice(t, mailtest.Options{Received: func(mailtest.Message) error {
		if received.Add(1) == fatal {
			close(inFlight)
			<-killed
		}
		return nil
	}})
	process := o.startProcess()
	o.configure(o.setup())
	o.register(numbered(voters))
	nodetest.Must(t, addOfficer(o, "anna"))
	o.queue(card, voters)
	<-inFlight
	nodetest.Must(t, process.Process.Kill())
	_ = process.Wait() // reports the signal
	close(killed)
	o.keepsSecret("member29@example.org", codeIn(o.smtp.Messages()[0]))

	o.start()
	if !o.status().NeedsUnlock || !slices.ContainsFunc(o.node.Status().Warnings, func(w health.Warning) bool { return w.Reason == "mail-locked" && w.Grave }) {
		t.Errorf("the node does not ask for an unlock: %+v", o.status())
	}
	o.until("the officer is told", func() bool { return len(o.smtp.Messages()) == fatal+1 })
	wantText(t, messageTo(t, o.smtp.Messages(), "anna@example.org").Text, "Emails are waiting")

	// The code in flight may have arrived, unlike those behind it.
	o.pause()
	for _, r := range o.queue(mail.Mailing{Kind: mail.Card, DryRun: true}, 0).Recipients {
		arrived := slices.ContainsFunc(o.smtp.Messages(), func(m mailtest.Message) bool { return m.To == r.Address })
		if r.MayChangeAddress == arrived {
			t.Errorf("arrived is %v: %+v", arrived, r)
		}
	}
	o.resume()
	recipients, ids := map[string]bool{}, map[string]bool{}
	all := slices.DeleteFunc(o.smtp.Messages(), func(m mailtest.Message) bool { return codeIn(m) == "" })
	for _, m := range all {
		recipients[m.To], ids[m.Header.Get("Message-Id")] = true, true
	}
	if len(recipients) != voters || len(ids) != voters || len(all) != voters+1 {
		t.Errorf("%d messages with %d IDs went to %d voters; want one repeat among %d", len(all), len(ids), len(recipients), voters)
	}
}

// addOfficer adds a user who gets notices.
func addOfficer(o *office, name string) error {
	accounts, err := node.OpenAccounts(node.Options{Data: o.data})
	if err != nil {
		return err
	}
	err = accounts.Add(o.Context(), name, webtest.Password, 0)
	_, roles := accounts.ChangeRoles(o.Context(), name, users.Officer, 0)
	_, subscribe := localapi.Call(o.Context(), o.client, serviceops.Subscribe, mail.Subscription{User: name, Address: name + "@example.org"}, nil)
	return errors.Join(err, roles, subscribe, accounts.Close())
}

func TestTemporaryFailures(t *testing.T) {
	t.Parallel()
	var busy, overQuota atomic.Bool
	busy.Store(true)
	o := openOffice(t, mailtest.Options{
		Recipient: func(to string) error {
			if to == "member0@example.org" && busy.Load() {
				return smtpError(451, smtp.EnhancedCode{4, 7, 1}, "Greylisted")
			}
			return nil
		},
		Received: func(m mailtest.Message) error {
			switch {
			case overQuota.Load():
				return smtpError(550, smtp.EnhancedCode{5, 4, 5}, "Daily limit exceeded, not sent to "+m.To)
			case m.To == "member2@example.org":
				return smtpError(554, smtp.EnhancedCode{5, 7, 1}, "Spam: "+codeIn(m))
			}
			return nil
		},
	}, numbered(3))
	o.queue(card, 3)
	o.until("only the deferred message is left", func() bool { return o.status().Queued == 1 })
	deferred, spam := o.recipient(mail.Card, "Member 0"), o.recipient(mail.Card, "Member 2")
	if deferred.State != mail.Queued || deferred.NextTry.IsZero() || !strings.Contains(deferred.Reply, "Greylisted") {
		t.Errorf("deferred: %+v", deferred)
	}
	if spam.State != mail.Refused || spam.Reply != "554 5.7.1 Spam: [private]" || !spam.MayChangeAddress {
		t.Errorf("refused as spam: %+v", spam)
	}
	o.until("the node gives up", func() bool { o.node.Mail().SkipDelays(); return o.status().Queued == 0 })
	if r := o.recipient(mail.Card, "Member 0"); r.State != mail.Refused {
		t.Errorf("deferred for ever: %+v", r)
	}

	// A full quota pauses the queue, and is nobody's failure.
	busy.Store(false)
	overQuota.Store(true)
	o.queue(mail.Mailing{Kind: mail.Card, Again: true}, 3)
	o.until("sending pauses", func() bool { return o.status().Problem != nil })
	if s := o.status(); s.Queued != 3 || s.Problem.Reason != "mail-limit" {
		t.Errorf("over the quota: %+v", s)
	}
	overQuota.Store(false)
	o.node.Mail().SkipDelays()
	o.drain()
	messageTo(t, o.smtp.Messages(), "member0@example.org")
	o.keepsSecret("member0@example.org", "member1@example.org")
}

func TestRateLimit(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(3))
	slow := o.setup()
	slow.PerMinute = 1
	o.configure(slow)
	o.queue(card, 3)
	o.until("one message is sent", func() bool { return o.status().Queued < 3 })
	for range 3 { // each request wakes the sender
		if o.recipient(mail.Card, "Member 2").State != mail.Queued {
			t.Fatal("the limit was exceeded")
		}
	}
	o.configure(o.setup())
	o.drain()
}

func TestTestMessageMustBeTakenWhole(t *testing.T) {
	t.Parallel()
	for name, answer := range map[string]error{
		"accepts":  nil,
		"refuses":  smtpError(554, smtp.EnhancedCode{5, 7, 1}, "Spam"),
		"hangs up": mailtest.ErrHangUp,
	} {
		o := newMailOffice(t, mailtest.Options{Received: func(mailtest.Message) error { return answer }})
		o.start()
		o.configure(o.setup())
		if _, err := localapi.Call(t.Context(), o.client, serviceops.TestMail, "me@example.org", nil); (err == nil) != (answer == nil) {
			t.Errorf("the server %s, and the test returns %v", name, err)
		}
	}
}

func TestMailboxFailures(t *testing.T) {
	t.Parallel()
	o := newMailOffice(t, mailtest.Options{})
	o.start()
	test := func() error {
		_, err := localapi.Call(t.Context(), o.client, serviceops.TestMail, "me@example.org", nil)
		return err
	}
	wantReason(t, test(), "no-mailbox")
	other := func(options mailtest.Options) *mailtest.Server {
		s, err := mailtest.Start(t.TempDir(), options)
		nodetest.Must(t, err)
		t.Cleanup(s.Close)
		return s
	}
	plain, stranger := other(mailtest.Options{NoTLS: true}), other(mailtest.Options{})
	for _, c := range []struct {
		reason string
		change func(*mail.Setup)
	}{
		{"mail-login", func(s *mail.Setup) { s.Password = "guess-1234" }},
		{"mail-sender", func(s *mail.Setup) { s.User, s.Password = "", "" }},
		{"mail-encryption", func(s *mail.Setup) { s.Port = plain.Port }},
		{"mail-encryption", func(s *mail.Setup) { s.Security = mail.ImplicitTLS }},
		{"mail-certificate", func(s *mail.Setup) { s.Port = stranger.Port }},
	} {
		setup := o.setup()
		c.change(&setup)
		o.configure(setup)
		err := test()
		if wantReason(t, err, c.reason); strings.Contains(err.Error(), "guess-1234") {
			t.Errorf("the error has the password: %v", err)
		}
	}
	if len(plain.Messages())+len(stranger.Messages()) > 0 {
		t.Error("a message was sent without verified TLS")
	}

	// The stored password is kept, but not for another server.
	setup := o.setup()
	o.configure(setup)
	setup.Password, setup.Name = "", "The Office"
	o.configure(setup)
	nodetest.Must(t, test())
	wantText(t, o.smtp.Messages()[0].Header.Get("From"), "The Office")
	for _, change := range []func(*mail.Setup){
		func(s *mail.Setup) { s.Port = stranger.Port },
		func(s *mail.Setup) { s.Security = "none" },
		func(s *mail.Setup) { s.From = "-oQ@example.org" },
		func(s *mail.Setup) { s.Name = "Office\r\nBcc: x@example.org" },
		func(s *mail.Setup) { s.Host = "unix:///run/smtp" },
		func(s *mail.Setup) { s.PerMinute = -1 },
	} {
		bad := setup
		change(&bad)
		_, err := localapi.Call(t.Context(), o.client, serviceops.ConfigureMail, bad, nil)
		wantReason(t, err, "bad-mailbox")
	}
	o.keepsSecret()
}

func TestImplicitTLS(t *testing.T) {
	t.Parallel()
	o := newMailOffice(t, mailtest.Options{ImplicitTLS: true})
	o.start()
	setup := o.setup()
	setup.Security = mail.ImplicitTLS
	o.configure(setup)
	o.register(numbered(60)) // more than one connection carries
	if sent := o.send(card, 60); len(sent) != 60 {
		t.Errorf("%d messages arrived", len(sent))
	}
}

func TestSendmail(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	dir := t.TempDir()
	program := filepath.Join(dir, "sendmail")
	nodetest.Must(t, os.WriteFile(program, []byte(`#!/bin/sh
cd "$(dirname "$0")" && cat >message || exit 1
if grep -q member1@ message; then echo "User unknown" >&2; exit 67; fi
echo "a warning is no failure" >&2
echo "$@" >arguments && mv message accepted
`), 0o700))
	o := newMailOffice(t, mailtest.Options{})
	o.start(func(options *node.RunOptions) { options.Sendmail = program })
	o.configure(mail.Setup{Mailbox: mail.Mailbox{From: "office@example.org", PerMinute: mail.MaxPerMinute}})
	o.register(numbered(2))
	o.queue(card, 2)
	o.until("both were handed over", func() bool { o.node.Mail().SkipDelays(); return o.status().Queued == 0 }) // a parallel fork can keep the script busy

	arguments, err := os.ReadFile(filepath.Join(dir, "arguments"))
	raw, err2 := os.ReadFile(filepath.Join(dir, "accepted"))
	m, err3 := mailtest.Parse(raw)
	nodetest.Must(t, errors.Join(err, err2, err3))
	if string(arguments) != "-i -t -f office@example.org\n" || !strings.Contains(m.Header.Get("To"), "<member0@example.org>") || codeIn(m) == "" {
		t.Errorf("sendmail %s got:\n%s", arguments, raw)
	}
	if r := o.recipient(mail.Card, "Member 1"); r.State != mail.Refused || !strings.Contains(r.Reply, "User unknown") || !r.MayChangeAddress {
		t.Errorf("the unknown recipient: %+v", r)
	}
}

// restore backs the node up, and continues with a restored copy.
func (o *office) restore() {
	nodetest.Must(o, o.node.Close())

	identity, err := backup.NewIdentity()
	nodetest.Must(o, err)
	n, err := node.OpenForReading(o.Context(), node.Options{Data: o.data})
	nodetest.Must(o, err)
	backup := recovery.BackupOptions{Stores: node.Stores, Dir: o.TempDir(), Data: o.data, LegacyDir: filepath.Join(o.data, "legacy")}
	backup.Recipients = []age.Recipient{identity.Recipient()}
	_, err = recovery.Backup(o.Context(), n.Reader, backup)
	nodetest.Must(o, errors.Join(err, n.Close()))
	o.data += "2"
	_, err = recovery.Restore(o.Context(), backup.Dir, recovery.RestoreOptions{Stores: node.Stores, Options: node.Options{Data: o.data, Alone: true},
		Unlock: func(bool) ([]age.Identity, error) { return []age.Identity{identity}, nil }})
	nodetest.Must(o, err)

	o.start()
}

// TestRestore restores a backup that was made while messages were queued.
func TestRestore(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(3))
	o.open()
	broken := o.setup()
	broken.PerMinute = 1
	o.configure(broken)
	o.queue(mail.Mailing{Kind: mail.Reminder}, 3)
	o.until("one message is sent", func() bool { return o.status().Queued < 3 })
	o.restore()
	if s := o.status(); s.Mailbox == nil || s.NeedsUnlock || s.Queued > 0 {
		t.Errorf("after the restore: %+v", s)
	}
	o.configure(mail.Setup{Mailbox: o.setup().Mailbox}) // with the restored password
	if report := o.queue(mail.Mailing{Kind: mail.Reminder}, 0); report.Unrecorded != 3 {
		t.Errorf("%d messages are unrecorded", report.Unrecorded)
	}
	o.send(mail.Mailing{Kind: mail.Reminder, Only: o.recipient(mail.Reminder, "Member 2").ID}, 1)
	for _, r := range o.queue(mail.Mailing{Kind: mail.Reminder}, 0).Recipients {
		if inDoubt := strings.Contains(r.Reply, "before the restore"); inDoubt == (r.Name == "Member 2") {
			t.Errorf("%s is listed as %s, with the reply %q", r.Name, r.State, r.Reply)
		}
	}
	o.send(mail.Mailing{Kind: mail.Reminder, Again: true}, 3)
	if report := o.queue(mail.Mailing{Kind: mail.Reminder}, 0); report.Unrecorded != 0 {
		t.Errorf("%d messages are still unrecorded", report.Unrecorded)
	}
}

func TestNotices(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(1)) // its desk waits to be opened
	_, err := localapi.Call(t.Context(), o.client, serviceops.Subscribe, mail.Subscription{User: "nobody", Address: "nobody@example.org"}, nil)
	wantReason(t, err, "no-such-user")
	nodetest.Must(t, addOfficer(o, "anna"))
	if o.node.Mail().CheckNotices(t.Context(), 1); len(o.smtp.Messages()) > 0 {
		t.Error("a task was reported as soon as it appeared")
	}
	o.until("the task is reported", func() bool { o.node.Mail().CheckNotices(t.Context(), 2); return len(o.smtp.Messages()) > 0 })
	wantText(t, messageTo(t, o.smtp.Messages(), "anna@example.org").Text, "Roof", o.node.Status().Web)

	nodetest.Must(t, o.node.Close())
	o.start()
	if o.node.Mail().CheckNotices(t.Context(), 3); len(o.smtp.Messages()) != 1 {
		t.Errorf("the task was reported %d times", len(o.smtp.Messages()))
	}
	o.keepsSecret("anna@example.org")
}

// BenchmarkCards emails 10,000 voting cards. The node has a process of its own, so that the memory
// is its alone.
func BenchmarkCards(b *testing.B) {
	const voters = 10_000
	for b.Loop() {
		var received atomic.Int32
		o := newMailOffice(b, mailtest.Options{Discard: true, Received: func(mailtest.Message) error { received.Add(1); return nil }})
		process := o.startProcess()
		o.configure(o.setup())
		o.register(numbered(voters))
		status := "/proc/" + strconv.Itoa(process.Process.Pid)
		_ = os.WriteFile(status+"/clear_refs", []byte("5"), 0) // resets the peak; only Linux reports memory
		before := memory(status+"/status", "VmRSS")

		start := time.Now()
		o.queue(card, voters)
		queued := time.Since(start)
		o.drain()
		if received.Load() != voters {
			b.Fatalf("%d messages arrived", received.Load())
		}
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(queued.Seconds(), "s-to-queue")
		b.ReportMetric(time.Since(start).Seconds(), "s-in-all")
		b.ReportMetric(before, "MiB-before")
		b.ReportMetric(memory(status+"/status", "VmHWM"), "MiB-peak")
	}
}

// memory returns a field of a process's status file in MiB, or 0.
func memory(file, field string) (mib float64) {
	raw, _ := os.ReadFile(file)
	_, rest, _ := strings.Cut(string(raw), field+":")
	_, _ = fmt.Sscan(rest, &mib)
	return mib / 1024
}
