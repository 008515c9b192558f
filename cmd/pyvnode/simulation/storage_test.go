//go:build unix

package simulation

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
)

// otherFileSystem returns a directory on another file system than the temporary one, or "".
func otherFileSystem() string {
	const shared = "/dev/shm"
	if _, err := os.Stat(shared); err != nil || backup.DiskOf(shared) == backup.DiskOf(os.TempDir()) {
		return ""
	}
	return shared
}

// disk returns the office's backup disk. A symbolic link at the mount point stands for mounting it.
func (w *world) disk() string { return filepath.Join(w.disks, w.office.party) }

func (w *world) mountPoint() string { return w.path(w.office.party + "-disk") }

func (w *world) backupDir() string { return filepath.Join(w.mountPoint(), "pyvnode") }

// unplug leaves an empty mount point.
func (w *world) unplug([]string) {
	if !w.unplugged {
		check(os.Remove(w.mountPoint()))
		check(os.Mkdir(w.mountPoint(), 0o700))
		w.unplugged = true
	}
}

func (w *world) replug() {
	if w.unplugged {
		check(os.Rename(w.mountPoint(), w.path(fmt.Sprint("hidden", w.next()))))
		check(os.Symlink(w.disk(), w.mountPoint()))
		w.unplugged = false
	}
}

// backUpTo makes a backup, after waiting for a scheduled one that is under way.
func (m *machine) backUpTo(dir string, flags ...string) (err error) {
	m.w.eventually("the backup is free", func() {
		_, err = m.try(append([]string{"backup", dir, "--recipient", m.w.backupKey.Recipient().String()}, flags...)...)
		require(!hasReason(err, "locked"), "%w", err)
	})
	return err
}

// backUpByHand runs the backup command, as an operator would. If the backup is encrypted to the
// recipients that the node's settings name, it records that "doctor" must now have no warning about
// backups. Upgrade tests are exempt from that.
func (w *world) backUpByHand([]string) {
	w.backUp(nil)
	recipients := w.facts[fact{kindSetting, settings.BackupRecipients}]
	w.justBackedUp = !w.upgrades && recipients == w.backupKey.Recipient().String()
}

func (w *world) backUp(flags []string) {
	err := w.office.backUpTo(w.backupDir(), flags...)
	if len(w.damaged) > 0 {
		return // it may fail, but the invariants still require everything that was restorable
	}
	check(err)
	w.backedUp()
	w.verified = ""
	w.backupDue = w.onRelease
	if w.onRelease { // it does not back up settings
		for _, name := range w.facts.ids(kindSetting) {
			f := fact{kindSetting, name}
			w.restorable[f] = append(w.restorable[f], "")
		}
	}
}

// catchUpBackup makes a new backup if the existing one could not restore a working node, for
// example because it holds a retired key. Events call it only just before they need the backup.
// Until then the backup stays outdated, which lets the assurances test what "doctor" says about it.
func (w *world) catchUpBackup() {
	if w.backupDue {
		w.replug()
		w.backUp(nil)
	}
}

// purge checks that no generation has an erased donor afterwards.
func (w *world) purge([]string) {
	w.office.observe() // unlocks the vault, which a purge requires after an upgrade
	w.backUp([]string{"--purge"})
	for _, g := range decodeLines[struct{ Generation int }](w.office.run("backup", w.backupDir(), "--list")) {
		m := w.freshDisk()
		m.run("restore", w.backupDir(), "--identity", "backup.key", "--generation", strconv.Itoa(g.Generation))
		for id := range w.erased {
			require(len(m.vaultEntries(id)) == 0, "generation %d has the erased donor of %s", g.Generation, id)
		}
	}
}

// freshDisk returns a machine whose data directory is the root of a newly formatted disk.
func (w *world) freshDisk() *machine {
	m := &machine{w: w, party: "restored " + w.office.party, data: must(os.MkdirTemp(w.dir, "fresh"))}
	check(os.Mkdir(m.path("lost+found"), 0o700))
	return m
}

