package dataroot

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"pyvnode/legacy/chainfile"
)

// Files of the original's desktop programs, which access the data directory directly
// (docs/design/original-protocol.md §10).
const (
	ballotsFile = "ballots.pydb"
	votersFile  = "voters.pydb"
)

// Source identifies a chain file and the kind of its records.
type Source struct {
	Kind string
	File string // slash-separated, relative to the data directory
	// Private marks records that must not be published, regardless of the genesis document.
	Private bool
}

// Sources returns the chain files that hold records: one per kind in sorted order, then those of
// the desktop programs.
func (r *Root) Sources(found func(Finding)) (sources []Source) {
	for _, kind := range r.kinds(found) {
		sources = append(sources, Source{Kind: kind, File: chainPath(kind, chainfile.Name)})
	}
	for _, s := range []Source{{Kind: "ballot", File: ballotsFile}, {Kind: "voter", File: votersFile, Private: true}} {
		if _, err := r.root.Lstat(s.File); err == nil {
			sources = append(sources, s)
		}
	}
	return sources
}

// notTaken describes the known files that are not imported. A name that ends in a slash is a
// directory, whose content is not examined.
var notTaken = map[string]string{
	"pyservid.init.backup":    "a copy of the site's ID",
	"ihosts.pidx":             indexOnly,
	"ballots.pidx":            indexOnly,
	"voters.pidx":             indexOnly,
	"audit.pydb":              "the audit log of the desktop programs; not ledger records",
	"audit.pidx":              indexOnly,
	"auth.pydb":               "the logins of the desktop programs",
	"auth.pidx":               indexOnly,
	"qr.png":                  "the second-factor image shared by all users of the original; here each user gets their own",
	"log/":                    "the original server's logs",
	"tmp/":                    "the original's locks and temporary files",
	usersFile + ".lock":       "a lock file of the original",
	usersDir + "/keys.secret": "a key file that none of the original's programs uses",
}

const (
	indexOnly = "an index, which is rebuilt when needed"
	unknown   = "not a file that the original's programs are known to write"
)

// Unused reports the files in the data directory that this package ignores, in name order, as
// findings with the reason [NotTaken]. They are not faults. User files are covered by [Root.Files]
// instead.
func (r *Root) Unused(found func(Finding)) {
	tell := func(name, why string) { found(Finding{File: name, Reason: NotTaken, Detail: why}) }
	look := func(dir string, known func(name string) bool) {
		for _, e := range r.list(dir, maxListed, found) {
			name := path.Join(dir, e.Name())
			as := name
			if e.IsDir() {
				as += "/"
			}
			if !known(as) {
				tell(name, cmp.Or(notTaken[as], unknown))
			}
		}
	}
	look(".", func(name string) bool {
		switch name {
		case chainDir + "/", usersDir + "/", publicDir + "/", privateDir + "/", payloadDir + "/", siteFile, hostsFile, ballotsFile, votersFile:
			return true
		}
		return false
	})
	look(usersDir, func(name string) bool { return name == usersFile })
	look(publicDir, func(name string) bool { return strings.HasSuffix(name, publicExt) })
	look(privateDir, func(name string) bool { return strings.HasSuffix(name, privateExt) })
	look(chainDir, func(name string) bool { return strings.HasSuffix(name, "/") })
	for _, kind := range r.kinds(func(Finding) {}) {
		records := false
		look(path.Join(chainDir, kind), func(name string) bool {
			switch path.Base(name) {
			case chainfile.Name:
				records = true
				return true
			case chainfile.IndexName, chainfile.IDsName:
				return true
			case replicFile, stateFile, "replic.pidx", "rstate.pidx":
				tell(name, "the original's replication queue; a node keeps its own")
				return true
			}
			return false
		})
		if !records {
			tell(path.Join(chainDir, kind), "a kind without records")
		}
	}
}

var errNotDirectory = errors.New("not a directory")

// maxListed is the maximum number of entries read from one directory, about 20 MB of memory.
const maxListed = 100_000

// list returns up to limit entries of a directory, sorted by name. Excess entries and read errors
// are reported as findings. A missing directory is treated as empty.
func (r *Root) list(dir string, limit int, found func(Finding)) (entries []fs.DirEntry) {
	info, err := r.root.Stat(dir) // opening a pipe could block forever
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil && !info.IsDir() {
		err = errNotDirectory
	}
	var f *os.File
	if err == nil {
		f, err = r.root.Open(dir)
	}
	if err != nil {
		found(unreadable(dir, err))
		return nil
	}
	defer func() { _ = f.Close() }()
	more := 0
	for {
		some, err := f.ReadDir(1024)
		keep := min(len(some), limit-len(entries))
		entries = append(entries, some[:keep]...)
		more += len(some) - keep
		if err == io.EOF {
			break
		}
		if err != nil {
			found(unreadable(dir, err))
			break
		}
	}
	if more > 0 {
		found(Finding{File: dir, Reason: TooMany, Detail: fmt.Sprintf("%d entries beyond the limit of %d are ignored", more, limit)})
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return cmp.Compare(a.Name(), b.Name()) })
	return entries
}
