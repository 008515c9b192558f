package backup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

// keepLatest is the number of newest generations that are always kept, so that a second backup on the
// same day does not replace the first.
const keepLatest = 3

// schedule says how many periods of each length keep their last generation. A generation counts for
// the first rule that keeps it.
var schedule = []struct {
	keep   int
	period func(time.Time) string
}{
	{7, func(t time.Time) string { return t.Format(time.DateOnly) }},
	{4, func(t time.Time) string { return fmt.Sprint(t.ISOWeek()) }},
	{12, func(t time.Time) string { return t.Format("2006-01") }},
}

// Expiry returns the time after which a generation made at t is deleted, if backups go on succeeding.
func Expiry(t time.Time) time.Time { return t.AddDate(0, 14, 0) }

// Intervals between two successive generations.
const (
	// usualInterval is the longest time between two monthly generations.
	usualInterval = 62 * 24 * time.Hour
	// credibleInterval is the longest time between two yearly backups.
	credibleInterval = 366 * 24 * time.Hour
)

// expiryClock returns the time against which generations expire; all is sorted newest first.
//
// A clock that has jumped ahead looks like a long pause between two backups, and must not expire the
// whole history. So pauses of over a year do not count, nor does the longest other unusual one. The
// rest do, or the generations of a quarterly backup would never expire.
func expiryClock(all []*Manifest) time.Time {
	now := all[len(all)-1].Time
	var longest time.Duration
	for i, older := range all[1:] {
		pause := all[i].Time.Sub(older.Time)
		if pause > credibleInterval {
			continue
		}
		now = now.Add(pause)
		if pause > usualInterval {
			longest = max(longest, pause)
		}
	}
	return now.Add(-longest)
}

// retained selects the generations to keep from all, which is sorted newest first.
func retained(all []*Manifest) map[*Manifest]bool {
	keep := map[*Manifest]bool{}
	for _, rule := range schedule {
		seen := map[string]bool{}
		left := rule.keep
		for _, m := range all {
			period := rule.period(m.Time)
			if left > 0 && !seen[period] && !keep[m] {
				keep[m] = true
				left--
			}
			seen[period] = true
		}
	}

	keepNewest := func(match func(*Manifest) bool) {
		if i := slices.IndexFunc(all, match); i >= 0 {
			keep[all[i]] = true
		}
	}
	keepNewest(hasOldSecrets)
	newest := all[0]
	now := expiryClock(all)
	for i, m := range all {
		keep[m] = i < keepLatest || (keep[m] && Expiry(m.Time).After(now))
	}

	// These may have the only good copy of something, however old they are.
	for _, c := range newest.Stores {
		if c.Unchecked {
			keepNewest(func(m *Manifest) bool {
				then := m.Store(c.Name)
				return (then != nil && !then.Unchecked) || hasOldSecrets(m)
			})
		}
	}
	for _, old := range all {
		if !newest.covers(old) {
			keepNewest(func(m *Manifest) bool { return m.Held.Network == old.Held.Network })
		}
	}
	return keep
}

// hasOldSecrets reports whether m has an archive of an old format. That has no list of contents, so it
// may hold a store that has gone missing unnoticed.
func hasOldSecrets(m *Manifest) bool { return len(m.of(oldSecrets)) > 0 }

// covers reports whether m has the ledger of an older generation's network.
func (m *Manifest) covers(old *Manifest) bool {
	return old.Held.Network == m.Held.Network || len(m.of(earlierPart(old.Held.Network))) > 0
}

// checkPurge returns an error unless the new generation can replace all others.
func (w *writer) checkPurge() error {
	refuse := func(why, hint string) *problem.RefusedError {
		return problem.Refuse(problem.ClassFailure, "not-purged", hint, "the backup was made, but nothing was purged: %s", why)
	}
	switch {
	case w.KeepAll && w.FormerSize > 0:
		return refuse("the node's log lacks entries, which an older generation may have",
			"stop the node and rebuild its ledger, which looks for them in the backups").Try(problem.RebuildLedger)
	case w.KeepAll:
		return refuse("the report of a restore is still open, or entries are missing after a rebuild",
			"check that nothing more is needed from the backup, then dismiss the report").Try(problem.DismissRestore)
	case w.changesOwner() && !w.New:
		return refuse("the new generation is encrypted for other keys than the older ones",
			"test the new generation with its key, then purge again")
	case slices.ContainsFunc(w.Generations, func(old *Manifest) bool { return !w.next.covers(old) }):
		return refuse("only older generations have the ledger of an earlier network", "let the node run until it has fetched that ledger")
	}
	for _, c := range w.next.Stores {
		if c.Unchecked && !w.accepts(c.Name) {
			return refuse(c.Name+" was not fully checked, so an older generation may have its only good copy",
				"unlock it once, then purge again")
		}
	}
	for _, name := range w.Irreplaceable {
		if w.next.Store(name) == nil && !w.accepts(name) && slices.ContainsFunc(w.Generations, hasOldSecrets) {
			return refuse("the node has no "+name+", but the backup of an older release may have one",
				"restore that store, or accept its loss")
		}
	}
	if lost := w.orphanedStores(); len(lost) > 0 {
		return refuse("only the files of a lost manifest have "+strings.Join(lost, ", "),
			"recover each store from those files, or accept its loss")
	}
	return nil
}