// restore replaces the office's computer. Every fact must come back, or be reported as lost.
// With an argument or an auditor, a sole party follows the hint of its paused node instead of giving --alone.
func (w *world) restore(args []string) {
	w.replug()
	w.catchUpBackup()
	w.office.kill()
	w.office.data = w.freshDisk().data
	w.damaged = nil
	w.office.rolledBack = true
	alone := len(w.partners) == 0
	confirms := alone && (len(args) > 0 || w.auditor != nil)
	w.office.run("restore", w.backupDir(), "--identity", "backup.key", fmt.Sprint("--alone=", alone && !confirms))
	backedUp := w.office.observe()
	w.checkRestored(backedUp)
	w.snapshot = w.copyOf(w.office.data)

	if confirms {
		w.office.startNode()
		w.askAtOnce()
		require(w.office.status().Signing == "waiting", "a restored node writes without asking")
		w.office.endWait()
		w.office.stop() // the answer must outlast a restart
	}
	if !alone && len(w.online()) == 0 && w.office.identify().network == w.network {
		w.office.startNode()
		_, err := w.office.try("confirm-only-copy")
		require(hasReason(err, "not-ready"), "a restored node does not wait for its peers: %v", err)
	}
	replicated := w.replicated
	w.startRestored(w.office)

	var got facts
	w.eventually("the restored node catches up, and reports its losses", func() {
		got = w.office.observe()
		s := w.office.status()
		require(s.warns("restored"), "no restore report: %v", s.Warnings)
		for f, value := range w.facts {
			if f.kind.onLedger() && replicated[f] == value {
				require(got[f] == value, "%v is %q, but a partner has %q", f, got[f], value)
			}
			if f.kind == kindDonor && got[f] == "" && got[fact{kindGift, f.id}] != "" {
				require(s.warns("restored-names"), "%v is lost without a warning: %v", f, s.Warnings)
			}
		}
		for _, title := range got.ids(kindBallot) {
			require(got[fact{kindBallot, title}] != "open" || got[fact{kindGap, title}] != "", "%s does not warn of lost votes", title)
			require(!alone || backedUp[fact{kindBallot, title}] != "open" || strings.Contains(fmt.Sprint(s.Warnings), "card replacements"),
				"the report does not say what to repeat in %s: %v", title, s.Warnings)
		}
	})
	w.adopt(got)
}

// adopt dismisses the report of a restore, and continues from the facts that came back.
func (w *world) adopt(got facts) {
	w.noteLosses(got)
	w.adoptFacts(got)
	w.office.run("restore", "--dismiss")
	w.replicated = nil
	w.settle()
	w.adoptMailing()

	if !w.letterAtRisk && !w.upgrades { // the release kept that record out of backups
		return
	}
	plan := w.planMailing()
	clear(w.thanked)
	if plan.Unrecorded > 0 {
		w.mail([]string{"--again"})
		return
	}
	for _, r := range plan.Recipients {
		w.thanked[strings.TrimPrefix(r.ID, "G")] = r.State != "not-sent"
	}
}

// adoptFacts continues from the facts that are left after a rollback.
func (w *world) adoptFacts(left facts) {
	for f := range w.facts {
		w.set(f, left[f])
	}
	for f, value := range left {
		w.set(f, value)
	}
	for _, id := range left.ids(kindDonor) {
		delete(w.erased, id)
	}
}

// repair restores only the vault, which it damages first if the office is intact.
func (w *world) repair([]string) {
	if len(w.damaged) == 0 {
		w.damage([]string{"vault/sealed", "empty"})
	}
	if slices.ContainsFunc(w.damaged, func(path string) bool { return path != "vault/sealed" }) {
		w.restore(nil)
		return
	}
	w.replug()
	w.office.run("restore", w.backupDir(), "--identity", "backup.key", "--only", "vault")
	w.damaged = nil
	w.office.rolledBack = true
	w.start(w.office)

	got := w.office.observe()
	w.checkRestored(got)
	for f, value := range w.facts {
		require(f.kind == kindDonor || f.kind == kindReceipt || f.kind == kindWaiting || f.kind == kindRule || got[f] == value, "repairing the vault changed %v", f)
	}
	w.adopt(got)
}

