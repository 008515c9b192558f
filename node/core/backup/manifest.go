package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// ManifestFile is the name of the copy of the newest generation's manifest.
const ManifestFile = "backup.json"

// The formats with generations. Releases 0.3.0 to 0.9.0 wrote plainFormat, which encrypts only secrets.
const (
	manifestFormat = "pyvnode-backup-4"
	plainFormat    = "pyvnode-backup-3"
)

// oldFormats have one generation, and all secrets in one archive.
var oldFormats = []string{"pyvnode-backup-1", "pyvnode-backup-2"}

const (
	// maxManifest is the size limit in bytes. Each log takes about 200 bytes, and each receipt or file 600.
	maxManifest = 1 << 30
	maxNumber   = 999_999_999
)

// Manifest lists the contents of a generation. Name, Genesis, Destinations and each [Copy.From] are stored
// encrypted, and are set only after a backup or a restore.
type Manifest struct {
	Format  string         `json:"format"`
	Time    time.Time      `json:"time"`           // start of the backup, in UTC
	Name    string         `json:"name,omitempty"` // the network's name
	Origin  *ledger.Origin `json:"origin"`         // the node that was backed up; nil if it has no key
	Entries uint64         `json:"entries"`
	// Number is the generation's number, which is part of the names of its new files.
	Number int    `json:"number"`
	Files  []File `json:"files"` // the ledgers, and any archive of an old format
	Stores []Copy `json:"stores,omitempty"`
	// Keys maps each [Item.Key] that belongs to a passphrase to its age identity, encrypted with that
	// passphrase.
	Keys map[string]string `json:"keys,omitempty"`
	// NodeKeys has the [KeysFile], encrypted for the backup's owner. Older formats lack it.
	NodeKeys *Sealed `json:"node_keys,omitempty"`
	// Details has the fields that are stored encrypted.
	Details *Sealed `json:"details,omitempty"`
	// Shares describes the key shares beside the generations.
	Shares []SavedShare `json:"shares,omitempty"`
	// Removal identifies the last erasure or removal of access that the generation reflects.
	Removal  string    `json:"removal,omitempty"`
	Failures []Failure `json:"failures,omitempty"`
	// SavedOrigins identifies the node's keys among the secrets, which may be older than Origin.
	SavedOrigins []ledger.Origin `json:"saved_origins,omitempty"`
	// Accepted names the stores that still fail, but whose loss the operator has accepted.
	Accepted []string `json:"accepted,omitempty"`
	// Omitted names the stores that the node had, but that are never backed up.
	Omitted []string `json:"omitted,omitempty"`
	// Destinations are the directories in which the node had backups.
	Destinations []string `json:"destinations,omitempty"`
	// GapFrom is the time from which the node may have lost records, if it was restored before this
	// backup and had not yet published a notice of that loss.
	GapFrom time.Time `json:"gap_from,omitzero"`
	// FormerSize is the size that the node's log once had, if the generation is known to lack entries of it.
	FormerSize uint64 `json:"former_size,omitempty"`
	// FormerHeads are the heads that the logs had before the rebuild whose saved entries are among Files.
	FormerHeads ledger.Frontier `json:"former_heads,omitempty"`
	// Predecessors is the number of networks before this one.
	Predecessors int `json:"predecessors,omitempty"`
	// Genesis is the genesis document, with which a node can rejoin even if every segment is lost.
	Genesis []byte `json:"genesis,omitempty"`
	// Held is the ledger state that importing all segments reproduces.
	Held *store.Watermark `json:"held"`
	// Sum is the SHA-256 of this document with Sum set to zero. It must be encoded last.
	Sum ledger.Hash `json:"sum"`

	// partial means that a salvage had to skip segments, so the restored ledger falls short of Held.
	partial bool
	// undated means that it also had to skip a part of the first segment.
	undated bool
}

// IsPartial reports whether a salvage has left out a part of the current network's ledger.
func (m *Manifest) IsPartial() bool { return m.partial }

// Copy is the backed-up content of one store.
type Copy struct {
	Name string    `json:"name"`           // slash-separated path in a data directory
	Time time.Time `json:"time"`           // when the store last had this content
	From string    `json:"from,omitempty"` // the original path of an external store
	// ID, KeyID, Version, Unchecked and Main come from the store's [Snapshot].
	ID        string `json:"id,omitempty"`
	KeyID     string `json:"key_id,omitempty"`
	Version   string `json:"version,omitempty"`
	Unchecked bool   `json:"unchecked,omitempty"`
	Main      string `json:"main,omitempty"`
	Items     []Item `json:"items"`
}

