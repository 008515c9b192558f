//go:build unix

package simulation

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/core/identity"
)

// invariants lists the conditions that the nodes' data must meet after every event. Nodes update
// their data in the background, so each check is retried until it passes.
//
// Two kinds of check are elsewhere. The table assurances checks the statements that nodes make to
// users. A check that concerns only one event, such as the report of a restore, is in that event's
// function.
var invariants = []struct {
	name    string
	applies func(*world) bool
	check   func(*world)
}{
	{"a repeated import or mailing changes nothing", (*world).officeRuns, (*world).checkRepeats},
	{"the office has the model's facts", (*world).officeIntact, (*world).checkFacts},
	{"the audit pack has every gift, and the right balance", (*world).officeRuns, (*world).checkAuditPack},
	{"no code reaches two addresses", func(*world) bool { return true }, (*world).checkCodes},
	{"only an admitted observer reads", func(w *world) bool { return w.observer != nil && w.officeRuns() }, (*world).checkObserver},
	{"all parties are out of danger, and show the same notices", (*world).allRun, (*world).checkNotices},
	{"the public address answers", (*world).officeRuns, (*world).checkAddress},
	{"every file has a row in the table of stores, and its mode", (*world).officeIntact, (*world).checkFiles},
	{"no backup goes to a missing disk", func(w *world) bool { return w.unplugged }, (*world).checkMountPoint},
	{"the backup restores all that it was given", func(*world) bool { return true }, (*world).checkBackup},
	{"a confirmed record never disappears", func(w *world) bool { return len(w.confirmed) > 0 }, (*world).checkConfirmed},
	{"a follower gets every confirmed record, and any node proves it", (*world).followable, (*world).checkFollower},
	{"all parties have the same current values", (*world).ordersAreComparable, (*world).checkOrders},
	{"another backup loses nothing", func(w *world) bool { return !w.unplugged && !w.officeRuns() }, (*world).checkNextBackup},
}

func (w *world) officeRuns() bool { return w.office.process != nil }

func (w *world) allRun() bool { return len(w.online()) == len(w.parties()) }

func (w *world) officeIntact() bool { return len(w.damaged) == 0 }

func (w *world) checkInvariants() {
	w.askAndSettle()
	if w.onRelease { // it has known defects
		return
	}
	for _, invariant := range invariants {
		if invariant.applies(w) {
			w.eventually(invariant.name, func() { invariant.check(w) })
		}
	}
}

func (w *world) checkRepeats() {
	// checkFacts notices if this books anything.
	out := w.office.unlocked("book", "import", book, w.statement(w.importedGifts()...), "--account", "Bank")
	for _, line := range decode[struct {
		Lines []struct{ Amount, State string }
	}](out).Lines {
		require(!strings.HasPrefix(line.Amount, "-") || line.State == "known", "a booked refund is %q", line.State)
	}

	plan := w.planMailing()
	require(plan.Selected == len(w.unthanked()), "%d letters would be sent, want those for %q", plan.Selected, w.unthanked())
}

func (w *world) checkFacts() {
	diff := cmp.Diff(w.facts, w.office.observe())
	require(diff == "", "(-model +office)\n%s", diff)
}

func (w *world) checkAuditPack() {
	check(os.RemoveAll(w.path("pack.zip")))
	w.office.unlocked("book", "audit-pack", book, "--since", "2025-01-01", "--until", "2999-12-31", "--output", "pack.zip")
	verified := decode[struct{ Held []struct{ Balance string } }](w.office.run("book", "verify-pack", "pack.zip"))

	pack := must(zip.OpenReader(w.path("pack.zip")))
	defer pack.Close()
	entries := string(must(fs.ReadFile(pack, "entries.csv")))

	for _, id := range w.facts.ids(kindGift) {
		named := w.facts[fact{kindDonor, id}] != ""
		require(strings.Contains(entries, id) && strings.Contains(entries, donorOf(id)) == named, "the gift of %s is wrong in:\n%s", id, entries)
	}
	require(len(verified.Held) == 1 && verified.Held[0].Balance == w.balance(), "the balance is %v, want %s", verified.Held, w.balance())
	receipts := must(fs.Glob(pack, "receipts/*"))
	require(len(receipts) >= len(w.facts.ids(kindReceipt)), "it has only the receipts %q", receipts)
}

// visit fetches a path from the public address.
func (w *world) visit(path string) ([]byte, error) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(w.ca.Roots)
	client := http.Client{Timeout: *patience / 4, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, w.publicListen())
		},
	}}
	defer client.CloseIdleConnections()

	response, err := client.Get(w.publicURL() + path)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	w.logf("GET %s: %s\n%.2000s", path, response.Status, body)
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s: %.300s", path, response.Status, body)
	}
	return body, err
}

func (w *world) checkAddress() {
	warns := bytes.Contains(must(w.visit("/")), []byte("restored from a backup"))
	require(warns == (w.facts[fact{kindGap, w.currentBallot()}] != ""), "the voting page warns of a restore: %v", warns)
}

func (w *world) checkFiles() {
	for _, m := range append(w.parties(), w.relay) {
		for _, file := range filesIn(m.data) {
			_, found := node.Stores.Of(must(filepath.Rel(m.data, file)))
			require(found, "%s has no row", file)
		}
		for _, store := range node.Stores {
			for _, path := range must(filepath.Glob(m.path(store.Path))) {
				mode := must(os.Stat(path)).Mode()
				require(!store.Private || mode&0o077 == 0, "%s has mode %v", path, mode)
			}
		}
	}
}

func (w *world) checkMountPoint() {
	files := filesIn(w.mountPoint())
	require(len(files) == 0, "the mount point has %q", files)
}

func (w *world) checkBackup() {
	dir := filepath.Join(w.disk(), "pyvnode")
	listing := ""
	for _, file := range filesIn(dir) {
		listing += fmt.Sprintln(file, must(os.Stat(file)).ModTime())
	}
	if listing == "" || listing != w.verified {
		w.saved = w.testRestore(dir)
		w.verified = listing
	}
}

func (w *world) checkConfirmed() {
	for _, m := range w.online() {
		notes := string(m.run("list", "--kind", "note"))
		for _, id := range w.confirmed {
			require(strings.Contains(notes, id.String()), "%s lacks the note %v", m.party, id)
		}
	}
}

// checkNextBackup works on copies, so that it does not change the course of the sequence.
func (w *world) checkNextBackup() {
	office := &machine{w: w, party: "copied " + w.office.party, data: w.copyOf(w.office.data)}
	defer os.RemoveAll(office.data)
	disk := w.copyOf(w.backupDir())
	defer os.RemoveAll(disk)

	if err := office.backUpTo(disk); w.officeIntact() {
		check(err)
	}
	w.testRestore(disk)
}

// signer is the key and the network with which a node writes.
type signer struct{ key, network string }

// identify reads a data directory's signer. The key is empty if there is none.
func (m *machine) identify() signer {
	id := signer{network: must(store.ReadGenesisFile(m.data)).Network().String()}
	if key, err := identity.Read(m.data); err == nil {
		id.key = ledger.OriginOf(key).String()
	}
	return id
}

// restoredNode describes the result of a restore.
type restoredNode struct {
	signer
	time time.Time // of the backup
}

func (w *world) testRestore(backup string) restoredNode {
	m := w.freshDisk()
	defer os.RemoveAll(m.data)
	out := m.run("restore", backup, "--identity", "backup.key")
	w.checkRestored(m.observe()) // this opens the vault with the current key
	return restoredNode{m.identify(), decode[struct{ Time time.Time }](out).Time}
}
