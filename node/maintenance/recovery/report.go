package recovery

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/stores"
)

// storeTime returns the time as of which a generation has a store. If it has no copy, the store did not
// exist when the secrets were last backed up.
func (o *RestoreOptions) storeTime(m *backup.Manifest, name string) time.Time {
	if c := m.Store(name); c != nil {
		return c.Time
	}
	for _, f := range m.Failures {
		if f.Store == name {
			return f.Kept
		}
	}
	if s, _ := (storeTable{o.Stores}).describeStore(name); s.Secret {
		return m.Secrets()
	}
	return m.Time
}

func (o *RestoreOptions) newRestoreReport(r *backup.Result) *health.RestoreReport {
	report := &health.RestoreReport{
		Restored:   time.Now().UTC(),
		Backup:     cmp.Or(r.LedgerTime(), r.Time),
		Generation: r.Number,
		Vault:      o.storeTime(r.Manifest, vault.Dir),
	}
	for _, w := range r.Warnings {
		report.Add("", "%s", w)
	}
	return report
}

// report lists what the restored data directory dir lacks. Its first line says which records may be
// lost. The others follow in the order in which the operator should deal with them.
func (o *RestoreOptions) report(ctx context.Context, dir string, r *backup.Result) *health.RestoreReport {
	report := o.newRestoreReport(r)
	if !vault.Exists(dir) {
		report.Vault = time.Time{}
	}

	unfinished, voting, listErr := o.unfinishedBallots(ctx, dir)
	lead := health.Loss{Store: store.LedgerDir, Message: o.lostRecords(r.Manifest, unfinished)}
	report.Losses = slices.Insert(report.Losses, 0, lead)

	hasSecrets := !o.NoSecrets && !r.Secrets().IsZero()
	if !hasSecrets {
		report.Add(identity.File, "no secrets were restored: the node has no key, users, vault, or settings from the console")
	} else if _, err := os.Lstat(filepath.Join(dir, identity.File)); err != nil && r.Origin != nil {
		report.Add(identity.File, "the backup lacks the node's current key")
	}
	if !hasSecrets && hasEarlierDropped(dir) {
		report.Add(store.EarlierDir, lostOmissions)
	}
	if r.FormerSize > 0 {
		report.Add(store.LedgerDir, "the backup lacks entries that the node's log once had, so the node signs nothing until they are back")
	}
	keyShares, _ := o.Stores.Find(trustee.Dir)
	addOmitted(report, r, keyShares)

	switch {
	case listErr != nil:
		report.Add(store.LedgerDir, "the unfinished ballots could not be listed: %v", listErr)
	case voting && o.Alone:
		report.Add(store.LedgerDir, outdatedRolls)
	case voting:
		report.Add(store.LedgerDir, "if the missing records do not return, %s", outdatedRolls)
	}
	if since := r.CompleteUntil(); since.Before(lostAfter(r.Manifest)) {
		report.Add(store.LedgerDir, "the node may have lost records and votes before it was backed up, so also check "+
			"card replacements and other changes after %s", backup.FormatTime(since))
	}

	if g, err := store.ReadGenesisFile(dir); err == nil && g.Private {
		report.Add(store.LedgerDir, suspendedAccess)
	}
	if hasSecrets {
		report.Add("", outdatedSecrets, describeTime(r.Secrets(), r.Manifest))
	}
	for name, c := range o.Stores.Collections() {
		if durable.Exists(filepath.Join(dir, name)) && !hasLine(report, c.Restored) {
			report.Add(name, "%s", c.Restored)
		}
	}
	report.Add(ballots.AgendaDir, outdatedMeetings)
	o.addMissingStores(report, r)
	if listErr == nil && !voting {
		report.Add(store.LedgerDir, importedRolls)
	}
	return report
}

// hasEarlierDropped reports whether a restored data directory has both earlier networks and dropped records.
func hasEarlierDropped(dir string) bool {
	return durable.Exists(filepath.Join(dir, store.EarlierDir)) && durable.Exists(filepath.Join(dir, backup.DroppedDir))
}

