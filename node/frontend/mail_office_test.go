package frontend_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
	"pyvnode/node/services/serviceops"
	"pyvnode/p2p"
)

// With childData set, the test binary runs a node until its standard input is closed.
const childData, childCA = "MAIL_TEST_DATA", "MAIL_TEST_CA"

func TestMain(m *testing.M) {
	data := os.Getenv(childData)
	if data == "" {
		os.Exit(m.Run())
	}
	r, err := node.Run(context.Background(), runOptions(data, os.Getenv(childCA), io.Discard))
	if err == nil {
		fmt.Println("ready")
		_, _ = io.Copy(io.Discard, os.Stdin)
		err = r.Close()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runOptions(data, ca string, log io.Writer) node.RunOptions {
	local := func() *web.Options { return &web.Options{Listen: "127.0.0.1:0"} }
	return node.RunOptions{
		Options: node.Options{Data: data, Alone: true, Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))},
		Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		Web:     local(), Public: local(), CastPage: local(), Cast: true, MailCA: ca,
	}
}

// office is a node with a vault and a mailbox on a real SMTP server. Tests reach it as commands do.
type office struct {
	testing.TB
	data    string
	genesis *ledger.Genesis
	key     vault.Key
	smtp    *mailtest.Server
	log     webtest.Log
	node    *node.Running // nil if the node runs in another process
	client  *localapi.Client
	ballot  record.ContentID
}

// newMailOffice returns an office whose node has not been started.
func newMailOffice(t testing.TB, server mailtest.Options) *office {
	dir, err := os.MkdirTemp("", "m") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	o := &office{TB: t, data: filepath.Join(dir, "node")}
	o.genesis, _, err = node.FoundNetwork(t.Context(), o.data, ledger.GenesisDoc{Name: "Allotment Society", Strength: 1})
	nodetest.Must(t, err)
	o.key, err = vault.CreateKeyFile(filepath.Join(dir, "key"), o.data)
	nodetest.Must(t, err)
	nodetest.Must(t, registry.CreateVault(t.Context(), o.data, o.key))
	o.smtp, err = mailtest.Start(dir, server)
	nodetest.Must(t, err)
	t.Cleanup(o.smtp.Close)
	return o
}

// openOffice returns a running office with a ballot for a list of voters.
func openOffice(t testing.TB, server mailtest.Options, list string) *office {
	o := newMailOffice(t, server)
	o.start()
	o.configure(o.setup())
	o.register(list)
	return o
}

func (o *office) start(change ...func(*node.RunOptions)) {
	options := runOptions(o.data, o.smtp.CAFile, &o.log)
	for _, f := range change {
		f(&options)
	}
	r, err := node.Run(o.Context(), options)
	nodetest.Must(o, err)
	o.Cleanup(func() { nodetest.Must(o, r.Close()) })
	o.node = r
	o.dial()
}

// startProcess runs the node in another process.
func (o *office) startProcess() *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), childData+"="+o.data, childCA+"="+o.smtp.CAFile), os.Stderr
	in, err := cmd.StdinPipe()
	nodetest.Must(o, err)
	out, err := cmd.StdoutPipe()
	nodetest.Must(o, err)
	nodetest.Must(o, cmd.Start())
	o.Cleanup(func() {
		_ = in.Close()
		_ = cmd.Wait() // the test may have killed it
	})
	_, err = fmt.Fscanln(out, new(string))
	nodetest.Must(o, err)
	o.dial()
	return cmd
}

func (o *office) dial() {
	client, err := localapi.Dial(o.Context(), o.data)
	nodetest.Must(o, err)
	o.Cleanup(client.Close)
	o.client = client
}

func (o *office) setup() mail.Setup {
	return mail.Setup{Password: mailtest.Password,
		Mailbox: mail.Mailbox{From: mailtest.User, Host: "127.0.0.1", Port: o.smtp.Port, User: mailtest.User, PerMinute: mail.MaxPerMinute}}
}

func (o *office) configure(setup mail.Setup) {
	o.Helper()
	_, err := localapi.Call(o.Context(), o.client, serviceops.ConfigureMail, setup, nil)
	nodetest.Must(o, err)
}

func (o *office) act(a ballots.Act) *ballots.Acted {
	o.Helper()
	if a.Action != election.ActionDefine {
		a.Ballot = "Roof"
	}
	done, err := remote.Elections(o.client).Act(o.Context(), a, nil)
	nodetest.Must(o, err)
	return done
}

func (o *office) withRegistry(do func(*registry.Registry) error) {
	o.Helper()
	v, err := registry.OpenVault(o.Context(), o.data, o.key)
	nodetest.Must(o, err)
	defer func() { _ = v.Close() }()
	own, err := identity.Read(o.data)
	nodetest.Must(o, err)
	names := map[ledger.Origin]string{ledger.OriginOf(own): "Hall"}
	nodetest.Must(o, do(&registry.Registry{Elections: remote.Elections(o.client), Genesis: o.genesis, Vault: v, Names: names}))
}