// Item is a file of a store, or a directory as a tar archive.
type Item struct {
	// Name is the item's path within the store. It is empty if the item is the whole store.
	Name   string `json:"name,omitempty"`
	Key    string `json:"key,omitempty"` // identifies the encryption key; empty for plain text
	Length int64  `json:"length"`
	// Digest is a hash of the content, keyed with [Node.DigestKey].
	Digest ledger.Hash `json:"digest"`
	Pieces []File      `json:"pieces"` // the content is their concatenation
}

// Failure describes a store that could not be backed up.
type Failure struct {
	Store   string    `json:"store"`
	Message string    `json:"message"`
	Kept    time.Time `json:"kept,omitzero"` // time of the last good copy; zero if there is none
}

// NeedsRepair reports whether the store is damaged or lost, and does not just wait for the end of a pause.
func (f Failure) NeedsRepair() bool { return f.Message != ErrPaused.Error() }

func (f Failure) String() string {
	if f.Kept.IsZero() {
		return fmt.Sprintf("%s: %s (the backup has no good copy)", f.Store, f.Message)
	}
	return fmt.Sprintf("%s: %s (the copy of %s is kept)", f.Store, f.Message, FormatTime(f.Kept))
}

// FormatTime formats the time of a backup for messages.
func FormatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 MST") }

// File is a file of a backup.
type File struct {
	Name string `json:"name"`
	// Time is the time of the backup that wrote the file.
	Time   time.Time   `json:"time"`
	Size   int64       `json:"size"`
	SHA256 ledger.Hash `json:"sha256"`
	// Entries is set for a piece of entries, and in older formats for an earlier network's ledger.
	Entries uint64 `json:"entries,omitempty"`
	// Key identifies the node's key that encrypts a piece of entries. It is empty in older formats.
	Key string `json:"key,omitempty"`
}

// Part names, which follow the generation's number in file names.
const (
	segment          = "ledger.entries"  // the entries that a generation adds to those of the last one
	savedPart        = "saved.entries"   // the entries that a rebuild could not store yet
	earlierPrefix    = "earlier-"        // begins the name of an earlier network's final ledger
	incompletePrefix = "incomplete-"     // begins the name of a non-final copy of an earlier network's ledger
	droppedPrefix    = "dropped-"        // begins the name of a file with a network's dropped entries
	storePrefix      = "store-"          // begins the name of a piece of a store
	oldSecrets       = "secrets.tar.age" // all secrets, in the old formats
	manifestPart     = "manifest.json"
)

// fileName matches backup files. Format 2 put those of each later network in a subdirectory.
var fileName = regexp.MustCompile(`^(?:[0-9a-f]+/)?pyvnode-([0-9]{6,9})-([\w.-]+)$`)

// ownName matches the files that a backup may delete although no manifest lists them. It is stricter than fileName,
// because people keep dated copies beside a backup, such as pyvnode-20270109-ledger.entries.
var ownName = regexp.MustCompile(`^pyvnode-(?:` +
	`[0-9]{6,9}-manifest\.json\.zst(?:\.damaged)?` +
	`|[0-9]{6}-(?:ledger|saved|(?:earlier|incomplete|dropped)-[0-9a-f]+)\.entries(?:\.zst|\.[0-9]+\.zst\.age)` +
	`|[0-9]{6}-(?:store-[\w.-]+|secrets\.tar\.age)` +
	`)(?:\.[0-9]+\.part)?$`)

// partSuffix matches the end of a file's name that is not in its part name.
var partSuffix = regexp.MustCompile(`\.zst$|\.[0-9]+\.zst\.age$`)

func nameOf(number int, part string) string { return fmt.Sprintf("pyvnode-%06d-%s", number, part) }

// splitName is the inverse of nameOf. It returns zero values for any other name.
func splitName(name string) (number int, part string) {
	found := fileName.FindStringSubmatch(name)
	if found == nil {
		return 0, ""
	}
	number, _ = strconv.Atoi(found[1]) // at most nine digits
	return number, partSuffix.ReplaceAllString(found[2], "")
}

func (f *File) part() string {
	_, part := splitName(f.Name)
	return part
}

// generation returns the number of the generation that wrote the file.
func (f *File) generation() int {
	number, _ := splitName(f.Name)
	return number
}

func (f *File) isEarlier() bool { return strings.HasPrefix(f.part(), earlierPrefix) }

func (f *File) isIncomplete() bool { return strings.HasPrefix(f.part(), incompletePrefix) }

func (m *Manifest) hasOldFormat() bool { return slices.Contains(oldFormats, m.Format) }

func (m *Manifest) fileName() string { return nameOf(m.Number, manifestPart+compressedSuffix) }

// of returns the files with the given part name.
func (m *Manifest) of(part string) []File {
	return slices.DeleteFunc(slices.Clone(m.Files), func(f File) bool { return f.part() != part })
}

// Store returns the copy of a store, or nil.
func (m *Manifest) Store(name string) *Copy {
	if i := slices.IndexFunc(m.Stores, func(c Copy) bool { return c.Name == name }); i >= 0 {
		return &m.Stores[i]
	}
	return nil
}

