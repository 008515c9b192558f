package dataroot

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"

	"pyvnode/ledger/record"
	"pyvnode/legacy/chainfile"
)

// File names in a data directory.
const (
	chainDir   = "chain"
	replicFile = "replic.pydb" // records to replicate
	stateFile  = "rstate.pydb" // replication progress

	usersDir  = ".pyvserv"
	usersFile = usersDir + "/passwd.secret"

	publicDir  = "keys"
	publicExt  = ".pub"
	privateDir = "private"
	privateExt = ".pem"

	siteFile  = "pyservid.init"
	hostsFile = "ihosts.pydb"

	payloadDir = "payload"
)

// Input limits. User files need no size limit because they are streamed.
const (
	maxKinds     = 10_000
	maxSmallFile = 1 << 20 // bytes, for the site ID and key files
	maxUsersFile = 16 << 20
	maxHostsFile = 16 << 20
	maxHosts     = 64 // matches a node's limit on replication hosts

	// maxRecords is the maximum number of records per chain file. Tracking their headers takes up
	// to 2 GB. An original chain file is too small to hold more.
	maxRecords = 10_000_000
	// minRecordSize is a lower bound on the size of a record in a chain file, in bytes. The hash,
	// proof and header alone take 164.
	minRecordSize = 300
	// maxEffort is the number of damaged bytes searched for further records, across all chain
	// files.
	maxEffort = 1 << 30
)

// Reason is the machine-readable category of a finding.
type Reason string

// The reasons for findings, in addition to those for records (see [record.Reason]).
const (
	WrongHeader  Reason = "wrong-header"   // a file with the wrong magic bytes
	Damaged      Reason = "damaged-record" // an unreadable or corrupted record
	Mismatch     Reason = "header-mismatch"
	Missing      Reason = "missing"        // a required file is missing
	Index        Reason = "index-mismatch" // an index that does not match its chain file
	BrokenLink   Reason = "broken-link"    // a link to a missing record
	BadKind      Reason = "bad-kind"
	BadUser      Reason = "bad-user"
	BadKey       Reason = "bad-key"
	BadSite      Reason = "bad-site-id"
	BadHost      Reason = "bad-host"
	BadFile      Reason = "bad-file" // an unreadable or irregular file
	TooMany      Reason = "too-many"
	TooLarge     Reason = "too-large"
	NotTaken     Reason = "not-taken"    // an ignored file; not a fault
	NotAUsersDir Reason = "no-such-user" // files that belong to no known user
)

// Finding describes one problem in a data directory.
type Finding struct {
	File   string `json:"file"`             // slash-separated, relative to the data directory
	Kind   string `json:"kind,omitempty"`   // the record's kind
	Offset *int64 `json:"offset,omitempty"` // the record's position in the file
	Header string `json:"header,omitempty"` // the record's header, if known
	Reason Reason `json:"reason"`
	Detail string `json:"detail"`
}

func (f Finding) String() string {
	text := f.File
	if f.Offset != nil {
		text += fmt.Sprintf(" byte %d", *f.Offset)
	}
	if f.Header != "" {
		text += fmt.Sprintf(" record %.64q", f.Header)
	}
	return fmt.Sprintf("%s: %s: %s", text, f.Reason, f.Detail)
}

// A Root is an open data directory.
type Root struct {
	Path   string
	root   *os.Root
	effort *chainfile.Effort
}

// NotDataRootError reports that a directory is not a data directory of the original server.
type NotDataRootError struct{ Path string }

func (e *NotDataRootError) Error() string {
	return fmt.Sprintf("%s is not a data directory of the original server: it has none of %s, %s, %s and %s", e.Path, chainDir, usersDir, siteFile, privateDir)
}

// Open opens a data directory for reading. The error is a [*NotDataRootError] or a file system
// error.
func Open(dir string) (*Root, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range []string{chainDir, usersDir, siteFile, privateDir} {
		if _, err := root.Lstat(name); err == nil {
			return &Root{dir, root, chainfile.NewEffort(maxEffort)}, nil
		}
	}
	return nil, errors.Join(&NotDataRootError{dir}, root.Close())
}

// Close closes the directory.
func (r *Root) Close() error { return r.root.Close() }

var errNotRegular = errors.New("not a regular file")

// open opens a regular file.
func (r *Root) open(name string) (*os.File, int64, error) {
	info, err := r.root.Stat(name) // opening a pipe or similar could block forever
	if err != nil {
		return nil, 0, err
	}
	if !info.Mode().IsRegular() {
		return nil, 0, errNotRegular
	}
	f, err := r.root.Open(name)
	if err != nil {
		return nil, 0, err
	}
	if info, err = f.Stat(); err == nil && !info.Mode().IsRegular() {
		err = errNotRegular
	}
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}

// read returns the content of a file of up to limit bytes.
func (r *Root) read(name string, limit int64) ([]byte, error) {
	f, size, err := r.open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	if size > limit {
		return nil, fmt.Errorf("file size of %d bytes exceeds the limit of %d", size, limit)
	}
	raw, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(raw)) > limit {
		err = fmt.Errorf("file size exceeds the limit of %d bytes", limit)
	}
	return raw, err
}

// unreadable returns the finding for a file that cannot be read.
func unreadable(file string, err error) Finding {
	if inside, ok := errors.AsType[*fs.PathError](err); ok {
		err = inside.Err // the finding already has the path
	}
	return Finding{File: file, Reason: BadFile, Detail: err.Error()}
}

// missing returns the finding for a missing file.
func missing(file, detail string) Finding {
	return Finding{File: file, Reason: Missing, Detail: detail}
}

// kinds returns the sorted names of the kinds that have a directory.
func (r *Root) kinds(found func(Finding)) (kinds []string) {
	for _, e := range r.list(chainDir, maxKinds, found) {
		if e.IsDir() {
			kinds = append(kinds, e.Name())
		}
	}
	return kinds
}

func chainPath(kind, name string) string { return path.Join(chainDir, kind, name) }

// recordFinding converts an error from package record to a reason and a detail.
func recordFinding(err error) (Reason, string) {
	if bad, ok := errors.AsType[*record.Error](err); ok {
		return Reason(bad.Reason), bad.Detail
	}
	return Damaged, err.Error()
}