// orphanedStores returns the stores that the new generation lacks, but that have files which no
// manifest lists. It skips optional stores and accepted losses.
func (w *writer) orphanedStores() (names []string) {
	listed := map[string]bool{}
	for _, m := range w.Generations {
		for _, f := range m.AllFiles() {
			listed[f.Name] = true
		}
	}
	for _, file := range w.names {
		_, part := splitName(file)
		if listed[file] || len(w.next.of(part)) > 0 {
			continue
		}
		s, ok := w.storeOfPart(part)
		if !ok {
			continue
		}
		mayBeRemoved := s.Optional && !s.External
		if !mayBeRemoved && w.next.Store(s.Name) == nil && !w.accepts(s.Name) {
			names = append(names, s.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// storeOfPart returns the store that a file with the given part name belongs to.
func (w *writer) storeOfPart(part string) (Source, bool) {
	if strings.HasPrefix(part, earlierPrefix) {
		return Source{Name: earlierStore(part)}, true
	}
	if w.Describe == nil {
		// The backup is of a ledger that has no stores.
		return Source{}, false
	}
	name := strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(part, storePrefix), ".age"), ".tar")
	for slashes := range strings.Count(name, "-") + 1 { // part names have hyphens for slashes
		if s, ok := w.Describe(strings.Replace(name, "-", "/", slashes)); ok {
			return s, true
		}
	}
	return Source{}, false
}

// prune deletes the expired generations, and the files that only they need.
func (w *writer) prune() error {
	all := append([]*Manifest{w.next}, w.Generations...)
	keep := map[*Manifest]bool{w.next: true}
	switch {
	case len(w.next.Failures) > 0:
		if w.Purge {
			w.warn("nothing was purged, because this generation is incomplete: older ones still have any erased data")
		}
		return nil
	case w.Purge:
		if err := w.checkPurge(); err != nil {
			return err
		}
	case w.KeepAll:
		return nil
	default:
		keep = retained(all)
		w.keepUnreadable(keep)
	}

	// needed also has the files of expired generations, with the value false.
	needed := map[string]bool{}
	for _, m := range all {
		for _, f := range append(m.AllFiles(), File{Name: m.fileName()}) {
			needed[f.Name] = needed[f.Name] || keep[m]
		}
	}
	for _, sub := range append(w.subdirectories(), ".") {
		if err := w.sweep(sub, needed, expiryClock(all)); err != nil {
			return err
		}
	}
	return nil
}

// keepUnreadable keeps the newest generation whose key the node has lost, until it expires. The new
// generation could take nothing over from it.
func (w *writer) keepUnreadable(keep map[*Manifest]bool) {
	for _, m := range w.Generations {
		if !w.canRead(m.of(segment)[0].Key) {
			keep[m] = keep[m] || Expiry(m.Time).After(w.next.Time)
			return
		}
	}
}

// sweep deletes the backup files in a subdirectory that are not needed. Files that no manifest lists
// may belong to a lost one, so they stay until it would have expired.
func (w *writer) sweep(sub string, needed map[string]bool, now time.Time) error {
	dir := filepath.Join(w.dir, sub)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}

	for _, e := range entries {
		name := path.Join(sub, e.Name())
		isNeeded, listed := needed[name]
		ours := listed || ownName.MatchString(e.Name()) || strings.TrimSuffix(e.Name(), damagedSuffix) == ManifestFile
		info, err := e.Info()
		if err != nil || !ours || isNeeded || name == ManifestFile || !info.Mode().IsRegular() {
			continue
		}
		if listed || w.Purge || Expiry(info.ModTime()).Before(now) {
			if err := w.remove(name); err != nil {
				return err
			}
		}
	}
	return durable.SyncDir(dir)
}

// removeLeftovers deletes the files of a backup that was killed before it wrote its manifest.
func (w *writer) removeLeftovers() (err error) {
	w.names = slices.DeleteFunc(w.names, func(name string) bool {
		number, part := splitName(name)
		// A file with a higher number is a leftover only if no newer manifest can have been lost.
		lastIsNewest := w.published && w.newestLost == nil
		left := strings.HasSuffix(part, ".part") || (lastIsNewest && number > w.last.Number)
		if left {
			err = errors.Join(err, w.remove(name))
		}
		return left
	})
	unfinished, _ := durable.Glob(w.dir, ShareFile("*")+".*.part") // the pattern is valid
	for _, path := range unfinished {
		err = errors.Join(err, durable.Shred(path))
	}
	return errors.Join(err, durable.RemoveUnfinished(w.dir, ManifestFile))
}

func (w *writer) remove(names ...string) (err error) {
	for _, name := range names {
		err = errors.Join(err, os.Remove(filepath.Join(w.dir, name)))
	}
	return err
}