// symlink moves a store to another disk, and leaves a link.
func (w *world) symlink(args []string) {
	w.office.stop()
	link := w.office.path(args[0])
	target := w.path(fmt.Sprint("linked", w.next()))
	if err := os.Rename(link, target); !errors.Is(err, fs.ErrNotExist) {
		check(err)
		check(os.Symlink(target, link))
	}
}

// damage harms one of the office's stores, given as a pattern or an index.
func (w *world) damage(args []string) {
	w.catchUpBackup()
	w.office.stop()
	pattern := args[0]
	if _, err := strconv.Atoi(pattern); err == nil {
		pattern = pick(w.office.stores(), pattern)
	}

	for _, name := range must(fs.Glob(os.DirFS(w.office.data), pattern)) {
		if args[1] == "rollback" {
			check(os.RemoveAll(w.office.path(name)))
			copyTree(filepath.Join(w.snapshot, name), w.office.path(name))
		} else {
			harm(w.office.path(name), args[1])
		}
		if store, _ := node.Stores.Of(name); !store.Cache {
			w.damaged = append(w.damaged, name)
		}
	}
	if len(w.damaged) == 0 { // a node does without its caches
		w.start(w.office)
	}
}

// stores returns the patterns of the stores that have content in the data directory.
func (m *machine) stores() (patterns []string) {
	for _, store := range node.Stores {
		if slices.ContainsFunc(must(filepath.Glob(m.path(store.Path))), func(path string) bool { return len(filesIn(path)) > 0 }) {
			patterns = append(patterns, store.Path)
		}
	}
	return patterns
}

// damageBackup harms a file of the backup. A restore must then be right or fail, and the next backup
// must heal it.
func (w *world) damageBackup(args []string) {
	w.catchUpBackup()
	w.office.stop()
	file := pick(filesIn(w.backupDir()), args[0])
	w.logf("damaging %s", file)
	harm(file, args[1])

	m := w.freshDisk()
	if _, err := m.try("restore", w.backupDir(), "--identity", "backup.key"); err == nil {
		w.checkRestored(m.observe())
	}
	w.backUp(nil)
}

func (w *world) damageRelay(args []string) {
	w.relay.stop()
	harm(w.relay.path("relay/certificates"), args[0])
	w.startRelay()
}

// harm damages a file, or every file in a directory.
func harm(path, how string) {
	require(slices.Contains(harms, how), "unknown damage %q", how)
	if how == "remove" {
		check(os.RemoveAll(path))
		return
	}
	for _, file := range filesIn(path) {
		raw := must(os.ReadFile(file))
		switch middle := len(raw) / 2; {
		case how == "empty":
			raw = nil
		case raw[middle] == 0:
			raw[middle] = 1
		default:
			raw[middle] = 0 // text files have no checksum, so another letter could not be detected
		}
		check(os.WriteFile(file, raw, 0o600))
	}
}

// filesIn lists the regular files with content at or below a path. It follows links.
func filesIn(path string) (files []string) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case must(info, err).IsDir():
		for _, e := range must(os.ReadDir(path)) {
			files = append(files, filesIn(filepath.Join(path, e.Name()))...)
		}
	case info.Mode().IsRegular() && info.Size() > 0:
		files = []string{path}
	}
	return files
}

// copyOf copies a directory that no process is writing to.
func (w *world) copyOf(dir string) string {
	to := must(os.MkdirTemp(w.dir, "copy"))
	copyTree(dir, to)
	return to
}

// copyTree differs from [os.CopyFS] in that it follows links, skips sockets and keeps modes.
func copyTree(from, to string) {
	switch info := must(os.Stat(from)); {
	case info.IsDir():
		check(os.MkdirAll(to, info.Mode().Perm()))
		for _, e := range must(os.ReadDir(from)) {
			copyTree(filepath.Join(from, e.Name()), filepath.Join(to, e.Name()))
		}
	case info.Mode().IsRegular():
		check(os.WriteFile(to, must(os.ReadFile(from)), info.Mode().Perm()))
	}
}
