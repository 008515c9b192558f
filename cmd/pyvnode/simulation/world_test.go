//go:build unix

package simulation

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"pyvnode/node/core/backup"

	"filippo.io/age"

	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/reach/acmetest"
	"pyvnode/node/services/mail/mailtest"
)

// book is the title of the only book.
const book = "Relief"

// world is a charity with its computers, and the model of what they should hold.
type world struct {
	*model

	ctx       context.Context
	programs  programs
	upgrades  bool // the world began on the latest release
	onRelease bool // commands and newly started nodes use the latest release
	dir       string
	log       *os.File
	serial    int

	office   *machine // keeps the book, holds the ballots, and suffers the accidents
	firstKey string   // its peer ID at the start
	partners []*machine
	network  string   // the ID of the current network
	cheats   []string // peer IDs of the parties that forked their logs on purpose
	frozen   int      // the number of those logs in the current network
	relay    *machine
	observer *machine   // only a key; nil until the network becomes private
	auditor  *machine   // follows the ledger; nil until one is appointed
	machines []*machine // all that ever existed
	followed string     // everything that the follower of the notes has printed
	cursor   string     // where the follower continues

	hasOrders bool // some party has put a record with replaces

	replies      map[string]output // of the current round of questions; see machine.reply
	atRest       bool              // no event is half done
	forkExposed  bool              // every node has the evidence of a fork, and nobody has dealt with it
	rewritten    bool              // the office serves another history than the one that it had
	hanging      bool              // the parties' machines are frozen
	justBackedUp bool              // the last event made a backup with all that doctor asks for

	ca         *acmetest.CA
	smtp       *mailtest.Server
	mailFault  atomic.Value // a key of mailFaults
	relayCode  string
	publicPort int

	backupKey   *age.X25519Identity
	disks       string // holds the backup disks; see otherFileSystem
	unplugged   bool
	unscheduled bool         // automatic backups are off
	backupDue   bool         // the backup has a retired key, or a network that no partner can update
	verified    string       // listing of the backup that was last restored as a test
	saved       restoredNode // the result of that test
	damaged     []string     // paths in the office's data directory
	snapshot    string       // an older copy of that directory, for rollbacks
}

// next returns a number that has not been used in this world.
func (w *world) next() int {
	w.serial++
	return w.serial
}

func (w *world) path(name string) string { return filepath.Join(w.dir, name) }

// write creates an input file and returns its name.
func (w *world) write(name, content string) string {
	check(os.WriteFile(w.path(name), []byte(content), 0o600))
	return name
}

func (w *world) logf(format string, args ...any) {
	fmt.Fprintln(w.log, time.Now().Format("15:04:05.000"), fmt.Sprintf(format, args...))
}

func (w *world) parties() []*machine { return append([]*machine{w.office}, w.partners...) }

func (w *world) online() []*machine {
	return slices.DeleteFunc(w.parties(), func(m *machine) bool { return m.process == nil })
}

// setUp creates a sole party with a donor, an amended statement, a sent mailing and a backup.
func (w *world) setUp() {
	w.dir = must(os.MkdirTemp("", "sim")) // t.TempDir is too long for a socket's path
	w.disks = must(os.MkdirTemp(otherFileSystem(), "sim"))
	w.replies = map[string]output{}
	w.log = must(os.Create(w.path("commands.log")))
	w.backupKey = must(backup.NewIdentity())
	w.write("backup.key", w.backupKey.String()+"\n")
	w.smtp = must(mailtest.Start(w.dir, mailtest.Options{Received: w.answerMail}))
	w.publicPort = must(acmetest.FreePort())
	w.ca = must(acmetest.Start(w.publicPort, 90*24*time.Hour))
	w.write("roots.pem", string(w.ca.Roots))
	w.relay = w.newMachine("Relay")
	w.startRelay()

	w.office = w.newMachine("Office")
	w.office.run(w.withNewFlag("--public", "network", "create", "--name", "Charity", "--party", w.office.party, "--strength", "1")...)
	w.office.unlocked("vault", "init")
	w.office.run("book", "create", book, "--currency", "GBP")
	w.equipOffice()
	founded := w.office.status()
	w.firstKey = founded.ID
	w.network = founded.Network

	w.gift(nil)
	w.importLine(nil)
	w.amend([]string{"0"})
	w.mail(nil)
	w.backUp(nil)
}

// equipOffice gives a stopped office a backup disk, the public address and a mailbox, and starts it.
func (w *world) equipOffice() {
	w.snapshot = w.copyOf(w.office.data)
	check(os.Mkdir(w.disk(), 0o700))
	check(os.Symlink(w.disk(), w.mountPoint()))
	w.choose(settings.Relays, w.relayCode)
	w.choose(settings.BackupDir, w.backupDir())
	w.choose(settings.BackupRecipients, w.backupKey.Recipient().String())
	w.start(w.office)

	w.eventually("the relay offers its address", func() { w.office.run("address", "via:relay") })
	w.set(fact{kindSetting, settings.PublicAddress}, w.office.settings()[settings.PublicAddress])
	w.office.run("mail", "setup", "--from", mailtest.User, "--user", mailtest.User, "--per-minute", "6000",
		"--host", "127.0.0.1", "--port", strconv.Itoa(w.smtp.Port), "--password-file", w.write("password", mailtest.Password))
}

func (w *world) publicURL() string { return fmt.Sprint("https://127.0.0.1:", w.publicPort) }

func (w *world) publicListen() string { return fmt.Sprint("127.0.0.1:", w.publicPort) }

func (w *world) startRelay() {
	ready := w.relay.spawn("relay", "--public-address", w.publicURL(), "--public-listen", w.publicListen())
	w.relayCode = decode[struct{ Code string }](ready).Code
}

func (w *world) shutDown() {
	for _, m := range w.machines {
		m.kill()
	}
	if w.smtp != nil {
		w.smtp.Close()
	}
	if w.ca != nil {
		_ = w.ca.Close()
	}
	_ = w.log.Close()
}