func (m *Manifest) failed(store string) bool {
	return slices.ContainsFunc(m.Failures, func(f Failure) bool { return f.Store == store })
}

// parts returns the part names of the files that match, without repeats.
func (m *Manifest) parts(match func(*File) bool) (parts []string) {
	for _, f := range m.Files {
		if match(&f) && !slices.Contains(parts, f.part()) {
			parts = append(parts, f.part())
		}
	}
	return parts
}

// secret reports whether only the backup's owner can decrypt the item.
func (it Item) secret() bool { return it.Key != "" && !isNodeKey(it.Key) }

func (c *Copy) secret() bool { return slices.ContainsFunc(c.Items, Item.secret) }

func (c *Copy) files() (all []File) {
	for _, it := range c.Items {
		all = append(all, it.Pieces...)
	}
	return all
}

// AllFiles returns every file that the generation needs.
func (m *Manifest) AllFiles() []File {
	all := slices.Clone(m.Files)
	for _, c := range m.Stores {
		all = append(all, c.files()...)
	}
	return all
}

// Secrets returns the time at which secrets were last backed up, or zero if there are none.
func (m *Manifest) Secrets() (last time.Time) {
	for _, f := range m.of(oldSecrets) {
		last = f.Time
	}
	for _, c := range m.Stores {
		if c.secret() && c.Time.After(last) {
			last = c.Time
		}
	}
	if last.After(m.Time) {
		return m.Time
	}
	return last.Truncate(time.Second)
}

// LedgerTime returns the time as of which the generation has the ledger of the current network. It is
// older than m.Time if that ledger was damaged, and zero if the backup had no good copy of it.
func (m *Manifest) LedgerTime() time.Time {
	if m.undated {
		return time.Time{}
	}
	for _, f := range m.Failures {
		if f.Store == store.LedgerDir && f.Kept.Before(m.Time) {
			return f.Kept
		}
	}
	return m.Time
}

// CompleteUntil returns the time up to which the generation lacks none of the node's records, or zero if
// that is unknown. It is older than [Manifest.LedgerTime] if the node was backed up after a rollback.
func (m *Manifest) CompleteUntil() time.Time {
	rolledBack := !m.GapFrom.IsZero() || m.FormerSize > 0
	if rolledBack && m.GapFrom.Before(m.LedgerTime()) {
		return m.GapFrom
	}
	return m.LedgerTime()
}

// ErrRetiredKey describes a generation for which [Manifest.HasRetiredKey] is true.
var ErrRetiredKey = problem.New(problem.ClassBad, "backup-incomplete", "the backup lacks the node's current key",
	"back up again", problem.Do(problem.BackUp))

// HasRetiredKey reports whether the secrets are from before the node's current key was made.
func (m *Manifest) HasRetiredKey() bool {
	return m.Origin != nil && len(m.SavedOrigins) > 0 && !slices.Contains(m.SavedOrigins, *m.Origin)
}

// TotalEntries returns the number of entries in the ledgers of all networks.
func (m *Manifest) TotalEntries() uint64 {
	total := m.Entries
	for _, f := range m.Files {
		if f.isEarlier() || f.isIncomplete() {
			total += f.Entries
		}
	}
	return total
}

// IncompleteLedgers returns the number of earlier networks for which the generation has only an
// incomplete copy, and not the final ledger.
func (m *Manifest) IncompleteLedgers() int { return len(m.parts((*File).isIncomplete)) }

// lackingEarlier returns the number of earlier networks of which the generation has no ledger at all.
func (m *Manifest) lackingEarlier() int {
	return max(0, m.Predecessors-m.IncompleteLedgers()-len(m.parts((*File).isEarlier)))
}

// Size returns the total size of the files in bytes, including those shared with other generations.
func (m *Manifest) Size() (size int64) {
	for _, f := range m.AllFiles() {
		size += f.Size
	}
	return size
}

// Err returns an error that describes the failures, or nil if there are none.
func (m *Manifest) Err() error {
	const shown = 5
	if len(m.Failures) == 0 {
		return nil
	}
	var lines []string
	for _, f := range m.Failures[:min(shown, len(m.Failures))] {
		lines = append(lines, f.String())
	}
	if more := len(m.Failures) - shown; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	refuse := func(hint string) *problem.RefusedError {
		return problem.Refuse(problem.ClassBad, "backup-incomplete", "everything else is backed up. "+hint,
			"not backed up: %s", strings.Join(lines, "; "))
	}

	repairable := slices.IndexFunc(m.Failures, Failure.NeedsRepair)
	if repairable < 0 {
		return refuse("Nothing needs repair. Back up again once the node is no longer paused").Try(problem.BackUp)
	}
	first := m.Failures[repairable]
	isEarlier, _ := path.Match(earlierStore("*"), first.Store) // the pattern is valid
	if first.Store == store.LedgerDir || isEarlier {
		return refuse("Now " + problem.HintRebuild).Try(problem.RebuildLedger)
	}
	return refuse("Repair each store, and accept its loss only if no backup has it").Try(problem.RestoreStore, "", first.Store)
}