// unfinishedBallots returns the quoted titles of the open ballots in a restored data directory. voting
// also covers those that have not opened, because cards are handed out before that.
func (o *RestoreOptions) unfinishedBallots(ctx context.Context, dir string) (titles []string, voting bool, err error) {
	l, err := datadir.OpenForReading(ctx, datadir.Options{Data: dir, Logger: o.Logger})
	if err != nil {
		return nil, false, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	outlines, err := ballots.Outlines(ctx, l.Store())
	if err != nil {
		return nil, false, err
	}
	for _, b := range outlines {
		if b.Finished() {
			continue
		}
		voting = true
		if b.Opened {
			titles = append(titles, strconv.Quote(b.Title))
		}
	}
	return titles, voting, nil
}

// lostRecords says which records a restore may have lost, and names the unfinished ballots.
func (o *RestoreOptions) lostRecords(m *backup.Manifest, unfinished []string) string {
	text := "records and votes of the current network"
	if asOf := lostAfter(m); !asOf.IsZero() {
		text = "records and votes after " + backup.FormatTime(asOf)
	}

	if o.Alone {
		text += " are lost"
	} else {
		text += " return only if another node has them"
	}
	if len(unfinished) > 0 {
		text += ". Voting was unfinished in " + strings.Join(unfinished, ", ")
	}
	return text
}

// describeTime returns "the backup" if a generation was made at the given time, and otherwise the time.
func describeTime(at time.Time, m *backup.Manifest) string {
	if at.Equal(m.Time) {
		return "the backup"
	}
	return backup.FormatTime(at)
}

// addMissingStores reports the stores that a generation lacks, or that need the operator.
func (o *RestoreOptions) addMissingStores(report *health.RestoreReport, r *backup.Result) {
	for _, f := range r.Failures {
		report.Add(f.Store, "the last backup could not include %v", f)
	}
	for _, name := range r.Accepted {
		report.Add(name, "the loss of %s was accepted before this backup", name)
	}
	for _, c := range r.Stores {
		if c.Unchecked {
			report.Add(c.Name, "the backup could not fully check %s: if it does not open, restore it from an older generation", c.Name)
		}
	}

	for _, s := range o.Stores {
		addOmitted(report, r, s)
	}
	if r.Genesis == nil {
		report.Add(settings.ChosenFile, "an older release made this backup, without the settings from the console: choose the public address, "+
			"relays and daily backups again. Voting cards, key shares and the record of email are in no backup")
	}
	if c := r.Store(stores.SettingsFile); c != nil {
		report.Add(stores.SettingsFile, "the configuration file of %s does not apply yet, nor do any automatic backups that it sets: "+
			"move %s from the data directory to %s, since its relative paths start there",
			backup.FormatTime(c.Time), stores.SettingsFile, cmp.Or(c.From, "its original place"))
	}
}

// addOmitted reports the loss of a store that backups leave out, unless the report has that line already.
func addOmitted(report *health.RestoreReport, r *backup.Result, s stores.Store) {
	if s.Loss != "" && !hasLine(report, s.Loss) && slices.Contains(r.Omitted, s.Path) {
		report.Add(s.Path, "%s", s.Loss)
	}
}

func hasLine(report *health.RestoreReport, text string) bool {
	return slices.ContainsFunc(report.Losses, func(l health.Loss) bool { return l.Message == text })
}

// lostAfter returns the time after which a restored ledger has none of the node's records, or zero
// if it has none at all. A node that lacks entries of its own log writes nothing, so later backups
// of it do not move that time.
func lostAfter(m *backup.Manifest) time.Time {
	if m.FormerSize > 0 {
		return m.CompleteUntil()
	}
	return m.LedgerTime()
}

// outdatedRolls is advice in a restore's report, for the unfinished ballots.
const outdatedRolls = "repeat later card replacements, proxies, check-ins, and additions and removals of voters " +
	"before voting continues: cards that were cancelled since then work again, and newer cards do not. " +
	"Then ask members who voted in that time to vote again, even if voting had closed"

// suspendedAccess is advice in the report of a private network's restore.
const suspendedAccess = "access is as of the backup, so member links, observers and pages for everyone are suspended " +
	"until the node has caught up with another party. Without one, replace the member link, " +
	"check the observers and what everyone can read, and then dismiss this report"

// outdatedSecrets is advice in a restore's report. Its argument is the time of the restored secrets.
const outdatedSecrets = "repeat any changes to users, settings and private details since %s, including erasures. " +
	"Check later mailings, and " + outdatedClaims

// lostOmissions is advice in the report of a restore without secrets, which lacks the node's own copies of earlier
// ledgers. The warning [health.RecordsDropped] is derived from those copies.
const lostOmissions = "this node no longer warns if a successor network has left out final records. " +
	"It still has dropped records, so list those and look through them"

// outdatedClaims is advice in the report of any restore that replaces the vault.
const outdatedClaims = "record later tax claims again so that no gift is claimed twice"

// importedRolls is advice in a restore's report. It concerns ballots that are missing from the
// backup, so it cannot give their titles.
const importedRolls = "if an unfinished ballot comes back from an auditor's copy or another export, cards that were " +
	"cancelled after that copy was made work again. Before voting continues, repeat later card replacements and changes to its voters"

// outdatedMeetings is advice in a restore's report. It is given even if the backup has no meeting,
// because another node may return one.
const outdatedMeetings = "check drafts and the agenda of any unfinished meeting: no other node returns later edits to them. " +
	"Only staff can now check members in to such a meeting, until its chair lets members check in themselves again"