// register defines the ballot and registers a list of voters, as the console does.
func (o *office) register(list string, change ...func(*ballots.BallotDraft)) {
	o.Helper()
	draft := ballottest.Roof()
	for _, f := range change {
		f(draft)
	}
	o.ballot = o.act(ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID
	o.withRegistry(func(r *registry.Registry) error {
		ask := registry.EnterRoll{Ballot: "Roof", Cards: o.cardFiles().Dir, KeepMembers: true, DryRun: true}
		ask.Read.Otherwise = "card"
		plan, err := r.EnterRoll(o.Context(), strings.NewReader(list), ask, nil)
		if err == nil {
			ask.DryRun, ask.Agreed = false, plan.Agree
			_, err = r.EnterRoll(o.Context(), strings.NewReader(list), ask, nil)
		}
		return err
	})
}

func (o *office) cardFiles() registry.CardFiles { return registry.CardFilesOf(o.data, o.ballot) }

func (o *office) open() {
	o.act(ballots.Act{Action: election.ActionServe})
	o.act(ballots.Act{Action: election.ActionOpen})
}

func (o *office) close() {
	o.act(ballots.Act{Action: election.ActionClosing})
	o.act(ballots.Act{Action: election.ActionClose})
}

// numbered returns a list of n voters.
func numbered(n int) string {
	var list strings.Builder
	list.WriteString("name,email\n")
	for i := range n {
		fmt.Fprintf(&list, "Member %d,member%d@example.org\n", i, i)
	}
	return list.String()
}

func (o *office) try(m mail.Mailing) (*mail.Report, error) {
	if m.Of == "" {
		m.Of = "Roof"
	}
	return localapi.Call(o.Context(), o.client, serviceops.SendKeyedMail, serviceops.KeyedMailing{Mailing: m}.Keyed(o.key), nil)
}

// queue sends a request and checks how many recipients it selects.
func (o *office) queue(m mail.Mailing, want int) *mail.Report {
	o.Helper()
	report, err := o.try(m)
	nodetest.Must(o, err)
	if report.Selected != want {
		o.Fatalf("%d recipients are selected, want %d: %+v", report.Selected, want, report.Recipients)
	}
	return report
}

// send is like queue, but waits for the queue to drain and returns the new messages.
func (o *office) send(m mail.Mailing, want int) []mailtest.Message {
	o.Helper()
	before := len(o.smtp.Messages())
	o.queue(m, want)
	o.drain()
	return o.smtp.Messages()[before:]
}

func (o *office) refused(m mail.Mailing, reason string) {
	o.Helper()
	_, err := o.try(m)
	wantReason(o, err, reason)
}

func wantReason(t testing.TB, err error, reason string) {
	t.Helper()
	if err == nil || explain.Error(err).Reason != reason {
		t.Fatalf("got %v, want the reason %s", err, reason)
	}
}

func (o *office) status() mail.Status {
	status, err := localapi.Call(o.Context(), o.client, serviceops.MailStatus, operations.None{}, nil)
	nodetest.Must(o, err)
	return status
}

func (o *office) until(what string, done func() bool) {
	o.Helper()
	for deadline := time.Now().Add(5 * time.Minute); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			o.Fatalf("timed out waiting until %s: %+v", what, o.status())
		}
	}
}

func (o *office) drain() {
	o.Helper()
	o.until("the queue is empty", func() bool { return !vault.OutboxWaiting(o.data) && o.status().Queued == 0 })
}

// recipient returns the state of the voter with a name.
func (o *office) recipient(kind mail.Kind, name string) mail.Recipient {
	o.Helper()
	report, err := o.try(mail.Mailing{Kind: kind, DryRun: true})
	nodetest.Must(o, err)
	i := slices.IndexFunc(report.Recipients, func(r mail.Recipient) bool { return r.Name == name })
	if i < 0 {
		o.Fatalf("%s is not among %+v", name, report.Recipients)
	}
	return report.Recipients[i]
}

// outboxHas reports whether any record of the decrypted outbox contains text.
func (o *office) outboxHas(text string) (found bool) {
	o.withRegistry(func(r *registry.Registry) error {
		_, err := r.Vault.OpenOutbox(o.Context(), func(record []byte) error {
			found = found || bytes.Contains(record, []byte(text))
			return nil
		})
		return err
	})
	return found
}

// keepsSecret fails if the log or a file outside the card files has one of the texts in clear.
func (o *office) keepsSecret(secrets ...string) {
	o.Helper()
	check := func(where string, content []byte) {
		for _, secret := range append(secrets, mailtest.Password) {
			if bytes.Contains(content, []byte(secret)) {
				o.Errorf("%s contains %q", where, secret)
			}
		}
	}
	check("the log", []byte(o.log.String()))
	nodetest.Must(o, filepath.WalkDir(o.data, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && !strings.HasPrefix(path, o.cardFiles().Dir) {
			content, _ := os.ReadFile(path) // the database removes files as it goes
			check(path, content)
		}
		return nil
	}))
}

var codePattern = regexp.MustCompile(`(?m)^[0-9A-Z]{4,5}(-[0-9A-Z]{4,5})+$`)

func codeIn(m mailtest.Message) string { return codePattern.FindString(m.Text) }

func messageTo(t testing.TB, all []mailtest.Message, address string) mailtest.Message {
	t.Helper()
	i := slices.IndexFunc(all, func(m mailtest.Message) bool { return m.To == address })
	if i < 0 {
		t.Fatalf("no message to %s among %d", address, len(all))
	}
	return all[i]
}

func wantText(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}