// sumTrailer follows the digits of the checksum.
const sumTrailer = "\"\n}"

// withSum returns a manifest's text with its correct checksum. It works on the text, so that it also
// tells an intact manifest of a newer format from a damaged one.
func withSum(text []byte) []byte {
	body := text[:max(0, len(text)-len(sumTrailer)-2*sha256.Size)]
	sum := sha256.New()
	sum.Write(body)
	sum.Write([]byte(ledger.Hash{}.String() + sumTrailer))
	return fmt.Appendf(slices.Clip(body), "%x%s\n", sum.Sum(nil), sumTrailer)
}

func (m Manifest) encode(out io.Writer) error {
	m.Format = plainFormat // that of a generation that was adopted from an old format
	if m.Details != nil {
		m.Format = manifestFormat
		m.hideDetails()
	}
	text, err := json.MarshalIndent(&m, "", "  ")
	if err != nil {
		return err
	}
	if len(text) >= maxManifest {
		return errors.New("the node has too many logs and files for one manifest")
	}
	_, err = out.Write(withSum(text))
	return err
}

// damaged returns the error for a corrupt backup file.
func damaged(path, detail string) error {
	return problem.Refuse(problem.ClassBad, "damaged-backup",
		"if the node still exists, back it up again; otherwise use another copy of the backup, or salvage the intact parts of this one",
		"%s is damaged: %s", path, detail).Try(problem.GiveOption, "salvage")
}

var errNewer = problem.New(problem.ClassBad, "damaged-backup", "a newer release of pyvnode wrote this backup", "upgrade pyvnode")

// Read reads and verifies the [ManifestFile] in dir. If there is none, the error wraps
// [fs.ErrNotExist].
func Read(dir string) (*Manifest, error) { return readManifest(dir, ManifestFile) }

func readManifest(dir, name string) (*Manifest, error) {
	var raw []byte
	err := (&Catalog{dir: dir}).read(File{Name: name}, func(in io.Reader) (err error) {
		raw, err = io.ReadAll(io.LimitReader(in, maxManifest))
		return err
	})
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil, err
	}

	// A read error needs no check of its own, because it makes the checksum wrong.
	m, err := parseManifest(raw)
	if err != nil && !errors.Is(err, errNewer) {
		return nil, damaged(filepath.Join(dir, name), err.Error())
	}
	return m, err
}

func parseManifest(raw []byte) (*Manifest, error) {
	if !bytes.Equal(raw, withSum(bytes.TrimSuffix(raw, []byte("\n")))) {
		return nil, errors.New("its checksum is wrong")
	}
	m := new(Manifest)
	err := jsonlimit.Unmarshal(raw, m)
	switch {
	case m.Format != "" && m.Format != manifestFormat && m.Format != plainFormat && !m.hasOldFormat():
		return nil, errNewer
	case err != nil:
		return nil, err
	case m.Held == nil || m.Number < 1 || m.Number >= maxNumber || len(m.of(segment)) == 0:
		return nil, errors.New("it names no ledger")
	case (m.Details == nil) != (m.NodeKeys == nil):
		return nil, errors.New("it lacks its keys or its details")
	}

	seen := map[string]bool{} // a repeated file could fill the disk
	for _, f := range m.AllFiles() {
		if f.part() == "" || seen[f.Name] {
			return nil, errors.New("it names a file twice, or one that does not belong to a backup")
		}
		seen[f.Name] = true
	}
	return m, m.Held.Frontier.Check()
}

// check verifies a file's size and hash against the manifest.
func (f *File) check(ctx context.Context, dir string) error {
	path := filepath.Join(dir, f.Name)
	in, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return damaged(path, "it is missing")
	}
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	sum := sha256.New()
	n, err := io.Copy(sum, &reader{ctx, in})
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", path, err)
	case n != f.Size:
		return damaged(path, fmt.Sprintf("it has %d bytes, and had %d when it was written", n, f.Size))
	case ledger.Hash(sum.Sum(nil)) != f.SHA256:
		return damaged(path, "its SHA-256 does not match the manifest")
	}
	return nil
}

// reader is an [io.Reader] that fails once its context is done.
type reader struct {
	ctx context.Context
	io.Reader
}

func (r *reader) Read(p []byte) (int, error) {
	if r.ctx.Err() != nil {
		return 0, context.Cause(r.ctx)
	}
	return r.Reader.Read(p)
}
